package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Alarms;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract finds state machines that are wrong about time. */
@Tag("full")
class DeadlinesIT {
    private static final String TIMERS = "theSameCommandsGiveTheSameResultsAndStateOnEveryServer";

    abstract static class OfAlarms extends StateMachineContract {
        @Override
        protected Bytes anyCommand(RandomGenerator random) {
            return Alarms.in(Duration.ofMinutes(5));
        }

        @Override
        protected Bytes anyQuery(RandomGenerator random) {
            return Bytes.EMPTY;
        }

        @Override
        protected int commands() {
            return 40;
        }
    }

    /** Has no timers, and shows a deadline only when it has come. */
    private static class Expiring extends Alarms {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            super.apply(context, command);
            return Bytes.utf8("expired: " + pending.removeIf(at -> at <= context.timestamp()));
        }

        @Override
        public Optional<TimedCommand<Bytes>> nextTimer() {
            return Optional.empty();
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }
    }

    private static StateMachine.ApplyContext at(long timestamp) {
        return new StateMachine.ApplyContext(1, 1, timestamp);
    }

    static final class Correct extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Alarms();
        }
    }

    static final class UsesTheSystemClock extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Expiring() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    return super.apply(at(System.currentTimeMillis()), command);
                }
            };
        }
    }

    static final class DropsDeadlines extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Expiring() {
                @Override
                public void restore(InputStream source) {
                    pending.clear();
                }
            };
        }
    }

    static final class RingsEarly extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Alarms() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    return super.apply(command.equals(RING) ? at(Long.MAX_VALUE) : context, command);
                }
            };
        }
    }

    static final class NeverRings extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Alarms() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    return super.apply(command.equals(RING) ? at(0) : context, command);
                }
            };
        }
    }

    static final class CountsEachRing extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Alarms() {
                @Override
                public Bytes query(Bytes query) {
                    return Bytes.utf8("rings: " + delays.size());
                }
            };
        }
    }

    static final class RingsAgain extends OfAlarms {
        @Override
        protected StateMachine create() {
            return new Alarms() {
                private long rangAt;

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    boolean isRepeated = command.equals(RING) && context.timestamp() == rangAt;
                    int before = pending.size();
                    Bytes result = super.apply(isRepeated ? at(Long.MAX_VALUE) : context, command);
                    rangAt = pending.size() < before ? context.timestamp() : 0;
                    return result;
                }
            };
        }
    }

    @Test
    void correctTimersPass() {
        assertThat(ContractRun.of(Correct.class).complaints()).isEmpty();
    }

    static Stream<Arguments> brokenOnes() {
        return Stream.of(
                Arguments.of(UsesTheSystemClock.class, TIMERS, "not from the system clock"),
                Arguments.of(
                        DropsDeadlines.class,
                        "whoeverIsRestoredGoesOnAsIfItHadAppliedEverythingItself",
                        "restore recreates"),
                Arguments.of(RingsEarly.class, TIMERS, "before its time"),
                Arguments.of(NeverRings.class, TIMERS, "removes or moves"),
                Arguments.of(CountsEachRing.class, TIMERS, "before its time"),
                Arguments.of(RingsAgain.class, TIMERS, "when it is repeated"));
    }

    @ParameterizedTest
    @MethodSource("brokenOnes")
    void checkNamesTheMistake(Class<?> contract, String check, String guarantee) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(guarantee);
    }
}
