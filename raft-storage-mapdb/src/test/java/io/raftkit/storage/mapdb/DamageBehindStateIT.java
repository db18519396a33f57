package io.raftkit.storage.mapdb;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries are damaged that the state on disk contains: the node starts, finds the damage, and compacts its log. */
@Tag("full")
class DamageBehindStateIT {
    private static final int LIMIT_SECONDS = 120;
    private static final int SEGMENT_BYTES = 1 << 14;
    private static final int COMMANDS = 100;

    @TempDir
    Path directory;

    private TestCluster<LastCommand> start() {
        return TestCluster.builder(1, id -> new LastCommand(Files.createDirectories(directory.resolve("state"))))
                .log(id -> MapDbLogStore.open(
                        directory.resolve("log"), MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES)))
                .start();
    }

    @Test
    void theNodeGoesOnWithAShorterLog() throws Exception {
        try (TestCluster<LastCommand> cluster = start()) {
            RaftNode node = cluster.leader();
            for (int i = 0; i < COMMANDS; i++) {
                node.propose(Bytes.utf8("x".repeat(1000))).get(LIMIT_SECONDS, SECONDS);
            }
        }
        Path log = directory.resolve("log");
        List<Path> segments = Harness.files(log).stream()
                .filter(file -> file.toString().endsWith(".seg"))
                .toList();
        assertThat(segments).hasSizeGreaterThan(4);
        Harness.overwrite(segments.get(1), SEGMENT_BYTES / 2, new byte[100]);
        assertThat(LogInspection.of(log).isSound()).isFalse();

        try (TestCluster<LastCommand> cluster = start()) {
            RaftNode node = cluster.leader();
            cluster.await("the compaction", () -> !Files.exists(segments.get(1)));
            assertThat(node.status().firstIndex()).isGreaterThan(1);
            node.propose(Bytes.utf8("later")).get(LIMIT_SECONDS, SECONDS);
        }
        assertThat(LogInspection.of(log).isSound()).isTrue();
    }
}
