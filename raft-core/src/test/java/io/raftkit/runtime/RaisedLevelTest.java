package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeStatus;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The feature level rises without a request. That must not disturb applications or administrators. */
class RaisedLevelTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration SETTLED = Duration.ofSeconds(5);

    private final VirtualCluster cluster = new VirtualCluster();

    /** Notes each ended session. */
    private static final class Ended extends Text {
        @Override
        public void sessionEnded(ApplyContext context, long session) {
            replace(text() + "e");
        }
    }

    /** Looks at the first byte of a snapshot, as a state machine with two formats does. */
    private static final class Peeking extends Text {
        @Override
        public void restore(InputStream source) throws IOException {
            source.mark(1);
            assertThat(source.read()).isEqualTo('x');
            source.reset();
            super.restore(source);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void startAll(UnaryOperator<RaftNodeBuilder> settings) {
        IDS.forEach(id -> start(id, settings));
    }

    private void start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        List<Endpoint> members = IDS.stream().map(VirtualCluster::endpoint).toList();
        cluster.start(id, node -> settings.apply(node.members(members)));
        cluster.pass(SETTLED);
    }

    private void restart(String id, UnaryOperator<RaftNodeBuilder> settings) {
        cluster.stop(id);
        start(id, settings);
    }

    private void endASession() {
        cluster.get(Session.open(cluster.leader())).close();
        cluster.pass(SETTLED);
    }

    private List<String> textsOf(String machine) {
        return IDS.stream()
                .map(id -> cluster.text(cluster.node(id).machine(machine).query(Bytes.EMPTY, Consistency.LINEARIZABLE)))
                .toList();
    }

    private static StateMachines two() {
        return StateMachines.of("a", new Ended()).and("b", new Ended());
    }

    @Test
    void theStreamOfASnapshotWithoutSessionsSupportsMarks() {
        startAll(node -> node);
        cluster.get(cluster.leader().propose(Bytes.utf8("x")));
        cluster.pass(SETTLED);
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", node -> node.stateMachine(new Peeking()));

        assertThat(cluster.text(cluster.node("n1").query(Bytes.EMPTY))).isEqualTo("x");
    }

    /** n1 replays no ended session, n2 has one in a snapshot of the new release, and n3 replays one. */
    @Test
    void aStateMachineThatIsAddedTogetherWithTheLevelBeginsEmptyEverywhere() {
        startAll(node -> OldLevels.upTo(Levels.SESSIONS, node).stateMachine(two()));
        cluster.get(cluster.leader().propose(MachinePrefix.of("b").header()));
        endASession();
        cluster.get(cluster.node("n1").snapshot());

        UnaryOperator<RaftNodeBuilder> upgraded =
                node -> node.applicationVersion(2).stateMachine(two().and("c", new Ended(), 2));
        restart("n1", upgraded);
        restart("n2", upgraded);
        cluster.get(cluster.node("n2").snapshot());
        restart("n2", upgraded);
        restart("n3", upgraded);

        assertThat(cluster.leader().status().configuration().levels()).isEqualTo(new Levels(Levels.NEWEST, 2));
        assertThat(textsOf("c")).containsOnly("");
        endASession();
        assertThat(textsOf("c")).containsOnly("e");
        assertThat(textsOf("b")).containsOnly("ee");
    }

    @Test
    void aChangeOfMembersDoesNotConflictWithTheRaiseButWithAnotherChange() {
        startAll(node -> OldLevels.upTo(Levels.SESSIONS, node));
        NodeStatus before = cluster.leader().status();
        IDS.forEach(id -> restart(id, node -> node));
        RaftNode leader = cluster.leader();
        assertThat(leader.status().configurationIndex()).isGreaterThan(before.configurationIndex());

        Configuration target = before.configuration()
                .without(endpoint(cluster.follower("n1", "n2")).id());
        cluster.get(leader.administration().changeMembership(target, before.configurationIndex()));

        assertThat(leader.status().configuration()).isEqualTo(target.with(new Levels(Levels.NEWEST, 0)));
        assertThatThrownBy(() -> cluster.get(leader.administration()
                        .changeMembership(target.withLeaseMillis(100), before.configurationIndex())))
                .hasCauseInstanceOf(ConfigurationConflictException.class);
    }

    @Test
    void negativeLevelIsRefusedByTheNameOfItsSetting() {
        assertThatThrownBy(() -> RaftNode.builder().newestFeatures(2))
                .hasMessageContainingAll("must be at least 3, not 2", "remove the setting");
        assertThatThrownBy(() -> RaftNode.builder().applicationVersion(-1))
                .hasMessage("applicationVersion must not be negative, but is -1");
    }
}
