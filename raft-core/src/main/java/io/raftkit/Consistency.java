package io.raftkit;

import io.raftkit.phrases.Durations;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;

/** The freshness that a query requires of the state. Every node, including a learner, supports every consistency. */
public final class Consistency {
    /**
     * Linearizable: the state contains every write acknowledged before the query. The leader confirms its leadership by
     * a round of messages, without a write to disk (ReadIndex, diss. 6.4).
     */
    public static final Consistency LINEARIZABLE = new Consistency("linearizable", Kind.READ_INDEX, 0);

    /**
     * Linearizable as long as clocks drift by no more than {@code maxClockDrift}. If the configuration has a lease
     * (diss. 6.4.1), the leader answers without a round of messages; otherwise this is the same as {@link
     * #LINEARIZABLE}.
     */
    public static final Consistency LEASE = new Consistency("lease", Kind.LEASE_READ, 0);

    /** Reads the current state of this node without contacting other nodes. The state may be arbitrarily stale. */
    public static final Consistency LOCAL = new Consistency("local", Kind.MIN_INDEX, 0);

    private static final String AT_LEAST = "at least ";
    private static final String AT_MOST = "at most ";
    private static final String STALE = " stale";

    /** How a node serves the query. */
    enum Kind {
        READ_INDEX,
        LEASE_READ,
        MIN_INDEX,
        MAX_STALENESS
    }

    private final String name;
    private final Kind kind;
    private final long bound;
    private final boolean mayUseCaller;

    private Consistency(String name, Kind kind, long bound) {
        this(name, kind, bound, false);
    }

    private Consistency(String name, Kind kind, long bound, boolean mayUseCaller) {
        this.name = name;
        this.kind = kind;
        this.bound = bound;
        this.mayUseCaller = mayUseCaller;
    }

    /**
     * Bounded staleness: the state contains every write acknowledged more than {@code most} before the query. If this
     * node has answered a linearizable read that started within that time, it sends no message; otherwise the query is
     * linearizable itself. This relies only on the rate of this node's own clock.
     *
     * @throws IllegalArgumentException if {@code most} is negative, or longer than a year
     */
    public static Consistency boundedStaleness(Duration most) {
        if (most.isNegative() || most.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException("the staleness must be 0 to 365 days, not " + Durations.text(most));
        }
        return new Consistency(AT_MOST + most + STALE, Kind.MAX_STALENESS, most.toNanos());
    }

    /**
     * Reads from a state that has applied the entry at {@code index}, without contacting other nodes. With the index
     * from {@link RaftNode#apply}, a client reads its own writes at any node. If the node has not applied that entry
     * yet, the query waits; after {@code requestTimeout}, it fails with {@code ReadTimeoutException}.
     *
     * @throws IllegalArgumentException if {@code index} is negative
     */
    public static Consistency atLeast(long index) {
        if (index < 0) {
            throw new IllegalArgumentException("the index must not be negative, but is " + index);
        }
        return new Consistency(AT_LEAST + index, Kind.MIN_INDEX, index);
    }

    /**
     * Reads the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if there is no such consistency
     */
    public static Consistency parse(String name) {
        for (Consistency constant : List.of(LINEARIZABLE, LEASE, LOCAL)) {
            if (constant.name.equals(name)) {
                return constant;
            }
        }
        try {
            if (name.startsWith(AT_LEAST)) {
                return atLeast(Long.parseLong(name.substring(AT_LEAST.length())));
            } else if (name.startsWith(AT_MOST) && name.endsWith(STALE)) {
                return boundedStaleness(
                        Duration.parse(name.substring(AT_MOST.length(), name.length() - STALE.length())));
            }
        } catch (DateTimeParseException | NumberFormatException e) {
            throw new IllegalArgumentException("not a consistency: " + name, e);
        }
        throw new IllegalArgumentException("not a consistency: " + name);
    }

    /**
     * The same freshness, but a node may run the query on the calling thread, and return a completed future. That saves
     * two context switches. Use it only for queries that take microseconds: a slow query blocks its caller, and {@code
     * requestTimeout} cannot end it.
     *
     * <p>The node does so if the query needs no message and the state machine is idle, so calls of the state machine
     * still never overlap. Otherwise the query runs as usual. It always does with {@link #LINEARIZABLE}, a state on
     * disk, a host of groups, event loops of your own, or a {@code RaftClient}. So does a query that {@code
     * captureQuery} answers, after a first capture that is discarded.
     *
     * @return an object that {@linkplain #equals equals} this one, because it requires the same freshness
     */
    public Consistency onCallingThread() {
        return mayUseCaller ? this : new Consistency(name, kind, bound, true);
    }

    boolean mayUseCaller() {
        return mayUseCaller;
    }

    Kind kind() {
        return kind;
    }

    /** A log index for {@link Kind#MIN_INDEX}, nanoseconds for {@link Kind#MAX_STALENESS}, otherwise 0. */
    long bound() {
        return bound;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Consistency consistency && name.equals(consistency.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    /** For instance {@code linearizable}, or {@code at least 12}. */
    @Override
    public String toString() {
        return name;
    }
}
