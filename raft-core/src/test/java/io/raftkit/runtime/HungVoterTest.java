package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogWrite;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n3 answers heartbeats, but its log completes writes only when the test lets it. */
class HungVoterTest {
    private static final List<String> FIRST = List.of("n1", "n2", "n3");
    private static final List<Endpoint> MEMBERS =
            FIRST.stream().map(VirtualCluster::endpoint).toList();

    private final VirtualCluster cluster = new VirtualCluster();
    private final Deque<CompletableFuture<Void>> pending = new ArrayDeque<>();
    private boolean isHung;

    private final class Disk extends OverridableLog {
        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return held(super.write(write));
        }

        @Override
        public CompletionStage<Void> reset(LogId lastIncluded) {
            return held(super.reset(lastIncluded));
        }

        private CompletionStage<Void> held(CompletionStage<Void> written) {
            if (!isHung) {
                return written;
            }
            pending.add(new CompletableFuture<>());
            return pending.getLast();
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id, RaftConfig config) {
        cluster.start(id, node -> {
            node.config(config).keepVoters(3).replaceAfter(ofSeconds(10));
            if (id.equals("n3")) {
                node.log(new Disk());
            }
            return FIRST.contains(id) ? node.members(MEMBERS) : node.join(endpoint(id), endpoint("n1"));
        });
    }

    private void begin(RaftConfig config, String... spares) {
        FIRST.forEach(id -> start(id, config));
        cluster.awaitLeaderOtherThan("n3");
        List.of(spares).forEach(id -> start(id, config));
        cluster.pass(ofSeconds(3));
    }

    private void writeFor(int seconds) {
        for (int i = 0; i < 4 * seconds; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("x")));
            cluster.pass(ofMillis(250));
        }
    }

    private boolean votes(String id) {
        return cluster.leader().status().configuration().isVoter(NodeId.of(id));
    }

    private List<Risk> goneVoters() {
        return cluster.leader().risks().stream()
                .filter(risk -> risk.kind() == Risk.Kind.VOTER_GONE)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 10_000})
    void spareReplacesItEvenIfItStillInstallsSnapshots(int snapshotEntries) {
        begin(
                RaftConfig.builder()
                        .snapshotEntries(snapshotEntries)
                        .trailingEntries(2)
                        .build(),
                "n4");
        isHung = true;
        writeFor(14);
        assertThat(votes("n3")).isTrue();

        writeFor(2);
        assertThat(votes("n3")).isFalse();
        assertThat(votes("n4")).isTrue();
    }

    @Test
    void leaderReportsItUntilTheDiskWorksAgain() {
        begin(RaftConfig.DEFAULTS);
        isHung = true;
        cluster.pass(ofSeconds(70));
        writeFor(1);
        cluster.pass(ofSeconds(60));
        assertThat(goneVoters()).as("idle time does not count").isEmpty();

        cluster.pass(ofSeconds(10));
        assertThat(goneVoters()).singleElement().asString().contains("n3", "disk hangs");

        pending.forEach(write -> write.complete(null));
        cluster.pass(ofSeconds(1));
        assertThat(goneVoters()).isEmpty();
    }

    @Test
    void slowDiskWithAGrowingBacklogKeepsItsVote() {
        begin(RaftConfig.DEFAULTS, "n4");
        isHung = true;
        for (int i = 0; i < 10; i++) {
            writeFor(9);
            assertThat(votes("n3")).isTrue();
            assertThat(goneVoters()).isEmpty();
            pending.remove().complete(null);
        }
    }

    @Test
    void voterKeepsItsVoteDuringALongDownload() {
        begin(
                RaftConfig.builder()
                        .trailingEntries(2)
                        .snapshotChunkBytes(64)
                        .snapshotWindowBytes(128)
                        .snapshotSendBytesPerSecond(200)
                        .build(),
                "n4");
        cluster.cut("n3", ofSeconds(4));
        cluster.get(cluster.leader().propose(Bytes.utf8("x".repeat(20_000))));
        writeFor(2);
        long index = cluster.get(cluster.leader().snapshot()).index();

        writeFor(80);

        assertThat(cluster.node("n3").status().lastApplied()).isLessThan(index);
        assertThat(votes("n3")).isTrue();
        assertThat(goneVoters()).isEmpty();
    }
}
