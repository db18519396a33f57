package io.raftkit.bench.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Times and outcome of one request in flight. A client thread reuses its requests, so that the load generator allocates
 * nothing while it runs.
 */
final class Request implements Completion {
    private final CompletionQueue completed;
    private long intended;
    private long submitted;
    private long ended;
    private Leadership.@Nullable Leader leader;
    private @Nullable Throwable failure;

    Request(CompletionQueue completed) {
        this.completed = completed;
    }

    /**
     * Starts the request.
     *
     * @param intendedNanos when the load generator should have sent it, a time of {@link System#nanoTime}
     * @param now when it is sent
     * @param to the leader that gets it
     */
    void begin(long intendedNanos, long now, Leadership.Leader to) {
        leader = to;
        intended = intendedNanos;
        submitted = now;
    }

    long intendedNanos() {
        return intended;
    }

    long endedNanos() {
        return ended;
    }

    /** Nanoseconds from the intended start to the completion. */
    long latency() {
        return ended - intended;
    }

    /** Nanoseconds from the actual start to the completion. */
    long latencyFromSubmission() {
        return ended - submitted;
    }

    /** The leader to which this request was last sent. */
    Leadership.@Nullable Leader leader() {
        return leader;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    @Override
    public void done(@Nullable Throwable thrown) {
        ended = System.nanoTime();
        failure = thrown;
        completed.put(this);
    }
}
