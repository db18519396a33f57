package io.raftkit.bench.compare;

import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * One client thread: sends requests to the leader and records the latency of those in the measurement window. If the
 * leader changes, the requests that failed are sent to the next one; their latency includes the wait.
 */
abstract sealed class LoadGenerator implements Callable<LoadGenerator.Latencies> {
    private static final long TIMEOUT_SECONDS = 30;
    private static final int SIGNIFICANT_DIGITS = 3;

    final Window window;
    private final Leadership leadership;
    private final Workload workload;
    private final Latencies latencies = new Latencies();
    private Leadership.Leader leader;
    private long sent;

    private LoadGenerator(Leadership leadership, Workload workload, Window window) {
        this.leadership = leadership;
        this.leader = leadership.current();
        this.workload = workload;
        this.window = window;
    }

    /**
     * When requests are sent and which of them count. All are times of {@link System#nanoTime}.
     *
     * @param start of the load, and of the warm-up
     * @param begin of the measurement
     * @param end of measurement and load
     */
    record Window(long start, long begin, long end) {
        /** Starts now, with the warm-up and duration of a scenario. */
        static Window startingNow(Scenario scenario) {
            return startingNow(scenario.warmUpMillis(), scenario.windowMillis());
        }

        static Window startingNow(long warmUpMillis, long windowMillis) {
            long start = System.nanoTime();
            long begin = start + TimeUnit.MILLISECONDS.toNanos(warmUpMillis);
            return new Window(start, begin, begin + TimeUnit.MILLISECONDS.toNanos(windowMillis));
        }

        private boolean contains(long nanos) {
            return nanos >= begin && nanos < end;
        }
    }

    /**
     * Latencies of the requests in the window, in nanoseconds.
     *
     * @param fromIntended from the time when a request should have been sent
     * @param fromSubmission from the time when it was sent
     */
    record Latencies(Histogram fromIntended, Histogram fromSubmission) {
        Latencies() {
            this(new Histogram(SIGNIFICANT_DIGITS), new Histogram(SIGNIFICANT_DIGITS));
        }

        void add(Latencies other) {
            fromIntended.add(other.fromIntended);
            fromSubmission.add(other.fromSubmission);
        }

        /** Number of requests in the window. */
        long count() {
            return fromIntended.getTotalCount();
        }
    }

    /**
     * Sends requests until the window ends, then waits for those in flight.
     *
     * @throws IllegalStateException if requests fail although there is a leader, or take too long
     */
    @Override
    public final Latencies call() {
        run();
        return latencies;
    }

    abstract void run();

    final void send(Request request, long intended, long now) {
        request.begin(intended, now, leader);
        workload.send(sent++, leader.member(), request);
    }

    /** Sends a failed request to the next leader. */
    final void sendAgain(Request request) {
        leader = leadership.after(request.leader(), request.failure());
        send(request, request.intendedNanos(), System.nanoTime());
    }

    /** Records a completed request if {@code time}, its start or its end, is in the window. */
    final void recordLatency(Request request, long time) {
        if (window.contains(time)) {
            latencies.fromIntended.recordValue(request.latency());
            latencies.fromSubmission.recordValue(request.latencyFromSubmission());
        }
    }

    static void requireSuccess(Request request) {
        Throwable failure = request.failure();
        if (failure != null) {
            throw new IllegalStateException("a request failed, so there is no valid result", failure);
        }
    }

    /** Waits until any request in flight completes. */
    static Request await(CompletionQueue completed) {
        Request request = completed.await(System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        if (request == null) {
            throw new IllegalStateException("no request has completed for " + TIMEOUT_SECONDS + " s");
        }
        return request;
    }

    /**
     * Keeps a fixed number of requests in flight: sends the next one as soon as one completes. A request counts if it
     * completes within the window.
     */
    static final class ClosedLoop extends LoadGenerator {
        private final CompletionQueue completed;
        private final int concurrent;

        ClosedLoop(Leadership leadership, Workload workload, Window window, int concurrent) {
            super(leadership, workload, window);
            this.concurrent = concurrent;
            this.completed = new CompletionQueue(concurrent);
        }

        @Override
        void run() {
            for (int i = 0; i < concurrent; i++) {
                sendNow(new Request(completed));
            }
            int inFlight = concurrent;
            while (inFlight > 0) {
                Request request = await(completed);
                if (request.endedNanos() >= window.end()) {
                    inFlight--;
                } else if (request.failure() != null) {
                    sendAgain(request);
                } else {
                    recordLatency(request, request.endedNanos());
                    sendNow(request);
                }
            }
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
    static final class FixedRate extends LoadGenerator {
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
        FixedRate(Leadership leadership, Workload workload, Window window, long rate) {
            super(leadership, workload, window);
            this.rate = rate;
        }

        @Override
        void run() {
            long due = window.start();
            for (long number = 1; due < window.end(); number++) {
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
