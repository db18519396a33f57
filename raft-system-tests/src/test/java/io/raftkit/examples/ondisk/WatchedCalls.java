package io.raftkit.examples.ondisk;

import io.raftkit.examples.ondisk.ScoresProcess.Moment;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.DurableStateMachine.Commit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Prints when the call begins in which a {@link ScoresProcess} is to be killed. That call never returns, so a kill that
 * comes late finds the state as the call has left it.
 */
final class WatchedCalls {
    private static final int COMMANDS_PER_COMMIT = 100;
    private static final int MAX_EARLIER_COMMITS = 10;

    private final Moment moment;
    private final AtomicInteger callsToSkip;

    /** A call of the store. */
    interface Call<T> {
        T run() throws IOException;
    }

    WatchedCalls(Moment moment) {
        this.moment = moment;
        boolean isFrequent = moment == Moment.COMMIT || moment == Moment.FLUSH;
        callsToSkip = new AtomicInteger(isFrequent ? ThreadLocalRandom.current().nextInt(MAX_EARLIER_COMMITS) : 0);
    }

    <T> T during(Moment now, Call<T> call) throws IOException {
        if (now != moment || callsToSkip.getAndDecrement() != 0) {
            return call.run();
        }
        System.out.println(ScoresProcess.BEGINS);
        long start = System.nanoTime();
        T result = call.run();
        System.out.println(ScoresProcess.ENDS + (System.nanoTime() - start));
        new Semaphore(0).acquireUninterruptibly();
        return result;
    }

    private Commit watched(Moment now, Commit commit) {
        return () -> during(now, () -> {
            commit.finish();
            return true;
        });
    }

    DurableStateMachine ofSender(DurableStateMachine machine) {
        return new OftenCommitted(machine) {
            @Override
            public Commit commit(Bytes position) {
                try {
                    return watched(Moment.FLUSH, during(Moment.COMMIT, () -> super.commit(position)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public Capture capture() {
                Capture capture = super.capture();
                return new Capture() {
                    @Override
                    public void writeTo(OutputStream target) throws IOException {
                        during(Moment.SNAPSHOT, () -> {
                            capture.writeTo(target);
                            return true;
                        });
                    }

                    @Override
                    public void close() {
                        capture.close();
                    }
                };
            }
        };
    }

    DurableStateMachine ofReceiver(DurableStateMachine machine) {
        return new OftenCommitted(machine) {
            private volatile boolean isRestored;

            @Override
            public void restore(InputStream source) throws IOException {
                isRestored = during(Moment.RESTORE, () -> {
                    super.restore(source);
                    return true;
                });
            }

            @Override
            public Commit commit(Bytes position) {
                Commit commit = super.commit(position);
                return isRestored ? watched(Moment.FLUSH_AFTER_RESTORE, commit) : commit;
            }
        };
    }

    /** Has its state committed after a few commands, and claims no size, so that the log is compacted early. */
    private static class OftenCommitted implements DurableStateMachine {
        private final DurableStateMachine machine;
        private int uncommitted;

        OftenCommitted(DurableStateMachine machine) {
            this.machine = machine;
        }

        @Override
        public List<?> wrappedStateMachines() {
            return List.of(); // hides the size on purpose
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            uncommitted++;
            return machine.apply(context, command);
        }

        @Override
        public Bytes query(Bytes query) {
            return machine.query(query);
        }

        @Override
        public boolean isCommitDue() {
            return uncommitted > COMMANDS_PER_COMMIT;
        }

        @Override
        public Commit commit(Bytes position) {
            uncommitted = 0;
            return machine.commit(position);
        }

        @Override
        public boolean isBacklogFull() {
            return machine.isBacklogFull();
        }

        @Override
        public Bytes position() {
            return machine.position();
        }

        @Override
        public Capture capture() {
            return machine.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            machine.restore(source);
        }
    }
}
