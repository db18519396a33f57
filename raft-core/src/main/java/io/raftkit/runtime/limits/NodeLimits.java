package io.raftkit.runtime.limits;

import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One node's share of its host's limits, which apply in addition to its {@code RaftConfig}. Thread-safe. */
public final class NodeLimits {
    /** No host limits, for a node that does not run on a host. */
    public static final NodeLimits NONE = new NodeLimits(null);

    static final long VERIFIED_BYTES_PER_SECOND = 8 << 20;

    /** The fewest bytes charged for one step of verifying a stored file, to cover the cost of accessing the file. */
    private static final long LEAST_VERIFIED_BYTES = 32 << 10;

    /** Limits the entries that routine hashes of small states add to a host's log. */
    private static final long NANOS_BETWEEN_HASHES = 100_000_000;

    private final @Nullable SharedLimits host;
    private final Permit taking;
    private final Permit fetching;

    // Guarded by this object.
    private final List<Budget> budgets = new ArrayList<>();
    private boolean isClosed;

    NodeLimits(@Nullable SharedLimits host) {
        this.host = host;
        this.taking = host == null ? Permit.ALWAYS : host.taking.open();
        this.fetching = host == null ? Permit.ALWAYS : host.fetching.open();
    }

    /** Whether the node is one of many on a host, so that it should keep less history. */
    public boolean isShared() {
        return host != null;
    }

    /** A new budget for requests of clients that have no answer yet. */
    public Budget forRequests() {
        return open(shared -> shared.requests);
    }

    /** A new budget for inputs that the core has not processed. */
    public Budget forInbox() {
        return open(shared -> shared.inboxes);
    }

    /** A new budget for recent entries on the heap. */
    public Budget forLogTail() {
        return open(shared -> shared.logTails);
    }

    /** A new budget for published events. */
    public Budget forEvents() {
        return open(shared -> shared.events);
    }

    /** A new budget for entries in flight to a peer. */
    public Budget forFlightTo(NodeId peer) {
        return open(shared -> shared.inFlightTo(peer));
    }

    /** The uncommitted commands of all groups of the host; a new count for a standalone node. */
    public SharedPipeline pipeline() {
        return host == null ? new SharedPipeline() : host.pipeline;
    }

    private Budget open(Function<SharedLimits, SharedBudget> kind) {
        if (host == null) {
            return new Budget();
        }
        Budget budget = kind.apply(host).open();
        synchronized (this) {
            if (isClosed) {
                budget.close();
            } else {
                budgets.add(budget);
            }
        }
        return budget;
    }

    /** Closes a budget that the node no longer needs. */
    public void close(Budget budget) {
        if (host != null) {
            budget.close();
            synchronized (this) {
                budgets.remove(budget);
            }
        }
    }

    /** The free space of the shared log's disk. An idle group gets no such reports itself. */
    public OptionalLong sharedUsableBytes() {
        return host == null ? OptionalLong.empty() : host.usableBytes;
    }

    /** The disk space that the groups can free in the shared log, whose files hold up to twice their entries. */
    public long sharedLogBytes() {
        return host == null ? 0 : 2 * host.entryBytes;
    }

    /** The permit to take a snapshot. */
    public Permit taking() {
        return taking;
    }

    /** The permit to fetch a snapshot. */
    public Permit fetching() {
        return fetching;
    }

    /** Reserves bytes of a snapshot that is taken or fetched. Returns the nanoseconds until they may be transferred. */
    public long reserveSnapshotBytes(long bytes) {
        return host == null ? 0 : host.snapshotRate.reserve(bytes);
    }

    /** Reserves bytes that were verified in the background. Returns the nanoseconds to pause before verifying more. */
    public long pauseAfterVerifying(long bytes) {
        long counted = Math.max(LEAST_VERIFIED_BYTES, bytes);
        return host == null
                ? TimeUnit.SECONDS.toNanos(counted) / VERIFIED_BYTES_PER_SECOND
                : host.verifyingRate.reserve(counted);
    }

    /** Whether this group may have its members hash their states as a routine. The groups of a host take turns. */
    public boolean tryToHash(long now) {
        if (host == null) {
            return true;
        }
        long until = host.hashingRestsUntil.get();
        return now >= until && host.hashingRestsUntil.compareAndSet(until, now + NANOS_BETWEEN_HASHES);
    }

    /** Records a hash of the state, after which the host's groups must rest for so long. */
    public void hashed(long now, long restNanos) {
        if (host != null) {
            host.hashingRestsUntil.updateAndGet(until -> Math.max(until, now) + restNanos);
        }
    }

    /** Closes all budgets and permits of this node, because the node has failed or is closed. */
    public void close() {
        if (host == null) {
            return;
        }
        synchronized (this) {
            isClosed = true;
            budgets.forEach(Budget::close);
            budgets.clear();
        }
        taking.close();
        fetching.close();
    }
}
