package io.raftkit.system.steady;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writers that check each result, and replace their client and session every few seconds. No request may fail. */
final class Writers implements AutoCloseable {
    private static final int BATCH = 16;
    private static final long ANSWER_MINUTES = 3;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    final AtomicLong acknowledged = new AtomicLong();
    final AtomicLong sessions = new AtomicLong();

    /** The highest index of an acknowledged write. */
    final AtomicLong lastIndex = new AtomicLong();

    private final Deployment deployment;
    private final Slots expected = new Slots();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> running = new ArrayList<>();
    private volatile long nanosPerBatch;
    private volatile boolean isStopped;

    Writers(Deployment deployment) {
        this.deployment = deployment;
    }

    /** Returns when all write as fast as they can. They connect one by one, because cold JVMs are slow at TLS. */
    void start() {
        nanosPerBatch = SECOND;
        for (int id = 0; id < Slots.WRITERS; id++) {
            Writer writer = new Writer(id);
            running.add(threads.submit(writer));
            Eventually.holds("the first write of writer " + id, () -> {
                requireNoFailure();
                synchronized (expected) {
                    return writer.count > 0;
                }
            });
        }
        nanosPerBatch = 0;
    }

    void limitTo(double writesPerSecond) {
        nanosPerBatch = (long) (SECOND * BATCH * Slots.WRITERS / writesPerSecond);
    }

    void requireNoFailure() throws Exception {
        for (Future<?> writer : running) {
            if (writer.isDone() || isStopped) {
                writer.get();
            }
        }
    }

    /** Waits for the pending writes, and returns the summary of the state that the acknowledged writes give. */
    String finish() throws Exception {
        isStopped = true;
        requireNoFailure();
        return expected.query(Bytes.EMPTY).toUtf8();
    }

    @Override
    public void close() {
        isStopped = true;
        threads.shutdownNow();
    }

    private final class Writer implements Callable<Long> {
        private final int id;
        private long count;
        private long due = System.nanoTime();

        Writer(int id) {
            this.id = id;
        }

        @Override
        public Long call() throws Exception {
            while (!isStopped) {
                long end = System.nanoTime() + ThreadLocalRandom.current().nextLong(2 * SECOND, 10 * SECOND);
                try (RaftClient client = deployment.connect("client");
                        Session session = Session.open(client).get()) {
                    sessions.incrementAndGet();
                    assertThat(number(client.query(Bytes.utf8(String.valueOf(id)))))
                            .as("writes of writer %d that a new client reads", id)
                            .isEqualTo(count);
                    // Writer 0 stays for the whole run, to show what grows with the age of a session or connection.
                    while (!isStopped && (id == 0 || System.nanoTime() - end < 0)) {
                        writeBatch(session);
                        pause();
                    }
                }
            }
            return count;
        }

        private void writeBatch(Session session) throws Exception {
            List<Future<Bytes>> results = new ArrayList<>();
            for (int i = 1; i <= BATCH; i++) {
                results.add(session.propose(Slots.command(id, count + i)));
            }
            for (Future<Bytes> result : results) {
                long applied = number(result);
                synchronized (expected) {
                    count = expected.write(Slots.command(id, count + 1));
                }
                assertThat(applied).as("applied writes of writer %d", id).isEqualTo(count);
            }
            acknowledged.addAndGet(BATCH);
            lastIndex.accumulateAndGet(session.lastIndex(), Math::max);
        }

        /** After a stall, a writer makes up for one second at most. */
        private void pause() throws InterruptedException {
            long now = System.nanoTime();
            due = now + Math.max(due + nanosPerBatch - now, -SECOND);
            TimeUnit.NANOSECONDS.sleep(due - now);
        }
    }

    private static long number(Future<Bytes> result) throws Exception {
        return Long.parseLong(result.get(ANSWER_MINUTES, TimeUnit.MINUTES).toUtf8());
    }
}
