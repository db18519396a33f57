package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** A snapshot and several segments of a log, which 0.3.0 and later have reused. */
record NodeSample(SnapshotCompression compression) implements Sample {
    @Override
    public void write(Path directory) throws IOException {
        RaftNode node = Nodes.start(directory, new Digest(), compression);
        for (int i = 1; i <= 100; i++) {
            node.propose(Bytes.utf8(("command " + i).repeat(100))).join();
            if (i % 20 == 0 && i < 100) {
                node.snapshot().join();
            }
        }
        Files.writeString(directory.resolve("digest"), digest(node));
    }

    @Override
    public void check(Path directory) throws IOException {
        try (RaftNode node = Nodes.start(directory, new Digest(), compression)) {
            assertThat(digest(node)).isEqualTo(Files.readString(directory.resolve("digest")));
            assertThat(node.status().term()).as("the term after the stored one").isGreaterThan(1);
            assertThat(node.propose(Bytes.utf8("new")).join().toUtf8()).isEqualTo(digest(node));
        }
    }

    private static String digest(RaftNode node) {
        return node.query(Bytes.utf8("")).join().toUtf8();
    }

    /** Depends on every field of every entry. */
    private static final class Digest implements StateMachine {
        private Bytes digest = Bytes.utf8("");

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            String all = "%s %d %d %d %s"
                    .formatted(digest.toUtf8(), context.index(), context.term(), context.timestamp(), command.toUtf8());
            digest = Bytes.utf8(
                    UUID.nameUUIDFromBytes(Bytes.utf8(all).toByteArray()).toString());
            return digest;
        }

        @Override
        public Bytes query(Bytes query) {
            return digest;
        }

        @Override
        public Capture capture() {
            return digest::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            digest = Bytes.wrap(source.readAllBytes());
        }
    }
}
