/** Locks, leadership, counters and maps. */
module io.raftkit.coordination {
    requires transitive io.raftkit.server;
    // Programs for 0.2.0, whose modules were automatic, read these without naming them.
    requires transitive io.raftkit.snapshot;
    requires transitive io.raftkit.storage.mapdb;
    requires org.slf4j;

    exports io.raftkit.coordination;
}
