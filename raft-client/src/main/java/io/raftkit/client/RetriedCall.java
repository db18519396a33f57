package io.raftkit.client;

import io.raftkit.error.NotLeaderException;
import io.raftkit.error.RaftException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** A call that is sent again, perhaps to another server, until it succeeds or times out. One object per attempt. */
abstract class RetriedCall extends Call {
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(10);
    private static final Duration LONGEST_DELAY = Duration.ofMillis(500);

    final Calls calls;
    final Servers servers;
    final int attempt;
    ServerConnection server;

    RetriedCall(Calls calls, Frame request, long deadline, int attempt) {
        super(request, deadline);
        this.calls = calls;
        this.servers = calls.servers();
        this.attempt = attempt;
        this.server = servers.preferred();
    }

    /** A random delay between half and all of {@code nanos}, so that clients do not retry at the same time. */
    static Duration withJitter(long nanos) {
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1));
    }

    /** The next attempt. */
    abstract RetriedCall again();

    abstract void succeed(Frame reply);

    /** There will be no further attempt. */
    abstract void fail(RaftException failure);

    /** Sends this attempt to any server, or to the leader if the client knows it. */
    final void send() {
        RaftException refusal = calls.admit(this);
        if (refusal == null) {
            server = servers.preferred();
            server.add(this);
        } else {
            fail(refusal);
        }
    }

    /** Sends this attempt after a delay. If the client is closed first, the call fails. */
    private void sendAfter(Duration delay) {
        Runnable stop = () -> fail(Servers.stopped());
        servers.onClose(stop);
        servers.schedule(delay, () -> {
            servers.forget(stop);
            send();
        });
    }

    @Override
    final void answered(Frame reply) {
        servers.release(this);
        succeed(reply);
    }

    @Override
    void failed(RaftException failure) {
        servers.release(this);
        servers.failed(server, failure);
        Duration delay = delay();
        if (!mayRepeat(failure) || servers.nanoTime() + delay.toNanos() - deadline >= 0) {
            fail(failure);
        } else {
            again().sendAfter(delay);
        }
    }

    private boolean mayRepeat(RaftException failure) {
        boolean hadNoEffect = !isSent || failure instanceof NotLeaderException;
        return failure.retry() != RaftException.Retry.NEVER
                && (hadNoEffect || !request.kind().hasEffect());
    }

    /** Doubles with each attempt. */
    private Duration delay() {
        long longest = Math.min(LONGEST_DELAY.toNanos(), SHORTEST_DELAY.toNanos() << Math.min(attempt, 10));
        return withJitter(longest);
    }
}
