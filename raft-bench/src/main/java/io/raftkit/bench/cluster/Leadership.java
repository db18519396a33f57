package io.raftkit.bench.cluster;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The leader, to which all load generators of a measurement send. When requests fail, it finds the next one. */
public final class Leadership {
    /** The run fails after this many leader changes, because the requests then probably fail for another reason. */
    private static final int MAX_CHANGES = 20;

    private final Callable<Client> election;
    private volatile Leader current;

    /**
     * A leader.
     *
     * @param number how many leader changes came before this leader
     */
    record Leader(Client client, int number) {}

    /**
     * Starts with a leader.
     *
     * @param election waits for a leader that commits commands, which may be the same as before
     */
    public Leadership(Client first, Callable<Client> election) {
        this.election = election;
        this.current = new Leader(first, 0);
    }

    Leader current() {
        return current;
    }

    /** Number of leader changes so far. */
    public int changes() {
        return current.number;
    }

    /**
     * Returns the leader for repeating a request that the leader {@code failed} did not complete. If that is still the
     * current one, runs {@link #election}, which may return the same node.
     *
     * @throws IllegalStateException if the cluster has none, or has already changed it {@link #MAX_CHANGES} times
     */
    synchronized Leader after(@Nullable Leader failed, @Nullable Throwable failure) {
        if (current.equals(failed)) {
            if (changes() == MAX_CHANGES) {
                throw new IllegalStateException(
                        "requests fail with every leader, so there is no valid result", failure);
            }
            try {
                current = new Leader(election.call(), changes() + 1);
            } catch (Exception e) {
                IllegalStateException noLeader =
                        new IllegalStateException("no leader after a request failed, so there is no valid result", e);
                if (failure != null) {
                    noLeader.addSuppressed(failure);
                }
                throw noLeader;
            }
        }
        return current;
    }
}
