/** Column families on RocksDB for a state on disk. */
@SuppressWarnings("requires-automatic")
module io.raftkit.storage.rocksdb {
    requires transitive io.raftkit.core;
    requires rocksdbjni;

    exports io.raftkit.storage.rocksdb;
}
