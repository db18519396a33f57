package io.raftkit.snapshot;

import org.junit.jupiter.api.Tag;

/** The same contract, on a file system with the restrictions of Windows. */
@Tag("full")
@Tag("stores")
class FileSnapshotStoreOnWindowsTest extends FileSnapshotStoreContractTest {
    @Override
    protected boolean imitatesWindows() {
        return true;
    }
}
