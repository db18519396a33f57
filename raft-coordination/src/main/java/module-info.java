/** Locks, leadership, counters and maps. */
module io.raftkit.coordination {
    requires transitive io.raftkit.server;
    // An application gets the stores that coordination runs on without naming them.
    requires transitive io.raftkit.snapshot;
    requires transitive io.raftkit.storage.mapdb;

    exports io.raftkit.coordination;
}
