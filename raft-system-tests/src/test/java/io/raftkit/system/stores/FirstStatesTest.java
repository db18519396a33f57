package io.raftkit.system.stores;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.examples.filelog.FileLog;
import io.raftkit.examples.filelog.FileSnapshots;
import io.raftkit.examples.ondisk.RocksScores;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Members whose state machines have rows before the first entry, in virtual time. */
class FirstStatesTest {
    private static final List<String> ROWS =
            IntStream.range(0, 200).mapToObj(row -> "row" + row + " " + row).toList();

    private final VirtualCluster cluster = new VirtualCluster();
    private final CrashFileSystem disk = CrashFileSystem.create();
    private final List<StateMachine> opened = new ArrayList<>();

    private int time = 8;
    private int writesWhileStarting;
    private boolean hidesResults;

    @TempDir
    Path root;

    enum Kind {
        HEAP,
        COMPRESSED,
        DATED,
        SECOND_OF_TWO,
        MAPDB,
        ROCKSDB
    }

    private static final class Compressed extends Text {
        @Override
        public Capture capture() {
            Bytes text = Bytes.utf8(text());
            return target -> {
                try (OutputStream compressed = new GZIPOutputStream(target)) {
                    text.writeTo(compressed);
                }
            };
        }
    }

    /** Begins each capture with another time, of varying length. */
    private final class Dated extends Text {
        @Override
        public Capture capture() {
            return Bytes.utf8(++time + " " + text())::writeTo;
        }
    }

    @AfterEach
    void stopAll() throws Exception {
        cluster.close();
        for (StateMachine machine : opened) {
            if (machine instanceof AutoCloseable closeable) {
                closeable.close();
            }
        }
        opened.clear();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void memberWithoutTheRowsIsNamedButNotOneWithAnotherOrder(Kind kind) {
        RaftNode first = start("n1", kind, ROWS);
        List<String> shuffled = new ArrayList<>(ROWS);
        Collections.shuffle(shuffled, new Random(1));
        start("n2", kind, shuffled);
        assertThat(differences(first)).isEmpty();

        start("n3", kind, List.of());

        assertThat(differences(first))
                .singleElement()
                .asString()
                .contains("n3 with")
                .doesNotContain("n2");
        assertThat(first.health().isReady()).isTrue();
        cluster.get(cluster.node("n3").acceptState());
        cluster.await(() -> differences(first).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"HEAP", "MAPDB", "ROCKSDB"})
    void otherValueIsNamed(Kind kind) {
        RaftNode first = start("n1", kind, List.of("ada 5"));
        start("n2", kind, List.of("ada 7"));

        assertThat(differences(first)).hasSize(1);
    }

    @Test
    void otherValueThatNoResultShowsIsNamedOnceTheWritesPause() {
        hidesResults = true;
        RaftNode first = start("n1", Kind.HEAP, List.of("ada 5"));
        writesWhileStarting = 100;
        start("n2", Kind.HEAP, List.of("ada 7"));

        cluster.pass(Duration.ofSeconds(30));

        assertThat(differences(first)).anyMatch(risk -> risk.description().contains("began with different data"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HEAP", "MAPDB", "ROCKSDB"})
    void memberThatJoinsAfterASnapshotAndARestartIsNamed(Kind kind) throws Exception {
        cluster.get(start("n1", kind, ROWS).snapshot());
        stopAll();
        RaftNode first = start("n1", kind, kind == Kind.HEAP ? ROWS : List.of());

        start("n2", kind, List.of());

        assertThat(differences(first)).hasSize(1);
    }

    @Test
    void memberThatRestoresItsRowsFromASnapshotIsNotNamed() {
        RaftNode first = start("n1", Kind.HEAP, ROWS);
        start("n2", Kind.HEAP, ROWS);
        cluster.get(start("n3", Kind.HEAP, ROWS).snapshot());
        cluster.stop("n3");

        start("n3", Kind.HEAP, List.of());

        assertThat(differences(first)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"HEAP", "MAPDB"})
    void emptyMembersDoNotOutvoteTheOneWithTheRows(Kind kind) {
        RaftNode first = start("n1", kind, ROWS);
        start("n2", kind, List.of());
        start("n3", kind, List.of());

        cluster.get(first.propose(Bytes.utf8("row7 1")));
        cluster.pass(Duration.ofSeconds(5));

        assertThat(first.health().reason()).contains("n1 differs").doesNotContain("rebuild");
        assertThat(differences(first)).anyMatch(risk -> risk.description().contains("began with different data"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HEAP", "MAPDB"})
    void membersWithTheRowsOutvoteOneWithFewer(Kind kind) {
        RaftNode first = start("n1", kind, ROWS);
        start("n2", kind, ROWS);
        RaftNode third = start("n3", kind, ROWS.subList(0, 1));

        cluster.get(first.propose(Bytes.utf8("row7 1")));

        cluster.await(() -> third.health().reason().contains("is outvoted"));
    }

    private static List<Risk> differences(RaftNode leader) {
        assertThat(leader.status().isLeader()).isTrue();
        return leader.risks().stream()
                .filter(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER)
                .toList();
    }

    private RaftNode start(String id, Kind kind, List<String> rows) {
        StateMachine machine = switch (kind) {
            case HEAP, SECOND_OF_TWO ->
                new Text() {
                    @Override
                    public Bytes comparedPart(Bytes command, Bytes result) {
                        return hidesResults ? Bytes.EMPTY : result;
                    }
                };
            case DATED -> new Dated();
            case COMPRESSED -> new Compressed();
            case MAPDB -> new Scores(disk.directory(id + "-state"));
            case ROCKSDB -> new RocksScores(root.resolve(id));
        };
        opened.add(machine);
        rows.forEach(row -> machine.apply(new StateMachine.ApplyContext(0, 0, 0), Bytes.utf8(row)));
        RaftNode node = cluster.start(
                id,
                builder -> (id.equals("n1")
                                ? builder.members(List.of(endpoint(id)))
                                : builder.join(endpoint(id), endpoint("n1")))
                        .outvoteReplicas(true)
                        .log(FileLog.open(disk.directory(id + "-log")))
                        .snapshots(new FileSnapshots(disk.directory(id + "-snapshots")))
                        .stateMachine(
                                kind == Kind.SECOND_OF_TWO
                                        ? StateMachines.of("a", new Text()).and("b", machine)
                                        : machine));
        for (int i = 0; i < writesWhileStarting; i++) {
            var _ = cluster.node("n1").propose(Bytes.utf8("bob 1"));
            cluster.pass(VirtualCluster.HEARTBEAT);
        }
        cluster.await(() -> node.status().configuration().isVoter(node.id()));
        cluster.pass(Duration.ofSeconds(3));
        return node;
    }
}
