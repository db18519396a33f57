package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Durable state machines that break one promise each: the contract finds them. */
@Tag("full")
@Tag("rigs")
class BrokenDurableStatesTest {
    abstract static class OfTallies extends DurableStateMachineContract {
        @Override
        protected Bytes anyCommand(RandomGenerator random) {
            return Tallies.anyCommand(random);
        }

        @Override
        protected Bytes anyQuery(RandomGenerator random) {
            return Tallies.anyQuery(random);
        }
    }

    static final class Correct extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory);
        }
    }

    static final class CorrectOnRealFiles extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory);
        }

        @Override
        protected boolean usesRealFiles() {
            return true;
        }
    }

    /** Overwrites the only copy. */
    static final class WritesInPlace extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                void save(Bytes next, Capture state) throws IOException {
                    Files.write(directory.resolve("state"), content(next, state));
                }
            };
        }
    }

    /** Includes commands that were applied after the commit began. */
    static final class SavesTheLatestState extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                void save(Bytes next, Capture state) throws IOException {
                    super.save(next, capture());
                }
            };
        }
    }

    /** Reports success although nothing was written. */
    static final class IgnoresFailures extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                void save(Bytes next, Capture state) {
                    try {
                        super.save(next, state);
                    } catch (IOException e) {
                        assertThat(e).isNotNull();
                    }
                }
            };
        }
    }

    static Stream<Class<?>> broken() {
        return Stream.of(WritesInPlace.class, SavesTheLatestState.class, IgnoresFailures.class);
    }

    @ParameterizedTest
    @MethodSource("broken")
    void isFound(Class<?> contract) {
        assertThat(ContractRun.of(contract).complaints())
                .anyMatch(complaint -> complaint.contains("after a crash, the state machine has the state")
                        || complaint.contains("a state opens after a crash"));
    }

    @Test
    void aCorrectOnePasses() {
        for (Class<?> contract : List.of(Correct.class, CorrectOnRealFiles.class)) {
            ContractRun run = ContractRun.of(contract);
            assertThat(run.failures()).isEmpty();
            assertThat(run.passed()).as("checks of %s that ran", contract).isPositive();
        }
    }
}
