package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A checkpoint that counts the entries after its last event, so that a reader of that event can continue. */
final class LastEventSample implements Sample {
    @Override
    public void write(Path directory) throws IOException {
        try (RaftServer server = CheckpointSample.start(Nodes.server(directory.resolve("server")), 1)) {
            CheckpointSample.append(server, CheckpointSample.EVENT);
            CheckpointSample.append(server, "a");
            long lastRead = server.node().events(0).join().get(0).index();
            Files.writeString(directory.resolve("last-read"), Long.toString(lastRead));
        }
    }

    @Override
    public void check(Path directory) throws IOException {
        long lastRead = Long.parseLong(Files.readString(directory.resolve("last-read")));
        try (RaftServer server = CheckpointSample.start(Nodes.server(directory.resolve("server")), 2)) {
            CheckpointSample.append(server, CheckpointSample.EVENT);
            assertThat(server.node().events(lastRead).join().get(0).events()).containsExactly(Bytes.utf8("!1a1"));
        }
    }
}
