package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Simulated nodes declare the application version that the user sets. */
class ApplicationVersionTest {
    /** Has no state; all its commands need version 2. */
    private record SinceTwo(Set<Integer> appliedWith) implements StateMachine {
        @Override
        public OptionalInt check(Bytes command) {
            return OptionalInt.of(2);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            appliedWith.add(context.applicationVersion());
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

    @Test
    void commandsOfTheDeclaredVersionAreApplied() {
        Set<Integer> appliedWith = new HashSet<>();

        Simulation.of(1)
                .nodes(3)
                .duration(Duration.ofSeconds(3))
                .stateMachine(() -> new SinceTwo(appliedWith))
                .applicationVersion(2)
                .run();

        assertThat(appliedWith).containsExactly(2);
    }

    @Test
    void negativeVersionIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Simulation.of(1).applicationVersion(-1))
                .withMessageContaining("applicationVersion");
    }
}
