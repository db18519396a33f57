package io.raftkit.examples.filelog;

import org.junit.jupiter.api.Tag;

/** The same contract, on a file system with the restrictions of Windows. */
@Tag("soak")
class FileLogOnWindowsTest extends FileLogTest {
    @Override
    protected boolean imitatesWindows() {
        return true;
    }
}
