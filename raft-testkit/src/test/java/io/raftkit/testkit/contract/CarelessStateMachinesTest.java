package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.testkit.contract.BrokenStateMachinesTest.OfTallies;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** State machines that are wrong about checks, events, sessions or the end of a commit: one check finds each. */
class CarelessStateMachinesTest {
    /** Numbers its events by a counter of the process. */
    static final class PublishesWhatDiffers extends OfTallies {
        private static final AtomicInteger CALLS = new AtomicInteger();

        PublishesWhatDiffers() {
            super(() -> new Tallies() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    context.publish(Bytes.utf8("event " + CALLS.incrementAndGet()));
                    return super.apply(context, command);
                }
            });
        }
    }

    /** Overwrites an event that it has published. */
    static final class ReusesTheBufferOfEvents extends OfTallies {
        ReusesTheBufferOfEvents() {
            super(() -> new Tallies() {
                private final byte[] event = new byte[1];

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    event[0] = command.at(0);
                    context.publish(Bytes.wrap(event));
                    return super.apply(context, command);
                }
            });
        }
    }

    /** Changes its state by a counter of the process when a session ends. */
    static final class EndsSessionsDifferently extends OfTallies {
        private static final AtomicInteger CALLS = new AtomicInteger();

        EndsSessionsDifferently() {
            super(() -> new Tallies() {
                @Override
                public void sessionEnded(ApplyContext context, long session) {
                    counts.put("a", (long) CALLS.incrementAndGet());
                }
            });
        }
    }

    /** Counts commands by session, and does not capture the counts. */
    static final class ForgetsSessionsInCaptures extends OfTallies {
        ForgetsSessionsInCaptures() {
            super(() -> new Tallies() {
                private final Map<Long, Integer> commands = new HashMap<>();

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    Bytes result = super.apply(context, command);
                    return context.session() == 0
                            ? result
                            : Bytes.utf8("" + commands.merge(context.session(), 1, Integer::sum));
                }
            });
        }
    }

    /** Refuses commands because of its state. */
    static final class ChecksAgainstItsState extends OfTallies {
        ChecksAgainstItsState() {
            super(() -> new Tallies() {
                @Override
                public OptionalInt check(Bytes command) {
                    if (counts.size() > 3) {
                        throw new IllegalArgumentException("too many names");
                    }
                    return OptionalInt.of(0);
                }
            });
        }
    }

    /** Changes its state when it checks a command. */
    static final class CountsItsChecks extends OfTallies {
        CountsItsChecks() {
            super(() -> new Tallies() {
                @Override
                public OptionalInt check(Bytes command) {
                    counts.merge("a", 1L, Long::sum);
                    return OptionalInt.of(0);
                }
            });
        }
    }

    /** Skips commands that an earlier version has checked. */
    static final class TrustsOnlyItsOwnVersion extends OfTallies {
        TrustsOnlyItsOwnVersion() {
            super(() -> new Tallies() {
                @Override
                public OptionalInt check(Bytes command) {
                    return OptionalInt.of(0);
                }

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    return context.checked() == Checked.BY_EARLIER_VERSION
                            ? Bytes.EMPTY
                            : super.apply(context, command);
                }
            });
        }
    }

    /** Would make the leader report replicas as different. */
    static final class ComparesWhatDiffers extends OfTallies {
        private static final AtomicInteger CALLS = new AtomicInteger();

        ComparesWhatDiffers() {
            super(() -> new Tallies() {
                @Override
                public Bytes comparedPart(Bytes command, Bytes result) {
                    return Bytes.utf8("part " + CALLS.incrementAndGet());
                }
            });
        }
    }

    /** Saves the latest state with the position of the last commit. */
    static final class CommitsWhenItIsClosed extends BrokenDurableStatesTest.OfTallies {
        private Bytes last = Bytes.EMPTY;

        @Override
        protected void close(DurableStateMachine machine) throws IOException {
            machine.commit(last).finish();
        }

        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                void save(Bytes next, Capture state) throws IOException {
                    super.save(next, state);
                    last = next;
                }
            };
        }
    }

    /** Stores a restored state at once, with the position of the previous one. */
    static final class SavesWhatItRestores extends BrokenDurableStatesTest.OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                private Bytes last = Bytes.EMPTY;

                @Override
                public Commit commit(Bytes next) {
                    last = next;
                    return super.commit(next);
                }

                @Override
                public void restore(InputStream source) throws IOException {
                    super.restore(source);
                    save(last, capture());
                }
            };
        }
    }

    /** Holds a lock from commit() to finish(), which only the same thread can release. */
    static final class FinishesOnlyOnOneThread extends BrokenDurableStatesTest.OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                private final ReentrantLock transaction = new ReentrantLock();

                @Override
                @SuppressWarnings("LockNotBeforeTry")
                public Commit commit(Bytes next) {
                    Commit commit = super.commit(next);
                    transaction.lock();
                    return () -> {
                        commit.finish();
                        transaction.unlock();
                    };
                }
            };
        }
    }

    /** Reports an unknown size as -1. */
    static final class HasANegativeSize extends BrokenDurableStatesTest.OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                public long sizeBytes() {
                    return -1;
                }
            };
        }
    }

    /** Throws from a method that a node calls after each batch. */
    static final class CannotSayWhetherACommitIsDue extends BrokenDurableStatesTest.OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                @Override
                public boolean isCommitDue() {
                    throw new UnsupportedOperationException("not implemented");
                }
            };
        }
    }

    /** Opens its directory to sync it, so that every commit fails on Windows. */
    static final class SyncsItsDirectory extends BrokenDurableStatesTest.OfTallies {
        @Override
        protected boolean imitatesWindows() {
            return true;
        }

        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory);
        }
    }

    static Stream<Arguments> brokenOnes() {
        return Stream.of(
                Arguments.of(
                        ChecksAgainstItsState.class,
                        "checkingACommandNeitherUsesNorChangesTheState",
                        "a new state machine gives"),
                Arguments.of(
                        CountsItsChecks.class,
                        "checkingACommandNeitherUsesNorChangesTheState",
                        "check neither uses nor changes"),
                Arguments.of(
                        TrustsOnlyItsOwnVersion.class,
                        "aCheckedCommandHasTheSameEffectWhicheverVersionCheckedIt",
                        "does not depend on"),
                Arguments.of(
                        ComparesWhatDiffers.class,
                        "theSameCommandsGiveTheSameResultsAndStateOnEveryServer",
                        "comparedPart returns the same"),
                Arguments.of(
                        PublishesWhatDiffers.class,
                        "theSameCommandsGiveTheSameResultsAndStateOnEveryServer",
                        "the same commands give"),
                Arguments.of(
                        ReusesTheBufferOfEvents.class,
                        "resultsDoNotChangeAfterTheyWereGiven",
                        "never changes afterwards"),
                Arguments.of(
                        EndsSessionsDifferently.class,
                        "theSameCommandsGiveTheSameResultsAndStateOnEveryServer",
                        "the same commands give"),
                Arguments.of(
                        ForgetsSessionsInCaptures.class,
                        "whoeverIsRestoredGoesOnAsIfItHadAppliedEverythingItself",
                        "restore recreates"),
                Arguments.of(
                        CommitsWhenItIsClosed.class,
                        "closingDoesNotCommit",
                        "closed with commands that were not committed"),
                Arguments.of(
                        SavesWhatItRestores.class,
                        "aRestoredStateCountsOnlyOnceItIsCommitted",
                        "closed between restore() and"),
                Arguments.of(
                        FinishesOnlyOnOneThread.class,
                        "aCommitIsFinishedOnAnotherThread",
                        "finished on another thread"),
                Arguments.of(
                        HasANegativeSize.class,
                        "theSameCommandsGiveTheSameResultsAndStateOnEveryServer",
                        "sizeBytes() is not negative"),
                Arguments.of(
                        CannotSayWhetherACommitIsDue.class,
                        "theSameCommandsGiveTheSameResultsAndStateOnEveryServer",
                        "not implemented"),
                Arguments.of(
                        SyncsItsDirectory.class,
                        "aCommitSurvivesACrashAtEveryChangeOfTheDisk",
                        "although the disk has not failed"));
    }

    @ParameterizedTest
    @MethodSource("brokenOnes")
    void theCheckNamesThePromiseThatIsBroken(Class<?> contract, String check, String promise) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(promise);
    }
}
