package io.raftkit.examples.filelog;

/** The same contract, on a file system with the restrictions of Windows. */
class FileSnapshotsOnWindowsTest extends FileSnapshotsTest {
    @Override
    protected boolean imitatesWindows() {
        return true;
    }
}
