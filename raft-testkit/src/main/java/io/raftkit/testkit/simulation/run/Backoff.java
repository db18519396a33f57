package io.raftkit.testkit.simulation.run;

import io.raftkit.testkit.simulation.observation.ClientRequest;

/** The additional wait of a client, which doubles with each refused request; any other outcome resets it to 0. */
public final class Backoff {
    private final long timeout;
    private long nanos;

    /** Creates a backoff that grows from a quarter of the election timeout {@code timeout} to twice that timeout. */
    public Backoff(long timeout) {
        this.timeout = timeout;
    }

    /** Increases the wait if the request was refused ({@code DEFINITELY_NOT}); otherwise resets it to 0. */
    public void answered(ClientRequest request) {
        boolean isRefused = request.outcome() == ClientRequest.Outcome.DEFINITELY_NOT;
        nanos = isRefused ? Math.min(Math.max(2 * nanos, timeout / 4), 2 * timeout) : 0;
    }

    /** The time to wait before the next request. */
    public long nanos() {
        return nanos;
    }
}
