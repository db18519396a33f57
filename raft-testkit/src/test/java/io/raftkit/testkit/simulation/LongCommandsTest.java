package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Simulated nodes apply commands as long as the user allows. */
class LongCommandsTest {
    private static final Bytes COMMAND = Bytes.wrap(new byte[4096]);

    private final Set<Integer> applied = new HashSet<>();

    /** Has no state. */
    private record Measuring(Set<Integer> lengths) implements StateMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            lengths.add(command.length());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    private Simulation cluster() {
        return Simulation.of(1)
                .nodes(3)
                .duration(Duration.ofSeconds(3))
                .stateMachine(() -> new Measuring(applied))
                .commands(random -> COMMAND);
    }

    @Test
    void commandsOfSessionsAreApplied() {
        cluster().sessions(1).maxCommandBytes(COMMAND.length()).run();

        assertThat(applied).containsExactly(COMMAND.length());
    }

    @Test
    void commandsOfGroupsAreApplied() {
        HostSimulation.of(1)
                .groups(2)
                .stateMachine(() -> new Measuring(applied))
                .commands(random -> COMMAND)
                .maxCommandBytes(COMMAND.length())
                .run();

        assertThat(applied).containsExactly(COMMAND.length());
    }

    @Test
    void longerCommandFailsTheRunAndNamesTheSetting() {
        assertThatThrownBy(cluster()::run).isInstanceOf(AssertionError.class).hasMessageContaining("maxCommandBytes");
    }

    @Test
    void lengthOutOfRangeIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster().maxCommandBytes(Integer.MAX_VALUE))
                .withMessageContaining("1 MiB");
    }
}
