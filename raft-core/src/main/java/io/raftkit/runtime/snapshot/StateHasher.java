package io.raftkit.runtime.snapshot;

import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateMachineLayer;
import io.raftkit.spi.StateRows;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the state. As for a snapshot, but never at the same time, the state is captured on the apply loop, and read on
 * the snapshot loop at the configured rate. A result is empty if that fails, because a comparison must never stop a
 * node. There is none if a snapshot is restored meanwhile. Used on the apply loop.
 */
@NodeScope
public final class StateHasher {
    private static final Log LOG = Log.of(StateHasher.class);

    /** A pause of so many times the last hash's duration keeps hashing below 2 % of a core. */
    private static final int REST_FACTOR = 50;

    /** The delay between two captures of the same state: long enough to reveal an embedded timestamp in seconds. */
    private static final long REPETITION_NANOS = Duration.ofMillis(1_500).toNanos();

    /** Captures a state, adds what must be closed to the list, and returns the work for the snapshot loop. */
    private interface Job<T> {
        Callable<T> begin(List<AutoCloseable> open) throws IOException;
    }

    private final NodeSettings settings;
    private final ApplicationState application;
    private final ReplicatedState state;
    private final LocalSchemas schemas;
    private final RunChecksums checksums;
    private final SnapshotTaker taker;
    private final StateCommitter committer;
    private final ConditionTracker condition;
    private final EventLoops allLoops;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;
    private final boolean hasDeclaredStates;
    private Runnable resumeApplying = () -> {};
    private int pauses;
    private int jobs;
    private long restores;
    private long restNanos;
    private boolean hasFailed;
    private boolean lacksFrozenRows;
    private boolean isTesting;
    private long nextTestAt = Long.MIN_VALUE;
    private @Nullable Boolean isRepeatable;

    @Inject
    StateHasher(
            NodeSettings settings,
            ApplicationState application,
            ReplicatedState state,
            LocalSchemas schemas,
            RunChecksums checksums,
            SnapshotTaker taker,
            StateCommitter committer,
            ConditionTracker condition,
            EventLoops allLoops,
            NodeLoops loops,
            Lifecycle lifecycle) {
        this.settings = settings;
        this.application = application;
        this.state = state;
        this.schemas = schemas;
        this.checksums = checksums;
        this.taker = taker;
        this.committer = committer;
        this.condition = condition;
        this.allLoops = allLoops;
        this.loops = loops;
        this.lifecycle = lifecycle;
        this.hasDeclaredStates =
                !application.isOnDisk() && !schemas.declaredStates().isEmpty();
    }

    /** Sets how to apply further entries after a pause. Called once, before anything is applied. */
    public void connect(Runnable resume) {
        resumeApplying = resume;
    }

    /** False for a state on disk of which a part has no rows: its capture depends on the layout of its files. */
    public boolean isSupported() {
        if (!application.isOnDisk() || lacksFrozenRows) {
            return !lacksFrozenRows;
        }
        return application.stack().layers(StateMachineLayer.class).stream()
                .allMatch(layer -> layer instanceof StateRows
                        || !layer.wrappedStateMachines().isEmpty());
    }

    /** Whether the state is on the heap, and some of it is declared. */
    public boolean hasDeclaredStates() {
        return hasDeclaredStates;
    }

    /** Whether the captures consist of declared states alone, so that equal states always write equal bytes. */
    public boolean areAllDeclared() {
        List<StateMachine> parts = application.parts();
        List<DescribedState.Value> declared = captureDeclared();
        return declared.size() == parts.size()
                && attempt(() -> schemas.ownScope().run(() -> areWrittenBy(declared, parts)))
                        .orElse(false);
    }

    private static boolean areWrittenBy(List<DescribedState.Value> declared, List<StateMachine> parts) {
        for (int i = 0; i < parts.size(); i++) {
            try (Capture capture = parts.get(i).capture()) {
                if (!declared.get(i).isWrittenBy(capture)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The present declared states, which are immutable, and need not be closed. */
    public List<DescribedState.Value> captureDeclared() {
        return hasDeclaredStates
                ? schemas.declaredStates().stream()
                        .map(DescribedState::captureExactly)
                        .toList()
                : List.of();
    }

    /** Whether no entry may be applied. */
    public boolean isPausing() {
        return pauses > 0;
    }

    /** Whether the whole state could be captured now. */
    public boolean isFree() {
        return jobs == 0 && condition.now().canSnapshot() && taker.canCapture();
    }

    /** Whether the last attempt to capture and hash the state has thrown an exception. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /** Whether hashing again, after a hash that began at this time, keeps within its share of a core. */
    public boolean hasRested(long since) {
        return jobs == 0 && loops.apply().nanoTime() - since >= restNanos;
    }

    /** A snapshot has replaced the state, so all running hashes are void. */
    public void restored() {
        restores++;
        pauses = 0;
        isTesting = false;
    }

    /**
     * Hashes the present state, or in a routine only its declared states if it has any. Returns false if it cannot be
     * captured now. A state on disk is committed first, and nothing is applied until that commit begins.
     */
    public boolean hash(boolean isRoutine, Consumer<Optional<StateHash>> done) {
        if (isRoutine && hasDeclaredStates) {
            boolean isPossible = jobs == 0 && condition.now().canRead();
            if (isPossible) {
                run(_ -> declaredOnly(captureDeclared()), done, () -> {});
            }
            return isPossible;
        }
        if (!condition.now().canSnapshot() || !taker.reserve()) {
            return false;
        }
        long restoresBefore = restores;
        Runnable resume = pause();
        committer.afterCommit(() -> {
            if (restores == restoresBefore) {
                run(this::whole, done, taker::release);
            } else {
                taker.release();
            }
            resume.run();
        });
        return true;
    }

    /** Hashes the present state on the heap during a replay, which waits for the result. */
    public void hashWhilePaused(Consumer<Optional<StateHash>> done) {
        runWhilePaused(this::whole, done);
    }

    /** Hashes earlier declared states during a replay, which waits for the result. */
    public void hashWhilePaused(List<DescribedState.Value> declared, Consumer<Optional<StateHash>> done) {
        runWhilePaused(_ -> declaredOnly(declared), done);
    }

    /** Finds out whether the present state writes the same bytes as the checkpoint has. The replay waits for that. */
    public void compareWhilePaused(Checkpoint checkpoint, Consumer<Optional<Boolean>> done) {
        runWhilePaused(
                open -> {
                    Capture present = state.captureMachine();
                    open.add(present);
                    return () -> {
                        Snapshot saved = checkpoint.verify().orElseThrow(() -> new IOException("it is unreadable"));
                        try (InputStream source = checkpoint.open(saved)) {
                            InputStream stored = ReplicatedState.machineIn(source, saved.metadata());
                            return bytesOf(present) == bytesOf(stored::transferTo);
                        }
                    };
                },
                done);
    }

    private long bytesOf(Capture capture) throws IOException {
        StateHash.Builder hash = new StateHash.Builder(_ -> {});
        hash.addAll(List.of(capture), List.of());
        return hash.build(0).strict();
    }

    private <T> void runWhilePaused(Job<T> job, Consumer<Optional<T>> done) {
        Runnable resume = pause();
        run(job, done.andThen(_ -> resume.run()), () -> {});
    }

    private Runnable pause() {
        long restoresBefore = restores;
        pauses++;
        return () -> {
            pauses -= restores == restoresBefore ? 1 : 0;
            resumeApplying.run();
        };
    }

    /** Whether two captures of one state have had the same content; empty until that is known. */
    public Optional<Boolean> isRepeatable() {
        return Optional.ofNullable(isRepeatable);
    }

    /**
     * Captures one state twice to learn {@link #isRepeatable}, and then runs {@code next}. Returns false if that cannot
     * begin now.
     *
     * @param pauses whether to apply nothing between the captures. Otherwise a command between them voids the test
     */
    public boolean testRepetition(boolean pauses, Runnable next) {
        long now = loops.apply().nanoTime();
        if (isTesting || !isFree() || (!pauses && now < nextTestAt)) {
            return false;
        }
        isTesting = true;
        long change = checksums.lastChange();
        long restoresBefore = restores;
        Runnable resume = pauses ? pause() : () -> {};
        Runnable end = () -> {
            isTesting = false;
            nextTestAt = loops.apply().nanoTime() + Math.max(10 * REPETITION_NANOS, 2 * restNanos);
            next.run();
        };
        return hash(
                false,
                first -> loops.apply().schedule(REPETITION_NANOS, lifecycle.guard(() -> {
                    boolean isSame =
                            first.isPresent() && change == checksums.lastChange() && restores == restoresBefore;
                    Consumer<Optional<StateHash>> compare = second -> {
                        second.ifPresent(again -> isRepeatable =
                                again.unordered().equals(first.orElseThrow().unordered()));
                        end.run();
                    };
                    if (!isSame || !hash(false, compare)) {
                        end.run();
                    }
                    resume.run();
                })));
    }

    private Callable<StateHash> declaredOnly(List<DescribedState.Value> declared) {
        return () -> write(List.of(), declared, List.of());
    }

    private Callable<StateHash> whole(List<AutoCloseable> open) throws IOException {
        List<Capture> captures = new ArrayList<>();
        List<StateRows.Frozen> rows = new ArrayList<>();
        for (StateRows machine : application.isOnDisk() ? application.listingRows() : List.<StateRows>of()) {
            Optional<StateRows.Frozen> frozen = machine.freezeRows();
            lacksFrozenRows |= frozen.isEmpty();
            rows.add(frozen.orElseThrow(() -> new IOException("it does not implement freezeRows")));
            open.add(rows.getLast());
        }
        for (StateMachine part : application.isOnDisk() ? List.<StateMachine>of() : application.parts()) {
            captures.add(part.capture());
            open.add(captures.getLast());
        }
        List<DescribedState.Value> declared = captureDeclared();
        return () -> write(captures, declared, rows);
    }

    private StateHash write(List<Capture> captures, List<DescribedState.Value> declared, List<StateRows.Frozen> rows)
            throws IOException {
        Throttle throttle =
                new Throttle(settings.config().snapshotWriteBytesPerSecond(), allLoops, loops.snapshot(), lifecycle);
        StateHash.Builder hash = new StateHash.Builder(bytes -> {
            throttle.acquire(bytes);
            throttle.pause(settings.limits().reserveSnapshotBytes(bytes));
        });
        hash.addAll(captures, declared);
        for (StateRows.Frozen each : rows) {
            hash.addRows(each);
        }
        return hash.build(application.parts().size() + schemas.hashOfStates());
    }

    /** Runs a job, then {@code ended} in any case, and then {@code done}. */
    private <T> void run(Job<T> job, Consumer<Optional<T>> done, Runnable ended) {
        jobs++;
        long restoresBefore = restores;
        long begunAt = loops.apply().nanoTime();
        List<AutoCloseable> open = new ArrayList<>();
        SnapshotScope scope = schemas.ownScope();
        Optional<Callable<T>> work = attempt(() -> scope.run(() -> job.begin(open)));
        long captureNanos = loops.apply().nanoTime() - begunAt;
        loops.snapshot().execute(() -> {
            long workBegunAt = loops.snapshot().nanoTime();
            Optional<T> result = work.flatMap(read -> attempt(() -> scope.run(read::call)));
            open.forEach(this::close);
            long nanos = captureNanos + loops.snapshot().nanoTime() - workBegunAt;
            loops.apply().execute(lifecycle.guard(() -> {
                jobs--;
                hasFailed = result.isEmpty();
                restNanos = REST_FACTOR * nanos;
                settings.limits().hashed(loops.apply().nanoTime(), restNanos);
                ended.run();
                if (restores == restoresBefore) {
                    done.accept(result);
                }
            }));
        });
    }

    private void close(AutoCloseable capture) {
        var _ = attempt(() -> {
            capture.close();
            return capture;
        });
    }

    private <T> Optional<T> attempt(Callable<T> step) {
        try {
            return Optional.of(step.call());
        } catch (Exception | Error e) {
            LOG.info("{} cannot hash its state, so this comparison omits it: {}", settings, e.toString());
            return Optional.empty();
        }
    }
}
