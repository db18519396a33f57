/** Locks, leadership, counters and maps. */
module io.raftkit.coordination {
    requires transitive io.raftkit.transport.netty;
    requires io.raftkit.snapshot;
    requires io.raftkit.storage.mapdb;
    requires org.slf4j;

    exports io.raftkit.coordination;
}
