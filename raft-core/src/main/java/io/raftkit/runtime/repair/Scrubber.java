package io.raftkit.runtime.repair;

import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.apply.SnapshotRequests;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Thresholds;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.runtime.startup.StartingPoint;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the files of a node slowly, and repairs corrupt ones (ADR 0051). Each chunk is verified in a task of the
 * bulk loop, so the groups of a host need no threads for it. Does nothing unless a store is {@link Verifiable}.
 *
 * <pre>
 *   corrupt    repaired by
 *   snapshot   a new snapshot, after a pass over the state, which may share the corrupt file
 *   state      another member's snapshot
 *   log        a compaction
 * </pre>
 */
@NodeScope
public final class Scrubber {
    private static final Log LOG = Log.of(Scrubber.class);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();
    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final long DAY = Duration.ofDays(1).toNanos();

    /** The pause after verifying all stores, as a multiple of the time that this has taken. */
    private static final int PAUSE_FACTOR = 100;

    private final Verifier log;
    private final Verifier snapshots;
    private final Verifier state;
    private final List<Verifier> stores;
    private final ConditionTracker condition;
    private final StateRebuild rebuild;
    private final SnapshotRequests snapshotRequests;
    private final NodeSettings settings;
    private final Lifecycle lifecycle;
    private final EventLoop bulk;
    private final long firstPause;

    private volatile List<Path> setAside = List.of();

    /** For each store whose last verification could not read a file, the description of that failure. */
    private final Map<Verifier, String> unreadable = new ConcurrentHashMap<>();

    /**
     * The corruption found by the last {@link #review}. It stays a risk until the next one, which also lists the files
     * that a repair has moved out of use.
     */
    private volatile List<String> seen = List.of();

    /** The end of the risk's description while a corrupt snapshot cannot be replaced. */
    private volatile String replacementFailure = "";

    private boolean isReviewScheduled;
    private boolean isReplacingSnapshot;
    private long nextCompaction = Long.MIN_VALUE;

    @Inject
    Scrubber(
            NodePorts ports,
            Thresholds thresholds,
            ConditionTracker condition,
            StateRebuild rebuild,
            SnapshotRequests snapshotRequests,
            NodeSettings settings,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.log = Verifiable.of(ports.log());
        this.snapshots = Verifiable.of(ports.snapshots());
        this.state = ports.application().verifier();
        this.stores = Stream.of(state, snapshots, log)
                .filter(store -> !store.equals(Verifier.NONE))
                .toList();
        this.condition = condition;
        this.rebuild = rebuild;
        this.snapshotRequests = snapshotRequests;
        this.settings = settings;
        this.lifecycle = lifecycle;
        this.bulk = loops.bulk();
        this.firstPause = MINUTE / thresholds.divisor();
    }

    /** Records corruption found at the start, and schedules the verification. Called before the core's first step. */
    public void start(StartingPoint start) {
        if (stores.isEmpty()) {
            return;
        }
        if (start.damage() != null) {
            distrust(start.damage());
        }
        if (!start.hasState()) {
            condition.change(ReplicaCondition::unusable);
        }
        Runnable review = () -> bulk.execute(lifecycle.guard(this::review));
        log.onDamage(review);
        snapshots.onDamage(review);
        state.onDamage(() -> {
            state.damage().ifPresent(this::distrust);
            review.run();
        });
        listSetAside();
        if (!risks().isEmpty()) {
            review.run();
        }
        later(firstPause, () -> round(0, bulk.nanoTime()));
    }

    private void distrust(String damage) {
        String description = damage + ". " + settings + " fetches the state of another member. If none is intact,"
                + " restart it, which uses a snapshot of its own if the log has all entries"
                + " after that snapshot, or restore a backup";
        condition.change(now -> now.corrupted(description));
        LOG.error("{}", description);
    }

    private void round(int store, long begun) {
        if (store < stores.size()) {
            verify(stores.get(store), null, true, () -> round(store + 1, begun));
            return;
        }
        // A report of corruption can be missed during a restore, so check the state again.
        if (condition.now().damage() == null && !condition.now().isRestoring()) {
            state.damage().ifPresent(this::distrust);
        }
        review();

        later(
                Math.max(leastPause(), Math.min(DAY, PAUSE_FACTOR * (bulk.nanoTime() - begun))),
                () -> round(0, bulk.nanoTime()));
    }

    private long leastPause() {
        return settings.limits().isShared() ? HOUR : firstPause;
    }

    /** Verifies a store, one chunk per task, and runs {@code next} at the end or after a read failure. */
    private void verify(Verifier store, Verifier.@Nullable Pass begun, boolean isSlow, Runnable next) {
        try {
            Verifier.Pass pass = begun == null ? store.begin() : begun;
            long bytes = begun == null ? 0 : pass.next(); // the first call only queues at the host's rate limit
            if (bytes >= 0) {
                later(
                        isSlow || bytes == 0 ? settings.limits().pauseAfterVerifying(bytes) : 0,
                        () -> verify(store, pass, isSlow, next));
                return;
            }
            unreadable.remove(store);
        } catch (IOException | RuntimeException e) {
            String description = settings + " cannot read a stored file to verify it: " + e + ". Check its disk";
            if (unreadable.put(store, description) == null) {
                LOG.warn("{}", description);
            }
        }
        next.run();
    }

    /** Starts the repairs that are needed, and repeats each second while there is a risk. */
    private void review() {
        List<String> present = unrepaired();
        listSetAside();
        seen = present;
        rebuild.repairDamage(); // needed here, because a quiet group has no ticks that would start the repair
        if (snapshots.damage().isPresent() && !isReplacingSnapshot) {
            isReplacingSnapshot = true;
            verify(state, null, false, () -> replaceSnapshot(SECOND));
        }
        if (log.damage().isPresent() && bulk.nanoTime() >= nextCompaction) {
            nextCompaction = bulk.nanoTime() + leastPause();
            snapshotRequests.compactLog("a log segment is corrupt");
        }
        if (!isReviewScheduled && !risks().isEmpty()) {
            isReviewScheduled = true;
            later(SECOND, () -> {
                isReviewScheduled = false;
                review();
            });
        }
    }

    private void replaceSnapshot(long pause) {
        if (snapshots.damage().isEmpty()) {
            isReplacingSnapshot = false;
            replacementFailure = "";
        } else if (!condition.now().canSnapshot()) {
            later(SECOND, () -> replaceSnapshot(pause));
        } else {
            var _ = snapshotRequests.takeSnapshot().whenComplete((taken, failure) -> {
                replacementFailure = failure == null ? "" : ", but the last attempt failed: " + failure.getMessage();
                later(pause, () -> replaceSnapshot(Math.min(HOUR, 2 * pause)));
            });
        }
    }

    private void listSetAside() {
        try {
            List<Path> found = new ArrayList<>();
            for (Verifier store : stores) {
                found.addAll(store.setAside());
            }
            setAside = found;
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} cannot list the files that were set aside", settings, e);
        }
    }

    private void later(long nanos, Runnable task) {
        bulk.schedule(nanos, lifecycle.guard(task));
    }

    private List<String> unrepaired() {
        return Stream.of(
                        Optional.ofNullable(condition.now().damage()).or(state::damage),
                        snapshots
                                .damage()
                                .map(damage ->
                                        damage + ". " + settings + " replaces that snapshot" + replacementFailure),
                        log.damage()
                                .map(damage -> damage + ". Keep the server running until a compaction has removed"
                                        + " that segment: a start may refuse the log before that"))
                .flatMap(Optional::stream)
                .toList();
    }

    /** The risks from corrupt, unreadable and quarantined files. From any thread. */
    public List<Risk> risks() {
        Set<String> descriptions = new LinkedHashSet<>(unrepaired());
        descriptions.addAll(seen);
        descriptions.addAll(unreadable.values());
        List<Path> aside = setAside;
        if (!aside.isEmpty()) {
            descriptions.add("damaged files were set aside in " + aside + ", and are no longer used. Check the disk,"
                    + " then remove them, which ends this risk");
        }
        return descriptions.stream()
                .map(description -> new Risk(Risk.Kind.DAMAGE, description))
                .toList();
    }
}
