package io.raftkit.runtime.limits;

import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.spi.EventLoop;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The budgets and permits of a host. Each kind of queue has a budget of its own, to avoid deadlock: pending requests
 * must not use up the space for the messages that would complete them. Thread-safe.
 */
public final class SharedLimits {
    final SharedBudget requests;
    final SharedBudget inboxes;
    final SharedBudget logTails;
    final SharedBudget events;
    final SharedPipeline pipeline = new SharedPipeline();

    // Taking and fetching snapshots have separate permits, because a follower may wait for a snapshot that the leader
    // has yet to take.
    final Permits taking;
    final Permits fetching;

    final SharedRate snapshotRate;
    final SharedRate verifyingRate;

    /** When the hashes of all groups so far are paid for by rest. */
    final AtomicLong hashingRestsUntil = new AtomicLong(Long.MIN_VALUE);

    // The shared log at its last measurement.
    volatile OptionalLong usableBytes = OptionalLong.empty();
    volatile long entryBytes;

    private final long maxInFlightBytes;
    private final Map<NodeId, SharedBudget> inFlight = new ConcurrentHashMap<>();

    /** Creates the limits of a host. Timers run on {@code clock}, whose tasks must not block. */
    public SharedLimits(HostLimits limits, EventLoop clock) {
        this.requests = new SharedBudget(limits.memoryBytes() / 2);
        this.inboxes = new SharedBudget(limits.memoryBytes() / 8);
        this.logTails = new SharedBudget(limits.memoryBytes() / 4);
        this.events = new SharedBudget(limits.memoryBytes() / 8);
        this.taking = new Permits(limits.maxSnapshots(), clock);
        this.fetching = new Permits(limits.maxSnapshots(), clock);
        this.snapshotRate = new SharedRate(limits.snapshotBytesPerSecond(), clock);
        this.verifyingRate = new SharedRate(NodeLimits.VERIFIED_BYTES_PER_SECOND, clock);
        this.maxInFlightBytes = limits.maxInFlightBytes();
    }

    /** Creates the limits of one node. */
    public NodeLimits open() {
        return new NodeLimits(this);
    }

    /** Records the free space of the shared log's disk, and the size of all groups' entries. */
    public void logMeasured(long usable, long entries) {
        usableBytes = OptionalLong.of(usable);
        entryBytes = entries;
    }

    SharedBudget inFlightTo(NodeId peer) {
        return inFlight.computeIfAbsent(peer, _ -> new SharedBudget(maxInFlightBytes));
    }

    /** The bytes in flight to all peers. */
    public long inFlightBytes() {
        return inFlight.values().stream().mapToLong(SharedBudget::used).sum();
    }
}
