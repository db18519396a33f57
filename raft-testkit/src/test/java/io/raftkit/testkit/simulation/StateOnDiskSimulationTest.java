package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.contract.SavedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates clusters whose state machine keeps its state on disk. To run other seeds: {@code -Draftkit.from=1000
 * -Draftkit.seeds=100}.
 */
@Tag("full")
class StateOnDiskSimulationTest {
    private static final long FROM = Long.getLong("raftkit.from", 0);
    private static final long SEEDS = Long.getLong("raftkit.seeds", 100);

    /** Keeps the last command. */
    private static final class Register implements StateMachine {
        private Bytes value = Bytes.EMPTY;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            Bytes previous = value;
            value = Bytes.copyOf(command.toByteArray());
            return previous;
        }

        @Override
        public Bytes query(Bytes query) {
            return value;
        }

        @Override
        public Capture capture() {
            return value::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            value = Bytes.wrap(source.readAllBytes());
        }
    }

    private static DurableStateMachine open(Path directory) {
        try {
            return new SavedStateMachine(new Register(), directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void everyPropertyHoldsInEverySeed() {
        for (long seed = FROM; seed < FROM + SEEDS; seed++) {
            assertThat(Simulation.of(seed)
                            .durableStateMachine(StateOnDiskSimulationTest::open)
                            .run()
                            .acknowledged())
                    .as("seed %d", seed)
                    .isPositive();
        }
    }
}
