package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The comparison alone: {@link OutvotedReplicaTest} has its consequences. */
class DifferingReplicasTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration SECONDS = Duration.ofSeconds(2);
    private static final Bytes COMMAND = Bytes.utf8("command");

    private final VirtualCluster cluster = new VirtualCluster();

    /** The reporting node and the named one, for each call of a listener. */
    private final List<String> reports = new ArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Gives a random result from its {@code first} command to its {@code last}. */
    private static StateMachine randomFrom(long first, long last, String id) {
        SplittableRandom random = new SplittableRandom(id.hashCode());
        return new Counter() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                Bytes result = super.apply(context, command);
                return count() < first || count() > last ? result : Bytes.utf8("" + random.nextLong());
            }
        };
    }

    private static StateMachine random(String id) {
        return randomFrom(1, Long.MAX_VALUE, id);
    }

    private static StateMachine publishing(String event) {
        return new Counter() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                context.publish(Bytes.utf8(event));
                return super.apply(context, command);
            }
        };
    }

    private void start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        cluster.start(
                id,
                node -> settings.apply(node.members(
                                IDS.stream().map(VirtualCluster::endpoint).toList())
                        .stateMachine(new Counter())
                        .outvoteReplicas(false)
                        .listener(new NodeListener() {
                            @Override
                            public void replicaDiffers(ReplicaDifference difference) {
                                reports.add(id + " names " + difference.node());
                            }
                        })));
    }

    /** Starts all nodes, and makes n1 the leader. */
    private void startAll(BiFunction<String, RaftNodeBuilder, RaftNodeBuilder> settings) {
        IDS.forEach(id -> start(id, node -> settings.apply(id, node)));
        cluster.await(
                () -> IDS.stream().allMatch(id -> cluster.node(id).status().leader() != null));
        lead("n1");
    }

    private void startWith(String odd, StateMachine machine) {
        startAll((id, node) -> id.equals(odd) ? node.stateMachine(machine) : node);
    }

    private void lead(String id) {
        cluster.pass(SECONDS);
        if (!cluster.leaderId().equals(id)) {
            cluster.get(cluster.leader().administration().transferLeadership(NodeId.of(id)));
        }
        cluster.pass(SECONDS);
    }

    private void write(int commands) {
        RaftNode leader = cluster.leader();
        cluster.get(CompletableFuture.allOf(IntStream.range(0, commands)
                .mapToObj(i -> leader.propose(COMMAND))
                .toArray(CompletableFuture[]::new)));
    }

    private void writeAndWait(int commands) {
        write(commands);
        cluster.pass(SECONDS);
    }

    private String reason(String id) {
        return cluster.node(id).health().reason();
    }

    @Test
    void aRandomFollowerIsNamedOnceUnderLoadAndStaysReady() {
        startWith("n3", randomFrom(300, Long.MAX_VALUE, "n3"));
        for (int i = 0; i < 20; i++) {
            write(200);
            cluster.pass(Duration.ofMillis(100));
        }

        String text = "n3 differs from n1 and n2 in the results or events of entries 257 to 512";
        assertThat(reports).containsExactly("n1 names n3", "n3 names n3");
        for (String id : List.of("n1", "n3")) {
            assertThat(cluster.node(id).health())
                    .isEqualTo(new NodeHealth(true, true, Duration.ZERO, text, NodeHealth.Cause.REPLICAS_DIFFER));
            assertThat(cluster.node(id).gauges().differences())
                    .containsExactly(new ReplicaDifference(NodeId.of("n3"), 257, 512, text));
        }
        assertThat(reason("n2")).isEmpty();
    }

    @Test
    void aRandomLeaderNamesItselfAfterASingleCommand() {
        startWith("n1", random("n1"));
        write(1);
        long last = cluster.leader().status().lastApplied();
        cluster.pass(SECONDS);
        writeAndWait(600);

        assertThat(reports).containsExactly("n1 names n1");
        assertThat(reason("n1"))
                .isEqualTo("n1 differs from n2 and n3 in the results or events of entries 4 to " + last);
    }

    @Test
    void withoutAMajorityAllAreNamed() {
        startAll((id, node) -> node.stateMachine(random(id)));
        writeAndWait(3);

        assertThat(IDS.stream().map(this::reason))
                .allMatch(text -> text.startsWith("n1, n2 and n3 differ in") && text.contains("no majority"));
    }

    @Test
    void aVerdictWaitsForTheThirdMember() {
        startWith("n1", random("n1"));
        cluster.cut("n3", Duration.ofSeconds(5));
        writeAndWait(3);
        assertThat(reports).isEmpty();

        cluster.pass(Duration.ofSeconds(6));
        assertThat(reports).containsExactly("n1 names n1");
    }

    @Test
    void aVerdictDoesNotWaitForEver() {
        startWith("n2", random("n2"));
        cluster.stop("n3");
        write(3);
        cluster.pass(Duration.ofSeconds(15));

        assertThat(reason("n1")).startsWith("n1 and n2 differ in").contains("no majority");
    }

    @Test
    void aFollowerThatLagsIsComparedWhenItCatchesUp() {
        startWith("n3", randomFrom(600, 600, "n3"));
        cluster.cut("n3", Duration.ofSeconds(5));
        writeAndWait(3_000);
        assertThat(reports).isEmpty();

        cluster.pass(Duration.ofSeconds(6));
        assertThat(reason("n3")).isEqualTo("n3 differs from n1 and n2 in the results or events of entries 513 to 768");
    }

    @Test
    void eventsAreComparedAlsoThroughSessions() {
        startAll((id, node) -> node.stateMachine(publishing(id.equals("n2") ? "other" : "usual")));
        Session session = cluster.get(Session.open(cluster.leader()));
        cluster.get(session.propose(COMMAND));
        cluster.pass(SECONDS);

        assertThat(reason("n2")).startsWith("n2 differs from n1 and n3");
    }

    @Test
    void aDifferenceOutlastsEqualRunsAndLeadersAndEndsWithARestart() {
        startWith("n3", randomFrom(1, 1, "n3"));
        writeAndWait(1_000);
        lead("n2");
        assertThat(reason("n1")).isEmpty();
        assertThat(reason("n2")).startsWith("n3 differs").isEqualTo(reason("n3"));

        cluster.stop("n3");
        start("n3", node -> node);
        cluster.pass(SECONDS.multipliedBy(2));

        assertThat(IDS.stream().map(this::reason)).containsOnly("");
        assertThat(reports).containsExactly("n1 names n3", "n3 names n3");
    }

    @Test
    void aNodeThatRestoredASnapshotIsComparedFromTheNextEntryOn() {
        startAll((id, node) -> node);
        writeAndWait(300);
        cluster.get(cluster.node("n3").snapshot());
        cluster.stop("n3");
        start("n3", node -> node.stateMachine(randomFrom(302, 302, "n3")));
        cluster.pass(SECONDS);
        writeAndWait(1);
        assertThat(reports).isEmpty();

        writeAndWait(1);

        assertThat(reason("n1")).startsWith("n3 differs from n1 and n2");
    }

    @Test
    void aBurstOfCommandsCostsOneClaimAndAnIdleClusterWritesNothing() {
        startAll((id, node) -> node);
        write(3);
        long last = cluster.leader().status().lastIndex();

        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.leader().status().lastIndex()).isEqualTo(last + 1);
        cluster.pass(Duration.ofMinutes(10));
        assertThat(cluster.leader().status().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void belowFeatureLevel4NothingIsComparedOrWritten() {
        startAll((id, node) -> (id.equals("n3") ? node.newestFeatures(3) : node).stateMachine(random(id)));
        write(3);
        long last = cluster.leader().status().lastIndex();
        cluster.pass(SECONDS);

        assertThat(cluster.leader().status().lastIndex()).isEqualTo(last);
        assertThat(reports).isEmpty();
    }

    @Test
    void membersAreComparedOnlyIfTheyDeclareTheSameVersion() {
        startAll((id, node) -> id.equals("n3") ? node.stateMachine(random(id)).applicationVersion(1) : node);
        writeAndWait(300);

        assertThat(reports).isEmpty();
    }

    @Test
    void wrappingAStateMachineAtOneNodeRaisesNoAlarm() {
        startAll((id, node) -> node.stateMachine(
                id.equals("n3")
                        ? StateMachines.of("first", publishing("event")).and("second", new Counter(), 1)
                        : publishing("event")));
        writeAndWait(300);

        assertThat(reports).isEmpty();
    }

    @Test
    void theSettingTurnsItOffAtAFollowerAndAtALeader() {
        RaftConfig off = RaftConfig.builder().compareReplicas(false).build();
        startAll((id, node) -> id.equals("n3") ? node.stateMachine(random(id)).config(off) : node);
        writeAndWait(300);
        lead("n3");
        writeAndWait(300);

        assertThat(reports).isEmpty();
    }
}
