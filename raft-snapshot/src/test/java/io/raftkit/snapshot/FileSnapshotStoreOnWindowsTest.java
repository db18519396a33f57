package io.raftkit.snapshot;

/** The same contract, on a file system with the restrictions of Windows. */
class FileSnapshotStoreOnWindowsTest extends FileSnapshotStoreContractTest {
    @Override
    protected boolean imitatesWindows() {
        return true;
    }
}
