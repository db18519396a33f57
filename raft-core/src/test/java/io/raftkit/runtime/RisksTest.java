package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.UnsavableText;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.Risk.Kind;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Risks begin and end with their conditions, and leave health alone. n3 is a follower. */
class RisksTest {

    private final VirtualCluster cluster = new VirtualCluster();

    /** The method of all snapshot stores that fails. */
    private String broken = "";

    @AfterEach
    void close() {
        cluster.close();
    }

    private RaftNode start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        return cluster.start(
                id,
                node -> settings.apply(node.members("n1=a", "n2=b", "n3=c")
                        .config(RaftConfig.builder()
                                .heartbeatInterval(Duration.ofSeconds(2))
                                .electionTimeout(Duration.ofSeconds(10))
                                .trailingBytes(0)
                                .build())));
    }

    private RaftNode startAll(UnaryOperator<RaftNodeBuilder> ofOthers, UnaryOperator<RaftNodeBuilder> ofN3) {
        start("n1", ofOthers);
        start("n2", ofOthers);
        RaftNode n3 = start("n3", ofN3);
        cluster.awaitLeaderOtherThan("n3");
        return n3;
    }

    private void passMinutes(int minutes) {
        cluster.pass(Duration.ofMinutes(minutes));
    }

    private static void assertRisk(RaftNode node, Kind kind, String words) {
        assertThat(node.risks()).extracting(Risk::kind).containsExactly(kind);
        assertThat(node.risks().get(0).description()).contains(words);
    }

    @Test
    void aFailedSnapshotIsARiskUntilOneSucceeds() {
        UnsavableText text = new UnsavableText();
        RaftNode n3 = startAll(node -> node, node -> node.stateMachine(text));
        cluster.await(n3.snapshot()::isCompletedExceptionally);
        passMinutes(5);
        assertRisk(n3, Kind.SNAPSHOTS_FAIL, UnsavableText.CAUSE);
        assertThat(n3.health().cause()).isEqualTo(NodeHealth.Cause.NONE);

        text.mend();
        cluster.get(n3.snapshot());
        assertThat(n3.risks()).isEmpty();
    }

    @Test
    void aCaptureThatThrowsIsARisk() {
        RaftNode n3 = startAll(
                node -> node,
                node -> node.stateMachine(new Text() {
                    @Override
                    public Capture capture() {
                        throw new IllegalStateException("no capture");
                    }
                }));
        cluster.await(n3.snapshot()::isCompletedExceptionally);
        assertRisk(n3, Kind.SNAPSHOTS_FAIL, "no capture");
    }

    private RaftNodeBuilder withBreakableStore(RaftNodeBuilder node) {
        SnapshotStore store = new MemorySnapshotStore();
        return node.snapshots((SnapshotStore) Proxy.newProxyInstance(
                SnapshotStore.class.getClassLoader(),
                new Class<?>[] {SnapshotStore.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals(broken)) {
                        throw new IOException("permission denied");
                    }
                    return method.invoke(store, arguments);
                }));
    }

    private RaftNode needsSnapshotWhileBroken(String method) {
        startAll(this::withBreakableStore, node -> node);
        cluster.stop("n3");
        cluster.get(cluster.leader().propose(Bytes.utf8("a")));
        cluster.get(cluster.leader().propose(Bytes.utf8("b")));
        passMinutes(1);
        cluster.get(cluster.leader().snapshot());
        RaftNode n3 = start("n3", this::withBreakableStore);
        broken = method;
        passMinutes(5);
        return n3;
    }

    @Test
    void aSnapshotThatCannotBeStoredIsARiskUntilItIsInstalled() {
        RaftNode n3 = needsSnapshotWhileBroken("receive");
        assertRisk(n3, Kind.SNAPSHOTS_FAIL, "cannot store");

        broken = "";
        passMinutes(1);
        assertThat(n3.risks()).isEmpty();
    }

    @Test
    void aSnapshotThatCannotBeSentIsARiskWhileAMemberAsksForIt() {
        needsSnapshotWhileBroken("open");
        assertRisk(cluster.leader(), Kind.SNAPSHOTS_FAIL, "cannot send");

        cluster.stop("n3");
        passMinutes(4);
        assertThat(cluster.leader().risks()).isEmpty();
    }

    @Test
    void aSnapshotThatCannotBeTakenForARebuildIsARiskOfTheSource() {
        RaftNode n3 = startAll(node -> node.stateMachine(new UnsavableText()), node -> node);
        RaftNode source = cluster.leader();
        var rebuilt = n3.rebuildState(source.status().id());
        passMinutes(2);

        assertThat(rebuilt).isCompletedExceptionally();
        assertThat(source.risks()).anyMatch(risk -> risk.description().contains("that another member needs"));
    }

    @Test
    void aVoterIsGoneAfterSixtyElectionTimeoutsUntilItAnswers() {
        startAll(node -> node, node -> node);
        cluster.stop("n3");
        passMinutes(9);
        assertThat(cluster.leader().risks()).isEmpty();
        passMinutes(2);
        assertRisk(cluster.leader(), Kind.VOTER_GONE, "n3");

        start("n3", node -> node);
        cluster.await(() -> cluster.leader().risks().isEmpty());
    }

    @Test
    void anUpgradeIsAnAlarmOnlyAfterAnHourWithoutProgress() {
        startAll(node -> node.applicationVersion(2), node -> node.applicationVersion(1));
        passMinutes(59);
        assertRisk(cluster.leader(), Kind.VERSION_HELD, "application version 2 waits for the members [n3]");
        passMinutes(2);
        assertRisk(cluster.leader(), Kind.UPGRADE_STUCK, "[n3]");

        cluster.stop("n3");
        start("n3", node -> node.applicationVersion(2));
        cluster.await(() -> cluster.leader().risks().isEmpty());
    }

    @Test
    void aVersionThatWaitsForItsConfirmationIsNoAlarm() {
        startAll(node -> node.applicationVersion(2), node -> node.applicationVersion(1));
        cluster.stop("n3");
        RaftNode n3 = start("n3", node -> node.applicationVersion(2).holdVersion(true));
        assertThat(n3.awaitsConfirmation()).as("before it has caught up").isFalse();
        passMinutes(61);
        assertThat(n3.awaitsConfirmation()).isTrue();
        assertRisk(cluster.leader(), Kind.VERSION_HELD, "its confirmation: the members [n3]");

        cluster.get(n3.confirmVersion(2));
        assertThat(n3.awaitsConfirmation()).isFalse();
    }

    @Test
    void aDeliberateHoldIsNoAlarmWhileItsMemberRuns() {
        RaftNode n3 = startAll(node -> node, node -> OldLevels.upTo(1, node));
        passMinutes(61);
        assertRisk(n3, Kind.VERSION_HELD, "newestFeatures(1)");
        assertRisk(cluster.leader(), Kind.VERSION_HELD, "[n3]");

        cluster.stop("n3");
        passMinutes(61);
        assertThat(cluster.leader().risks()).extracting(Risk::kind).contains(Kind.UPGRADE_STUCK);
    }

    @Test
    void aVersionThatAllHoldIsNoAlarmBelowFeatureLevelThree() {
        startAll(
                node -> OldLevels.upTo(2, node).applicationVersion(1),
                node -> OldLevels.upTo(2, node).applicationVersion(1));
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.stop(id);
            start(id, node -> OldLevels.upTo(2, node).applicationVersion(2).holdVersion(true));
            passMinutes(1);
        }
        passMinutes(61);
        assertThat(cluster.leader().risks()).extracting(Risk::kind).containsOnly(Kind.VERSION_HELD);
    }

    @Test
    void aWrappedStateMachineIsAskedAndAFailingSourceHidesNoRisk() {
        class Damaged extends Text implements RiskSource {
            @Override
            public List<Risk> risks() {
                return List.of(new Risk(Kind.DAMAGE, "a table"));
            }
        }
        RaftNode n3 = start("n3", node -> node.stateMachine(StateMachines.of("text", new Damaged())));
        RiskSource failing = () -> {
            throw new IllegalStateException("closed");
        };
        n3.addRiskSource(failing);
        assertThat(n3.risks()).extracting(Risk::kind).containsExactly(Kind.DAMAGE, Kind.OTHER);

        n3.removeRiskSource(failing);
        assertRisk(n3, Kind.DAMAGE, "a table");
    }
}
