package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;

/** A {@link CheckpointSample} whose snapshot store keeps no checkpoint, so that the server's directory does. */
record CustomStoreSample(boolean needsSetting) implements Sample {
    @Override
    public void write(Path directory) {
        try (RaftServer server = start(directory, 1)) {
            CheckpointSample.append(server, "a");
            server.node().snapshot().join();
            CheckpointSample.append(server, "b");
        }
        assertThat(directory.resolve("server/.raft-checkpoint")).isNotEmptyFile();
        assertThat(directory.resolve("server/.external-state")).exists();
    }

    @Override
    public void check(Path directory) {
        try (RaftServer server = start(directory, 2)) {
            assertThat(CheckpointSample.append(server, "c")).isEqualTo("a1b1c2");
        }
    }

    private RaftServer start(Path directory, int version) {
        SnapshotStore store = new MinimalStore(FileSnapshotStore.open(directory.resolve("store")));
        RaftServerBuilder server = Nodes.server(directory.resolve("server")).snapshots(store);
        // Reading the file needs no setting.
        return CheckpointSample.start(
                needsSetting && version == 1 ? server.set("localCheckpoint", "true") : server, version);
    }

    private record MinimalStore(SnapshotStore files) implements SnapshotStore {
        @Override
        public Writer begin(SnapshotMetadata metadata) throws IOException {
            return files.begin(metadata);
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            return files.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            return files.open(snapshot);
        }

        @Override
        public void close() {
            files.close();
        }
    }
}
