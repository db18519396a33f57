package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.ForwardingDurableStateMachine;
import io.raftkit.testkit.contract.BrokenDurableStatesTest.OfTallies;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract calls a state machine in the order, and on the threads, in which a node or a host does. */
@Tag("full")
class DurableCallOrderTest {
    private static final String OF_THREADS = "aTransactionBelongsToNoThread";

    /** Relies on the promises of {@code ApplyContext}, as a migration or a primary key does. */
    private static final class Rising extends Tallies {
        private final long[] latest = new long[4];

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            advance(context);
            return super.apply(context, command);
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            advance(context);
        }

        private void advance(ApplyContext context) {
            long[] now = {context.index(), context.term(), context.timestamp(), context.applicationVersion()};
            if (now[0] <= latest[0] || now[1] < latest[1] || now[2] < latest[2] || now[3] < latest[3]) {
                throw new IllegalStateException(Arrays.toString(now) + " follows " + Arrays.toString(latest));
            }
            System.arraycopy(now, 0, latest, 0, now.length);
        }

        @Override
        public Capture capture() {
            long[] captured = latest.clone();
            Capture tallies = super.capture();
            return target -> {
                for (long each : captured) {
                    new DataOutputStream(target).writeLong(each);
                }
                tallies.writeTo(target);
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            for (int i = 0; i < latest.length; i++) {
                latest[i] = new DataInputStream(source).readLong();
            }
            super.restore(source);
        }
    }

    static final class ReliesOnTheOrder extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Rising(), directory);
        }

        @Override
        protected int applicationVersion() {
            return 2;
        }

        @Override
        protected boolean runsOnHosts() {
            return true;
        }
    }

    /** Each thread has its own uncommitted changes, as with Hibernate's current session. */
    static class HasATransactionPerThread extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            Map<Thread, SavedStateMachine> transactions = new HashMap<>();
            return new SavedStateMachine(new Tallies(), directory) {
                private SavedStateMachine transaction() {
                    return transactions.computeIfAbsent(Thread.currentThread(), thread -> reopened(directory));
                }

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    return transaction().apply(context, command);
                }

                @Override
                public Bytes query(Bytes query) {
                    return transaction().query(query);
                }

                @Override
                public Commit commit(Bytes next) {
                    return transaction().commit(next);
                }
            };
        }

        private static SavedStateMachine reopened(Path directory) {
            try {
                return new SavedStateMachine(new Tallies(), directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    static final class HasATransactionPerThreadOnHosts extends HasATransactionPerThread {
        private static final class Marked extends ForwardingDurableStateMachine
                implements DurableStateMachine.AnyThread {
            Marked(DurableStateMachine delegate) {
                super(delegate);
            }
        }

        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new Marked(super.open(directory));
        }
    }

    /** Saves each command at once unless its thread has begun the transaction, as with Spring's transactions. */
    static final class AutocommitsOnOtherThreads extends OfTallies {
        @Override
        protected DurableStateMachine open(Path directory) throws IOException {
            return new SavedStateMachine(new Tallies(), directory) {
                private final Map<String, Thread> owner = new HashMap<>();
                private Bytes stored = position();

                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    Bytes result = super.apply(context, command);
                    Thread current = Thread.currentThread();
                    if (!owner.computeIfAbsent("transaction", any -> current).equals(current)) {
                        try {
                            save(stored, capture());
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }
                    return result;
                }

                @Override
                public Commit commit(Bytes next) {
                    owner.clear();
                    stored = next;
                    return super.commit(next);
                }
            };
        }

        @Override
        protected boolean runsOnHosts() {
            return true;
        }
    }

    @Test
    void indexTermTimeAndVersionNeverGoBack() {
        ContractRun run = ContractRun.of(ReliesOnTheOrder.class);

        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(classes = {HasATransactionPerThreadOnHosts.class, AutocommitsOnOtherThreads.class})
    void transactionOfAThreadIsRejectedForHosts(Class<?> contract) {
        assertThat(ContractRun.of(contract, OF_THREADS).complaints())
                .singleElement()
                .asString()
                .contains("a transaction belongs to no thread", "in a field");
    }

    @Test
    void transactionOfAThreadIsAcceptedOtherwise() {
        assertThat(ContractRun.of(HasATransactionPerThread.class, OF_THREADS).failures())
                .isEmpty();
    }
}
