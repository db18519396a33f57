package io.raftkit.testkit.simulation.run;

import io.raftkit.testkit.simulation.environment.Draw;
import java.util.random.RandomGenerator;

/**
 * How the clients of a run use sessions.
 *
 * @param share the share of clients that have a session
 * @param silenceNanos mean time until such a client pauses, perhaps until its session expires; 0 for never
 * @param upgradeNanos mean time until a node is upgraded to the newest feature level (the version of RaftKit's own
 *     rules); 0 if all nodes support it from the start
 */
public record SessionPlan(double share, long silenceNanos, long upgradeNanos) {
    private static final long SECOND = 1_000_000_000;

    /** No client has a session. */
    public static final SessionPlan NONE = new SessionPlan(0, 0, 0);

    /** Returns a copy with another share of clients that have a session. */
    SessionPlan of(double otherShare) {
        return new SessionPlan(otherShare, silenceNanos, upgradeNanos);
    }

    /** Draws a plan. */
    static SessionPlan draw(RandomGenerator random, long timeout) {
        return new SessionPlan(
                Draw.one(random, 0.0, 0.5, 0.5, 0.8),
                8 * SECOND,
                Draw.one(random, 0L, 0L, 0L, 0L, 2 * timeout, 8 * timeout));
    }
}
