package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A state machine object that is given to a second node, with the state of the first. */
class UsedStateMachineTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    private final VirtualCluster cluster = new VirtualCluster();
    private final Counter counter = new EqualCounter();

    /** All of these are equal: only the object itself tells them apart. */
    private static final class EqualCounter extends Counter {
        @Override
        public boolean equals(Object other) {
            return other instanceof EqualCounter;
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    private static final class Echo implements TypedStateMachine<String, String, String> {
        @Override
        public String apply(StateMachine.ApplyContext context, String command) {
            return command;
        }

        @Override
        public String query(String query) {
            return query;
        }

        @Override
        public StateMachine.Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(StateMachine machine) {
        cluster.start(
                "n1",
                builder ->
                        builder.members(List.of(VirtualCluster.endpoint("n1"))).stateMachine(machine));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
    }

    private void startSecond(StateMachine machine) {
        cluster.start(
                "n2",
                builder ->
                        builder.members(List.of(VirtualCluster.endpoint("n2"))).stateMachine(machine));
    }

    private String count() {
        return cluster.text(cluster.node("n1").query(Bytes.EMPTY));
    }

    @Test
    void isRefusedIfTheLogWouldBeAppliedOnTopOfItsState() {
        start(counter);
        cluster.get(cluster.node("n1").propose(Bytes.EMPTY));
        cluster.stop("n1");
        assertThatThrownBy(() -> start(counter))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("n1: the state machine object holds the state of another node");
        start(new EqualCounter());
        assertThat(count()).isEqualTo("1");
    }

    @Test
    void isAcceptedIfASnapshotReplacesItsState() {
        start(counter);
        cluster.get(cluster.node("n1").propose(Bytes.EMPTY));
        cluster.get(cluster.node("n1").snapshot());
        cluster.get(cluster.node("n1").propose(Bytes.EMPTY));
        cluster.stop("n1");
        start(counter);
        assertThat(count()).isEqualTo("2");
    }

    @Test
    void isRefusedIfASnapshotHasGivenItAState() {
        start(new Counter());
        cluster.get(cluster.node("n1").propose(Bytes.EMPTY));
        cluster.get(cluster.node("n1").snapshot());
        cluster.stop("n1");
        start(counter);
        cluster.stop("n1");
        assertThatThrownBy(() -> startSecond(counter)).hasMessageContaining("holds the state of another node");
    }

    @Test
    void isRefusedInsideNewWrappers() {
        TypedStateMachine<String, String, String> typed = new Echo();
        start(StateMachines.of("first", counter).and("typed", PROTOCOL.stateMachine(typed)));
        cluster.get(cluster.node("n1").propose(Bytes.EMPTY));
        cluster.stop("n1");

        for (StateMachine again : List.of(
                counter,
                StateMachines.of("first", counter),
                PROTOCOL.stateMachine(typed),
                StateMachines.of("first", new Counter()).and("typed", PROTOCOL.stateMachine(typed)))) {
            assertThatThrownBy(() -> start(again)).hasMessageContaining("holds the state of another node");
        }
    }

    @Test
    void isRefusedDespiteASnapshotIfThatMayLackIt() {
        start(StateMachines.of("first", new Counter()).and("second", counter));
        cluster.get(cluster.node("n1").snapshot());
        Session session = cluster.get(Session.open(cluster.node("n1").machine("second")));
        cluster.get(session.propose(Bytes.EMPTY));
        cluster.stop("n1");
        assertThatThrownBy(() -> start(StateMachines.of("first", new Counter()).and("second", counter)))
                .hasMessageContaining("holds the state of another node");
    }

    @Test
    void isRefusedInsideAWrapperWhileAnotherNodeRunsWithIt() {
        TypedStateMachine<String, String, String> typed = new Echo();
        start(PROTOCOL.stateMachine(typed));
        assertThatThrownBy(() -> startSecond(StateMachines.of("first", counter).and("b", PROTOCOL.stateMachine(typed))))
                .hasMessageStartingWith("n2: another node that runs in this process has the same state machine");
        startSecond(counter); // the refusal has not reserved it
    }

    @Test
    void isRefusedUnderTwoNames() {
        assertThatThrownBy(() -> start(StateMachines.of("a", counter).and("b", counter)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("create a new object for each name");
    }

    @Test
    void isAcceptedIfItHasNoStateYet() {
        start(counter);
        cluster.stop("n1");
        start(counter);
        assertThat(count()).isEqualTo("0");
    }

    @Test
    void isRefusedWhileAnotherNodeRunsWithIt() {
        start(counter);
        assertThatThrownBy(() -> startSecond(counter))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("n2: another node that runs in this process has the same state machine");
    }
}
