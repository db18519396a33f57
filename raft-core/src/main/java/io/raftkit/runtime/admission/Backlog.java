package io.raftkit.runtime.admission;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits a queue of work for the state machine by the estimated time to process it, which a limit in bytes cannot do.
 *
 * <p>The time per request (the pace) is measured while the queue stays non-empty from one batch (a turn) to the next.
 * Initially the queue may hold work for much of {@code requestTimeout}, so that bursts are accepted. After a refusal
 * the limit falls to a tenth of that timeout, so that latency recovers quickly.
 *
 * <p>Used on the apply loop, unless a method says otherwise.
 */
public final class Backlog {
    private static final long UNLIMITED = Long.MAX_VALUE;

    /**
     * A batch that is served in less time starts no measurement, because the state machine is then not the bottleneck.
     */
    private static final long MIN_TURN_NANOS = 1_000_000;

    private static final int MIN_TURNS = 3;

    /** The minimum capacity, in requests, so that the queue does not run empty between two batches. */
    private static final int MIN_WAITING = 4;

    private final long timeoutNanos;
    private final long burstNanos;
    private final long firstSampleNanos;

    /** How many more requests may enter until the next batch has been served. */
    private final AtomicLong room = new AtomicLong(UNLIMITED);

    /** The running measurement; null while there is no backlog. */
    private @Nullable Sample sample;

    /** The time for one request; 0 if it is not known. */
    private long paceNanos;

    private volatile long begunAt;
    private volatile long refusingUntil;

    /** A measurement over consecutive batches (turns). The slowest one is dropped as an outlier, such as a GC pause. */
    private static final class Sample {
        long endedAt;
        int turns;
        long nanos;
        long count;
        long longestNanos;
        long longestCount;

        Sample(long now) {
            endedAt = now;
        }

        void add(int served, long now) {
            long took = now - endedAt;
            endedAt = now;
            turns++;
            nanos += Math.min(took, longestNanos);
            count += took > longestNanos ? longestCount : served;
            if (took > longestNanos) {
                longestNanos = took;
                longestCount = served;
            }
        }
    }

    private Backlog(long timeoutNanos, AdmissionTime burst, AdmissionTime firstSample, long now) {
        this.timeoutNanos = timeoutNanos;
        this.burstNanos = burst.of(timeoutNanos);
        this.firstSampleNanos = firstSample.of(timeoutNanos);
        this.refusingUntil = now;
    }

    public static Backlog ofQueries(long timeoutNanos, long now) {
        return new Backlog(timeoutNanos, AdmissionTime.QUERY_BURST, AdmissionTime.QUERY_SAMPLE, now);
    }

    static Backlog ofCommands(long timeoutNanos, long now) {
        return new Backlog(timeoutNanos, AdmissionTime.COMMAND_BURST, AdmissionTime.COMMAND_SAMPLE, now);
    }

    /** Counts one more request against the limit, and returns whether it may enter the queue. From any thread. */
    public boolean tryAdmit() {
        return room.get() == UNLIMITED || room.getAndUpdate(left -> left == UNLIMITED ? left : left - 1) > 0;
    }

    /** When the current backlog started. From any thread. */
    long begunAt() {
        return begunAt;
    }

    /** Records that a request was refused. From any thread. */
    public void refused(long now) {
        refusingUntil = now + AdmissionTime.REFUSING.of(timeoutNanos);
    }

    /** Whether a request was refused recently, so that the lower limit applies. From any thread. */
    boolean isRefusing(long now) {
        return now - refusingUntil < 0;
    }

    /**
     * Records that a batch of {@code count} requests was served from {@code begun} to {@code now}, with {@code waiting}
     * requests left in the queue, and updates the limit.
     */
    public void served(int count, long waiting, long begun, long now) {
        if (waiting <= 0 || (sample == null && now - begun < MIN_TURN_NANOS)) {
            ended();
            return;
        }
        if (sample == null) {
            sample = new Sample(begun);
            begunAt = begun;
        }
        Sample turns = sample;
        turns.add(count, now);
        long sampleNanos = paceNanos == 0 ? firstSampleNanos : AdmissionTime.TICK.of(timeoutNanos);
        boolean isComplete = turns.turns >= MIN_TURNS && turns.nanos >= sampleNanos;
        sample = isComplete ? new Sample(now) : turns;
        if (isComplete) {
            paceNanos = turns.nanos / Math.max(1, turns.count);
        }
        long allowed = isRefusing(now) ? AdmissionTime.SHORT_BACKLOG.of(timeoutNanos) : burstNanos;
        room.set(paceNanos == 0 ? UNLIMITED : Math.max(0, fitting(allowed) - waiting));
    }

    /**
     * Records that the queue is empty. The next requests may be of another kind, so the time per request is forgotten.
     */
    public void ended() {
        if (sample != null) {
            sample = null;
            paceNanos = 0;
            room.set(UNLIMITED);
        }
    }

    /**
     * The number of waiting requests that can be served within {@link #burstNanos}; unlimited until the time per
     * request is known.
     */
    public long longestBurst() {
        return paceNanos == 0 ? UNLIMITED : fitting(burstNanos);
    }

    private long fitting(long nanos) {
        return Math.max(MIN_WAITING, nanos / paceNanos);
    }
}
