package io.raftkit.runtime.snapshot;

import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.StateMachine.Capture;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hashes a state on the heap at a requested entry. As for a snapshot, but never at the same time, the state is captured
 * on the apply loop, and written on the snapshot loop at the configured rate. Used on the apply loop.
 */
@NodeScope
public final class StateHasher {
    private static final Log LOG = Log.of(StateHasher.class);
    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final int REST_FACTOR = 20;

    /** The delay between two captures of the same state: long enough to reveal an embedded timestamp in seconds. */
    private static final long REPETITION_NANOS = Duration.ofMillis(1_500).toNanos();

    /** Heartbeats for which a hash is reused. After that, a timestamp embedded in its capture could be outdated. */
    private static final int FRESH_HEARTBEATS = 20;

    private final NodeSettings settings;
    private final ApplicationState application;
    private final LocalSchemas schemas;
    private final RunChecksums checksums;
    private final SnapshotTaker taker;
    private final ConditionTracker condition;
    private final EventLoops allLoops;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;

    private Runnable resumeApplying = () -> {};
    private long requested = NO_LIMIT;
    private long pausedAt = NO_LIMIT;
    private long restores;
    private boolean isHashing;
    private boolean hasFailed;
    private @Nullable StateHash latest;
    private long latestExpiresAt;
    private long lastDuration;
    private @Nullable Boolean isRepeatable;

    @Inject
    StateHasher(
            NodeSettings settings,
            ApplicationState application,
            LocalSchemas schemas,
            RunChecksums checksums,
            SnapshotTaker taker,
            ConditionTracker condition,
            EventLoops allLoops,
            NodeLoops loops,
            Lifecycle lifecycle) {
        this.settings = settings;
        this.application = application;
        this.schemas = schemas;
        this.checksums = checksums;
        this.taker = taker;
        this.condition = condition;
        this.allLoops = allLoops;
        this.loops = loops;
        this.lifecycle = lifecycle;
    }

    /** Sets how to apply further entries after a pause. Called once, before anything is applied. */
    public void connect(Runnable resume) {
        resumeApplying = resume;
    }

    /** False for a state on disk, whose capture depends on the layout of its files. */
    public boolean isSupported() {
        return !application.isOnDisk() && settings.config().compareReplicas();
    }

    public boolean isHashing() {
        return isHashing;
    }

    /** Whether the last attempt to capture and hash the state has thrown an exception. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /** The pause after a hash that keeps hashing to a small share of the time, also on a host with many groups. */
    public long restNanos() {
        return REST_FACTOR * lastDuration;
    }

    /** The last hash; null if there is no recent one. */
    public @Nullable StateHash latest() {
        return loops.apply().nanoTime() < latestExpiresAt ? latest : null;
    }

    /** The last entry that may be applied before the next call of {@link #applied}. */
    public long limit() {
        return Math.min(requested, pausedAt);
    }

    /**
     * Requests the hash of the state after the entry at {@code index}. Among pending requests the lowest index wins, so
     * that members that ask at the same time get the same hash.
     */
    public void request(long index) {
        StateHash known = latest();
        if (!isHashing && index >= checksums.lastApplied() && (known == null || known.index() != index)) {
            requested = Math.min(requested, index);
            applied();
        }
    }

    /** Hashes the state if the requested index is reached. Called after each batch of entries. */
    public void applied() {
        if (checksums.lastApplied() >= requested) {
            requested = NO_LIMIT;
            hash(result -> result.ifPresent(hash -> {
                latest = hash;
                latestExpiresAt = loops.apply().nanoTime()
                        + FRESH_HEARTBEATS
                                * settings.config().heartbeatInterval().toNanos();
            }));
        }
    }

    /** A snapshot has replaced the state, so all hashes and requests are void. */
    public void restored() {
        restores++;
        latest = null;
        requested = NO_LIMIT;
        pausedAt = NO_LIMIT;
    }

    /** Whether two captures of one state have had the same content; empty until that is known. */
    public Optional<Boolean> isRepeatable() {
        return Optional.ofNullable(isRepeatable);
    }

    /**
     * Captures one state twice, unless {@link #isRepeatable} is known, and then runs {@code next}.
     *
     * @param pauses whether to apply nothing between the captures; otherwise, if an entry is applied between them,
     *     {@link #isRepeatable} stays unknown
     */
    public void checkRepeatable(boolean pauses, Runnable next) {
        if (isRepeatable != null) {
            next.run();
            return;
        }
        pausedAt = pauses ? checksums.lastApplied() : NO_LIMIT;
        hash(first -> loops.apply().schedule(first.isEmpty() ? 0 : REPETITION_NANOS, lifecycle.guard(() -> {
            if (first.isPresent() && first.get().index() == checksums.lastApplied()) {
                hash(second -> {
                    second.ifPresent(again ->
                            isRepeatable = again.unordered().equals(first.get().unordered()));
                    next.run();
                });
            } else {
                next.run();
            }
            pausedAt = NO_LIMIT;
            resumeApplying.run();
        })));
    }

    /**
     * Hashes the current state, and passes the hash to {@code done}. It is empty if the state cannot be captured now,
     * hashing fails, or a snapshot is restored meanwhile. A comparison must never stop a node.
     */
    private void hash(Consumer<Optional<StateHash>> done) {
        if (!condition.now().canSnapshot() || !taker.reserve()) {
            done.accept(Optional.empty());
            return;
        }
        isHashing = true;
        long index = checksums.lastApplied();
        long restoresBefore = restores;
        long begunAt = loops.apply().nanoTime();
        List<Capture> open = new ArrayList<>();
        SnapshotScope scope = schemas.ownScope();
        Optional<List<DescribedState.Value>> declared = attempt(() -> scope.run(() -> capture(open)));
        loops.snapshot().execute(() -> {
            Optional<StateHash> result =
                    declared.flatMap(exact -> attempt(() -> scope.run(() -> write(open, exact, index))));
            open.forEach(this::close);
            loops.apply().execute(lifecycle.guard(() -> {
                isHashing = false;
                hasFailed = result.isEmpty();
                lastDuration = loops.apply().nanoTime() - begunAt;
                taker.release();
                done.accept(result.filter(any -> restores == restoresBefore));
            }));
        });
    }

    /**
     * Adds the captures of all state machines to {@code open}, and returns an additional, exact capture of each
     * {@link DescribedState}.
     */
    private List<DescribedState.Value> capture(List<Capture> open) {
        application.parts().forEach(part -> open.add(part.capture()));
        return schemas.declaredStates().stream()
                .map(DescribedState::captureExactly)
                .toList();
    }

    private StateHash write(List<Capture> captures, List<DescribedState.Value> declared, long index)
            throws IOException {
        Throttle throttle =
                new Throttle(settings.config().snapshotWriteBytesPerSecond(), allLoops, loops.snapshot(), lifecycle);
        StateHash.Builder hash = new StateHash.Builder(bytes -> {
            throttle.acquire(bytes);
            throttle.pause(settings.limits().reserveSnapshotBytes(bytes));
        });
        hash.addAll(captures, declared);
        return hash.build(index, schemas.hashOfStates());
    }

    private void close(Capture capture) {
        var _ = attempt(() -> {
            capture.close();
            return capture;
        });
    }

    private <T> Optional<T> attempt(Callable<T> step) {
        try {
            return Optional.of(step.call());
        } catch (Exception | Error e) {
            LOG.info("{} cannot hash its state, so this comparison of replicas omits it: {}", settings, e.toString());
            return Optional.empty();
        }
    }
}
