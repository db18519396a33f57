package io.raftkit.examples.ondisk;

import org.junit.jupiter.api.Tag;

/** The same contract, on a file system with the restrictions of Windows. */
@Tag("soak")
class ScoresOnWindowsTest extends ScoresTest {
    @Override
    protected boolean imitatesWindows() {
        return true;
    }
}
