package io.raftkit.bench.cluster;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * One client thread: sends requests to the leader and records the latency of those in the measurement window. If the
 * leader changes, the requests that failed are sent to the next one; their latency includes the wait.
 */
public abstract sealed class LoadGenerator {
    private static final long TIMEOUT_SECONDS = 30;
    private static final int SIGNIFICANT_DIGITS = 3;

    /** Until the first {@link #run}, no request counts. */
    Window window = Window.startingNow(0, 0);

    private final Leadership leadership;
    private Latencies latencies = new Latencies();
    private Leadership.Leader leader;
    private long sent;
    private long repeated;

    private LoadGenerator(Leadership leadership) {
        this.leadership = leadership;
        this.leader = leadership.current();
    }

    /**
     * When requests are sent and which of them count. All are times of {@link System#nanoTime}.
     *
     * @param start of the load, and of the warm-up
     * @param begin when the measurement begins
     * @param end of measurement and load
     */
    public record Window(long start, long begin, long end) {
        /** Starts now. */
        public static Window startingNow(long warmUpMillis, long windowMillis) {
            long start = System.nanoTime();
            long begin = start + TimeUnit.MILLISECONDS.toNanos(warmUpMillis);
            return new Window(start, begin, begin + TimeUnit.MILLISECONDS.toNanos(windowMillis));
        }

        private boolean contains(long nanos) {
            return nanos >= begin && nanos < end;
        }
    }

    /**
     * Latencies of the requests in the measurement window, in nanoseconds.
     *
     * @param fromIntended from the time when a request should have been sent
     * @param fromSubmission from the time when it was sent
     */
    public record Latencies(Histogram fromIntended, Histogram fromSubmission) {
        public Latencies() {
            this(new Histogram(SIGNIFICANT_DIGITS), new Histogram(SIGNIFICANT_DIGITS));
        }

        public void add(Latencies other) {
            fromIntended.add(other.fromIntended);
            fromSubmission.add(other.fromSubmission);
        }

        /** Number of requests in the measurement window. */
        public long count() {
            return fromIntended.getTotalCount();
        }
    }

    /**
     * Sends requests until the window ends, then waits for those in flight.
     *
     * @throws IllegalStateException if requests fail although there is a leader, or take too long
     */
    public final Latencies run(Window time) {
        return run(time, () -> false);
    }

    /**
     * Like {@link #run(Window)}, but ends the window as soon as {@code isDone} returns true. It is asked before each
     * further request.
     */
    public final Latencies run(Window time, BooleanSupplier isDone) {
        window = time;
        latencies = new Latencies();
        sendAll(isDone);
        return latencies;
    }

    abstract void sendAll(BooleanSupplier isDone);

    /** Whether the measurement window has ended at {@code nanos}. If {@code isDone}, first ends it at that time. */
    final boolean isOver(long nanos, BooleanSupplier isDone) {
        if (nanos < window.end() && isDone.getAsBoolean()) {
            window = new Window(window.start(), window.begin(), nanos);
        }
        return nanos >= window.end();
    }

    /** The end of the latest measurement window, a time of {@link System#nanoTime}. */
    public final long end() {
        return window.end();
    }

    /** Number of requests in all runs so far, within the measurement windows or not. A repeated request counts once. */
    public final long completed() {
        return sent - repeated;
    }

    final void send(Request request, long intended, long now) {
        request.begin(intended, now, leader);
        leader.client().send(sent++, request);
    }

    /** Sends a failed request to the next leader. */
    final void sendAgain(Request request) {
        leader = leadership.after(request.leader(), request.failure());
        repeated++;
        send(request, request.intendedNanos(), System.nanoTime());
    }

    /** Records a completed request if {@code time}, its intended start or its end, is in the measurement window. */
    final void recordLatency(Request request, long time) {
        if (window.contains(time)) {
            latencies.fromIntended.recordValue(request.latency());
            latencies.fromSubmission.recordValue(request.latencyFromSubmission());
        }
    }

    /** Sends {@code count} requests, numbered from 0, with up to {@code concurrent} in flight, and waits for them. */
    public static void sendEach(Client client, long count, int concurrent) {
        CompletionQueue completed = new CompletionQueue(concurrent);
        for (long number = 0; number < count + concurrent; number++) {
            Throwable failure = number < concurrent ? null : await(completed).failure();
            if (failure != null) {
                throw new IllegalStateException("a request failed, so there is no valid result", failure);
            }
            if (number < count) {
                client.send(number, new Request(completed));
            } else if (number < concurrent) {
                // A dummy completion, because the loop awaits one for each concurrent slot, even an unused one.
                new Request(completed).done(null);
            }
        }
    }

    /** Waits until any request in flight completes. */
    static Request await(CompletionQueue completed) {
        Request request = completed.poll();
        if (request == null) {
            request = completed.await(System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        }
        if (request == null) {
            throw new IllegalStateException("no request has completed for " + TIMEOUT_SECONDS + " s");
        }
        return request;
    }

    /**
     * Keeps a fixed number of requests in flight: sends the next one as soon as one completes. A request counts if it
     * completes within the window.
     */
    public static final class ClosedLoop extends LoadGenerator {
        private final CompletionQueue completed;
        private final int concurrent;

        public ClosedLoop(Leadership leadership, int concurrent) {
            super(leadership);
            this.concurrent = concurrent;
            this.completed = new CompletionQueue(concurrent);
        }

        @Override
        void sendAll(BooleanSupplier isDone) {
            fill();
            int inFlight = concurrent;
            while (inFlight > 0) {
                Request request = await(completed);
                if (isOver(request.endedNanos(), isDone)) {
                    inFlight--;
                } else {
                    next(request);
                }
            }
        }

        /**
         * Starts all concurrent requests. A caller that decides itself when the loop ends calls this, then
         * {@link #completeOne} repeatedly, and finally {@link #drain}.
         */
        public void fill() {
            for (int i = 0; i < concurrent; i++) {
                sendNow(new Request(completed));
            }
        }

        /** Waits until a request has succeeded, and starts the next. */
        public void completeOne() {
            boolean hasSucceeded;
            do {
                hasSucceeded = next(await(completed));
            } while (!hasSucceeded);
        }

        /** Waits for the requests in flight. */
        public void drain() {
            for (int i = 0; i < concurrent; i++) {
                await(completed);
            }
        }

        /** Sends the next request, or the same one if it has failed. Returns whether it has succeeded. */
        private boolean next(Request request) {
            if (request.failure() != null) {
                sendAgain(request);
                return false;
            }
            recordLatency(request, request.endedNanos());
            sendNow(request);
            return true;
        }

        private void sendNow(Request request) {
            long now = System.nanoTime();
            send(request, now, now);
        }
    }

    /**
     * Sends requests at a fixed rate, even if earlier ones are slow. Latency counts from the time when a request should
     * have been sent, so it includes the delay that a stall causes to later requests (no coordinated omission). A
     * request counts if it should have been sent within the window.
     */
    public static final class FixedRate extends LoadGenerator {
        /**
         * Limit of requests in flight. Above it, the generator waits until one completes; the next request then has a
         * late start, which its latency includes.
         */
        private static final int MAX_IN_FLIGHT = 1 << 16;

        private static final double NANOS_PER_SECOND = 1e9;

        private final long rate;
        private final CompletionQueue completed = new CompletionQueue(MAX_IN_FLIGHT);
        private final ArrayDeque<Request> free = new ArrayDeque<>();
        private int created;

        /** Sends {@code rate} requests a second. */
        public FixedRate(Leadership leadership, long rate) {
            super(leadership);
            this.rate = rate;
        }

        @Override
        void sendAll(BooleanSupplier isDone) {
            long due = window.start();
            for (long number = 1; !isOver(due, isDone); number++) {
                awaitTime(due);
                send(freeRequest(), due, System.nanoTime());
                due = window.start() + (long) (number * NANOS_PER_SECOND / rate);
            }
            while (free.size() < created) {
                finish(await(completed));
            }
        }

        private void awaitTime(long due) {
            long left = due - System.nanoTime();
            while (left > 0) {
                releaseCompleted();
                LockSupport.parkNanos(left);
                left = due - System.nanoTime();
            }
        }

        private Request freeRequest() {
            if (free.isEmpty()) {
                releaseCompleted();
            }
            if (free.isEmpty() && created < MAX_IN_FLIGHT) {
                created++;
                return new Request(completed);
            }
            while (free.isEmpty()) {
                finish(await(completed));
            }
            return free.removeLast();
        }

        private void releaseCompleted() {
            for (Request request = completed.poll(); request != null; request = completed.poll()) {
                finish(request);
            }
        }

        private void finish(Request request) {
            if (request.failure() != null) {
                sendAgain(request);
            } else {
                recordLatency(request, request.intendedNanos());
                free.addLast(request);
            }
        }
    }
}
