package io.raftkit.testkit.simulation.observation;

import io.raftkit.Consistency;
import java.time.Duration;

/**
 * A client's requirements for the state that answers its query.
 *
 * @param consistency the consistency that is passed to the node
 * @param index the state must have applied the log up to this index
 * @param staleNanos the state must contain all writes acknowledged longer ago than this, by the clock of the node
 */
public record ReadLevel(Consistency consistency, long index, long staleNanos) {
    private static final long ANY_AGE = Long.MAX_VALUE;

    /** A linearizable read. */
    public static final ReadLevel LINEARIZABLE = new ReadLevel(Consistency.LINEARIZABLE, 0, 0);

    /** A linearizable read that may use the leader's lease. */
    public static final ReadLevel LEASE = new ReadLevel(Consistency.LEASE, 0, 0);

    /** A read from the present state of the node. */
    public static final ReadLevel LOCAL = new ReadLevel(Consistency.LOCAL, 0, ANY_AGE);

    /** A read from a state that has applied {@code index}. */
    public static ReadLevel atLeast(long index) {
        return new ReadLevel(Consistency.atLeast(index), index, ANY_AGE);
    }

    /** A read from a state that may lack the writes acknowledged within {@code most}. */
    public static ReadLevel boundedStaleness(Duration most) {
        return new ReadLevel(Consistency.boundedStaleness(most), 0, most.toNanos());
    }

    /** Wraps {@code consistency}. Unless that is {@code LINEARIZABLE} or {@code LEASE}, any state is accepted. */
    public static ReadLevel of(Consistency consistency) {
        boolean isLinearizable = consistency.equals(Consistency.LINEARIZABLE) || consistency.equals(Consistency.LEASE);
        return new ReadLevel(consistency, 0, isLinearizable ? 0 : ANY_AGE);
    }

    /** The same requirements, but the node may answer on the calling thread. */
    public ReadLevel onCallingThread() {
        return new ReadLevel(consistency.onCallingThread(), index, staleNanos);
    }

    /** Whether the state must contain all writes acknowledged before the query. */
    public boolean isLinearizable() {
        return staleNanos == 0;
    }
}
