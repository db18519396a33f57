package io.raftkit.system.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.error.StorageException;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters with the same names, on files. A node is started with directories of both. */
@Tag("full")
class MixedUpDirectoriesIT {
    private static final NodeId N1 = NodeId.of("n1");
    private static final int LIMIT_SECONDS = 60;

    @TempDir
    Path directory;

    private RaftNode start(String log, String snapshots, Scores scores) {
        return RaftNode.builder()
                .id(N1)
                .members("n1=memory:1")
                .config(RaftConfig.builder()
                        .heartbeatInterval(Duration.ofMillis(20))
                        .electionTimeout(Duration.ofMillis(200))
                        .build())
                .stateMachine(scores)
                .log(MapDbLogStore.open(
                        directory.resolve(log + "-log"), MapDbOptions.defaults().withSegmentBytes(1024)))
                .snapshots(FileSnapshotStore.open(directory.resolve(snapshots + "-snapshots")))
                .transport(new MemoryNetwork().transport(N1))
                .build()
                .start();
    }

    private Scores state(String cluster) {
        return new Scores(directory.resolve(cluster + "-state"));
    }

    /** Adds points one by one, takes a snapshot, and returns the score. */
    private String add(String cluster, int points) throws Exception {
        try (Scores scores = state(cluster);
                RaftNode node = start(cluster, cluster, scores)) {
            Session session = Session.open(node).get(LIMIT_SECONDS, SECONDS);
            Bytes score = Bytes.EMPTY;
            for (int i = 0; i < points; i++) {
                score = session.propose(Bytes.utf8("ada 1")).get(LIMIT_SECONDS, SECONDS);
            }
            node.snapshot().get(LIMIT_SECONDS, SECONDS);
            return score.toUtf8();
        }
    }

    private Map<Path, Bytes> files() throws IOException {
        Map<Path, Bytes> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(file, Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        contents.keySet()
                .removeIf(file -> file.toString().matches(".*(segment|spare-[0-9]+)\\.tmp")); // each start deletes them
        return contents;
    }

    @Test
    void everyMixIsRefusedAndLeavesAllFilesAsTheyAre() throws Exception {
        add("a", 30);
        add("b", 60);
        Map<Path, Bytes> before = files();

        for (String mix : List.of("aab", "aba", "abb", "baa", "bab", "bba")) {
            try (Scores scores = state(mix.substring(2))) {
                assertThatThrownBy(() -> start(mix.substring(0, 1), mix.substring(1, 2), scores)
                                .close())
                        .as("log, snapshots and state of %s", mix)
                        .isInstanceOf(StorageException.class)
                        .hasMessageContaining("Nothing was changed");
            }
        }

        Map<Path, Bytes> after = files();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        assertThat(before.keySet()).allMatch(file -> Objects.equals(before.get(file), after.get(file)), "is unchanged");
        assertThat(add("a", 1)).isEqualTo("31");
        assertThat(add("b", 1)).isEqualTo("61");
    }
}
