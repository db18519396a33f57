package io.raftkit.host.watch;

import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.phrases.Log;

/**
 * Lengthens the heartbeat intervals and election timeouts of a host's groups while messages are delayed by overload.
 *
 * <p>Groups that are not idle send heartbeats at a fixed rate. If that is more than the hosts can handle, answers come
 * too late: no group becomes idle, leaders step down, elections interrupt each other, and the load never falls. So the
 * timers grow with the delay of the heartbeats between hosts, which wait in the same queues, until the hosts keep up.
 * Timers affect only liveness.
 *
 * <p>Updated on the raft loop; the factors are read on any thread.
 */
final class TimeoutScaler {
    private static final Log LOG = Log.of(TimeoutScaler.class);

    static final int MAX_FACTOR = 64;

    /** The election timeout is scaled to cover this many round trips, as far as the caps on the factor allow. */
    private static final int ROUND_TRIPS_PER_TIMEOUT = 4;

    /**
     * A host with at most this many groups is not the cause of an overload. It does not slow its heartbeats, so that
     * failures are still detected promptly.
     */
    private static final int FEW_GROUPS = 20;

    /**
     * On a host with more than {@link #FEW_GROUPS} groups, the heartbeat factor is capped at 1 plus the number of
     * groups divided by this value.
     */
    private static final int GROUPS_PER_STEP = 2;

    /**
     * The maximum multiple by which the heartbeat factor grows in one {@link #update}, so that a single pause of the
     * process has little effect.
     */
    private static final int MAX_GROWTH = 4;

    /**
     * The heartbeat factor falls by a quarter (at least 1) per scaled heartbeat interval. A faster decay could let
     * timeouts expire before heartbeats that were scheduled with the old factor.
     */
    private static final int DECAY_DIVISOR = 4;

    /** An overload warning is logged once the heartbeat factor reaches this value. */
    private static final int LOGGED_FACTOR = 5;

    private final NodeId self;
    private final long interval;
    private final long normalDelay;
    private volatile int heartbeatFactor = 1;
    private volatile int timeoutFactor = 1;
    private long changedAt;
    private boolean isLogged;

    TimeoutScaler(NodeId self, RaftConfig config) {
        this.self = self;
        this.interval = config.heartbeatInterval().toNanos();
        this.normalDelay = Math.max(1, config.electionTimeout().toNanos() / ROUND_TRIPS_PER_TIMEOUT);
    }

    int heartbeatFactor() {
        return heartbeatFactor;
    }

    int timeoutFactor() {
        return timeoutFactor;
    }

    /**
     * Adapts the factors that lengthen heartbeat intervals and election timeouts. Called once per host heartbeat.
     *
     * @param delay the longest round trip to another host or, if that is longer, the time by which this round of
     *     heartbeats started late; in nanoseconds
     * @param ofOthers the largest heartbeat factor of the other hosts
     */
    void update(long now, long delay, int ofOthers, int groups) {
        int steps = groups <= FEW_GROUPS ? 0 : groups / GROUPS_PER_STEP;
        int wanted = (int) Math.min(MAX_FACTOR, 1 + Math.min(delay / normalDelay, steps));
        int factor = heartbeatFactor;
        if (wanted >= factor) {
            factor = Math.min(wanted, MAX_GROWTH * factor);
            changedAt = now;
        } else if (now - changedAt >= factor * interval) {
            factor = Math.max(wanted, factor - Math.max(1, factor / DECAY_DIVISOR));
            changedAt = now;
        }
        timeoutFactor = Math.max(factor, Math.min(ofOthers, MAX_FACTOR));
        heartbeatFactor = factor;
        if (factor >= LOGGED_FACTOR && !isLogged) {
            isLogged = true;
            LOG.warn(
                    "host {} or another one is overloaded: messages wait {} ms. Its {} groups send heartbeats and hold"
                            + " elections more slowly until that ends",
                    self,
                    delay / 1_000_000,
                    groups);
        } else if (factor == 1 && isLogged) {
            isLogged = false;
            LOG.info("the groups of host {} have their configured timeouts again", self);
        }
    }
}
