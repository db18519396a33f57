package io.raftkit.storage.mapdb;

import org.junit.jupiter.api.Tag;

/** The same contract, on a file system with the restrictions of Windows. */
@Tag("full")
@Tag("stores")
class MapDbLogStoreOnWindowsTest extends MapDbLogStoreContractTest {
    @Override
    protected boolean imitatesWindows() {
        return true;
    }
}
