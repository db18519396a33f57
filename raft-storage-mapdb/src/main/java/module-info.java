/** The durable log, and collections for a state on disk. */
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.raftkit.storage.mapdb {
    requires transitive io.raftkit.core;
    requires transitive mapdb;
    requires static kotlin.stdlib; // only for a state on disk

    exports io.raftkit.storage.mapdb;
    exports io.raftkit.storage.mapdb.shared to
            io.raftkit.cli;

    provides io.raftkit.spi.SharedLogProvider with
            io.raftkit.storage.mapdb.service.MapDbLogProvider;
}
