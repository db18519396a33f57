package io.raftkit.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.error.NotLeaderException;
import io.raftkit.examples.kv.Written.Outcome;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store at one node in memory. */
@Tag("full")
class ReplicatedKeyValuesIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes TWO = Bytes.utf8("2");

    /** The node itself tries for 10 s to open a session. */
    @Test
    void aWriteWithoutALeaderFailsAtItsOwnLimit() {
        try (TestCluster<KeyValueStore> cluster = TestCluster.start(2, KeyValueStore::new)) {
            cluster.crash(NodeId.of("n2"));
            RaftNode node = cluster.node(NodeId.of("n1"));

            assertThat(new ReplicatedKeyValues(node, Duration.ofMillis(100)).set("a", ONE))
                    .failsWithin(Duration.ofSeconds(9))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(NotLeaderException.class);
        }
    }

    @Test
    void aNewClusterAcceptsAnIdempotencyKeyThatWasSentBeforeItsFirstElection() {
        MemoryNetwork network = new MemoryNetwork();
        try (RaftNode first = startOneOfTwo("n1", network)) {
            var written = new ReplicatedKeyValues(first, LIMIT).write(new Write("a", ONE, "", 0, "x"));
            try (RaftNode second = startOneOfTwo("n2", network)) {
                assertThat(written.join().outcome()).isEqualTo(Outcome.DONE);
                assertThat(new ReplicatedKeyValues(second, LIMIT).get("a").join())
                        .contains(ONE);
            }
        }
    }

    private static RaftNode startOneOfTwo(String id, MemoryNetwork network) {
        return RaftNode.builder()
                .id(NodeId.of(id))
                .members("n1=a", "n2=b")
                .stateMachine(new KeyValueStore())
                .applicationVersion(Commands.VERSION)
                .log(new MemoryLogStore())
                .transport(network.transport(NodeId.of(id)))
                .build()
                .start();
    }

    @Test
    void writesThatEveryVersionKnowsArePossibleDuringAnUpgrade() {
        try (TestCluster<KeyValueStore> cluster = single(0)) {
            RaftNode node = cluster.leader();
            ReplicatedKeyValues store = new ReplicatedKeyValues(node, LIMIT);

            assertThat(outcome(store, new Write("a", ONE))).isEqualTo(Outcome.DONE);
            String tag = store.pair("a").join().orElseThrow().tag();
            assertThat(outcome(store, new Write("a", TWO, Write.NO_VALUE, 0, "")))
                    .isEqualTo(Outcome.OTHER_VALUE);
            assertThat(outcome(store, new Write("a", TWO, tag, 0, ""))).isEqualTo(Outcome.DONE);
            assertThat(outcome(store, new Write("a", ONE, tag, 0, ""))).isEqualTo(Outcome.OTHER_VALUE);
            assertThat(outcome(store, new Write("b", ONE, Write.NO_VALUE, 0, "")))
                    .isEqualTo(Outcome.DONE);
            assertThat(outcome(store, new Write("b", null))).isEqualTo(Outcome.DONE);
            assertThat(outcome(store, new Write("b", null))).isEqualTo(Outcome.ABSENT);

            assertThat(outcome(store, new Write("a", ONE, "", 1, ""))).isEqualTo(Outcome.NOT_YET_POSSIBLE);
            assertThat(outcome(store, new Write("a", ONE, "", 0, "x"))).isEqualTo(Outcome.NOT_YET_POSSIBLE);
            assertThat(outcome(store, new Write("a", null, tag, 0, ""))).isEqualTo(Outcome.NOT_YET_POSSIBLE);
            assertThat(store.get("a").join()).contains(TWO);
        }
    }

    @Test
    void pairExpiresForAReaderAlthoughNobodyWrites() {
        try (TestCluster<KeyValueStore> cluster = single(Commands.VERSION)) {
            RaftNode node = cluster.leader();
            ReplicatedKeyValues store = new ReplicatedKeyValues(node, LIMIT);
            Write brief = new Write("a", ONE, "", 1, "");
            assertThat(outcome(store, brief)).isEqualTo(Outcome.DONE);

            cluster.await("the pair to expire", () -> store.pair("a").join().isEmpty());
            assertThat(store.page("", "", 10).join()).isEmpty();
        }
    }

    /** Clients turn pairs into text, which takes long if there are many or large ones. */
    @Test
    void pairsAreHandledOutsideTheThreadThatAppliesCommands() {
        try (TestCluster<KeyValueStore> cluster = single(0)) {
            RaftNode node = cluster.leader();
            ReplicatedKeyValues store = new ReplicatedKeyValues(node, LIMIT);
            store.set("a", ONE).join();

            for (int i = 0; i < 100; i++) {
                assertThat(store.list().next().thenApply(pairs -> thread()).join())
                        .doesNotContain("raftkit");
                assertThat(store.page("", "", 10).thenApply(pairs -> thread()).join())
                        .doesNotContain("raftkit");
            }
        }
    }

    private static String thread() {
        return Thread.currentThread().getName();
    }

    private static Outcome outcome(ReplicatedKeyValues store, Write write) {
        return store.write(write).join().outcome();
    }

    private static TestCluster<KeyValueStore> single(int applicationVersion) {
        return TestCluster.builder(1, id -> new KeyValueStore())
                .configure((id, node) -> node.applicationVersion(applicationVersion))
                .start();
    }
}
