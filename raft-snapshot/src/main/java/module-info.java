/** Snapshots as files, policies for taking them, and a map that is captured without copying. */
module io.raftkit.snapshot {
    requires transitive io.raftkit.core;
    requires static com.github.luben.zstd_jni;

    exports io.raftkit.snapshot;

    opens io.raftkit.snapshot to
            io.raftkit.core;

    provides io.raftkit.spi.SnapshotStoreProvider with
            io.raftkit.snapshot.service.FileSnapshotProvider;
}
