package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Echo;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated nodes apply commands as long as the user allows. */
class LongCommandsTest {
    private static final Bytes COMMAND = Bytes.wrap(new byte[4096]);

    private final Set<Integer> applied = new HashSet<>();

    private final class Measuring extends Echo {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            applied.add(command.length());
            return Bytes.EMPTY;
        }
    }

    private Simulation cluster() {
        return Simulation.of(1)
                .nodes(3)
                .duration(Duration.ofSeconds(3))
                .stateMachine(Measuring::new)
                .commands(random -> COMMAND);
    }

    @Test
    void commandsOfSessionsAreApplied() {
        cluster().sessions(1).maxCommandBytes(COMMAND.length()).run();

        assertThat(applied).containsExactly(COMMAND.length());
    }

    @Test
    @Tag("full")
    void commandsOfGroupsAreApplied() {
        HostSimulation.of(1)
                .groups(2)
                .stateMachine(Measuring::new)
                .commands(random -> COMMAND)
                .run();

        assertThat(applied).containsExactly(COMMAND.length());
    }

    @Test
    void longerCommandFailsTheRunAndNamesTheSetting() {
        assertThatThrownBy(cluster().maxCommandBytes(200)::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("a command of 4096 bytes, but maxCommandBytes is 200")
                .hasMessageNotContaining("No Unexpected Error");
        assertThatThrownBy(HostSimulation.of(1).maxCommandBytes(200).commands(random -> COMMAND)::run)
                .hasMessageContaining("a command of 4096 bytes, but maxCommandBytes is 200")
                .hasMessageNotContaining("No Unexpected Error");
    }

    @Test
    void commandThatARealNodeAcceptsNeedsNoSetting() {
        Bytes longest = Bytes.wrap(new byte[1 << 20]);

        cluster().clients(1).commands(random -> longest).run();

        assertThat(applied).containsExactly(longest.length());
    }

    @Test
    void lengthOutOfRangeIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster().maxCommandBytes(Integer.MAX_VALUE))
                .withMessageContaining("1 MiB");
    }
}
