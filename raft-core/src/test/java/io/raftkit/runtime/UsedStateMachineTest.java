package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A state machine object that is given to a second node, with the state of the first. */
class UsedStateMachineTest {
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
    void isAcceptedIfItHasNoStateYet() {
        start(counter);
        cluster.stop("n1");
        start(counter);
        assertThat(count()).isEqualTo("0");
    }

    @Test
    void isRefusedWhileAnotherNodeRunsWithIt() {
        start(counter);
        assertThatThrownBy(() -> cluster.start(
                        "n2",
                        builder -> builder.members(List.of(VirtualCluster.endpoint("n2")))
                                .stateMachine(counter)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("n2: another node that runs in this process has the same state machine");
    }
}
