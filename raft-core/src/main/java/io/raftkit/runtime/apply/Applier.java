package io.raftkit.runtime.apply;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.StateMachineException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.checksum.ReplicaComparison;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.session.SessionExpiry;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.snapshot.StateCommitter;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.StateTrust;
import io.raftkit.runtime.timer.LeaderTimers;
import io.raftkit.spi.NodeObserver.Stage;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies committed entries to the state machine, in order and once each, on the apply loop. */
@NodeScope
public final class Applier {

    private final NodeLoops loops;
    private final NodeSettings settings;
    private final NodeLog log;
    private final ApplicationState application;
    private final ReplicatedState state;
    private final SessionExpiry sessionExpiry;
    private final LeaderTimers timers;
    private final EventFeed events;
    private final RunChecksums checksums;
    private final ReplicaComparison comparison;
    private final SnapshotReader snapshots;
    private final PendingProposals proposals;
    private final PendingReads reads;
    private final SnapshotTaker snapshotTaker;
    private final StateCommitter committer;
    private final StateTrust trust;
    private final ReplayGuard guard;
    private final Lifecycle lifecycle;
    private final Measurements measurements;
    private final EventReporter reporter;
    private final BatchTime time = new BatchTime();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** When the next batch was scheduled, if the node is observed. Written while {@link #isScheduled} is being set. */
    private long scheduledAt;

    private volatile long commitIndex;
    private volatile long lastApplied;
    private volatile boolean isRestoring;
    private volatile boolean isPaused;

    private volatile Runnable afterApplying = () -> {};

    // As of the last applied entry.
    private long configurationIndex;
    private long lastTerm;
    private long lastTimestamp;

    /** The entries after the last applied one, if their batch has ended early. */
    private List<LogEntry> restOfBatch = List.of();

    /** Whether the state machine is noted as used. */
    private boolean isMachineUsed;

    /** A snapshot or a command has failed halfway. Until a snapshot is restored, the state is neither old nor new. */
    private boolean isHalfRestored;

    @Inject
    Applier(
            NodeLoops loops,
            NodeSettings settings,
            NodeLog log,
            ApplicationState application,
            ReplicatedState state,
            SessionExpiry sessionExpiry,
            LeaderTimers timers,
            EventFeed events,
            RunChecksums checksums,
            ReplicaComparison comparison,
            SnapshotReader snapshots,
            PendingProposals proposals,
            PendingReads reads,
            SnapshotTaker snapshotTaker,
            StateCommitter committer,
            StateTrust trust,
            ReplayGuard guard,
            Lifecycle lifecycle,
            Measurements measurements,
            EventReporter reporter) {
        this.loops = loops;
        this.settings = settings;
        this.log = log;
        this.application = application;
        this.state = state;
        this.sessionExpiry = sessionExpiry;
        this.timers = timers;
        this.events = events;
        this.checksums = checksums;
        this.comparison = comparison;
        this.snapshots = snapshots;
        this.proposals = proposals;
        this.reads = reads;
        this.snapshotTaker = snapshotTaker;
        this.committer = committer;
        committer.connect(this::metadata, this::schedule);
        this.trust = trust;
        this.guard = guard;
        this.lifecycle = lifecycle;
        this.measurements = measurements;
        this.reporter = reporter;
    }

    /** Sets the task that follows each batch and each snapshot that is restored. */
    void afterApplying(Runnable task) {
        afterApplying = task;
    }

    /** From any thread. */
    public long lastApplied() {
        return lastApplied;
    }

    /** Whether the state is being replaced by a snapshot's, which may take long. From any thread. */
    public boolean isRestoring() {
        return isRestoring;
    }

    /** The node's own log is durable up to {@code index}. */
    public void logIsDurableTo(long index) {
        committer.logIsDurableTo(index);
    }

    /** Applies the entries up to {@code index}, which are committed. */
    public void commitTo(long index) {
        commitIndex = index;
        schedule();
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            scheduledAt = measurements.isObserved() ? loops.apply().nanoTime() : 0;
            loops.apply().execute(lifecycle.guard(this::applyBatch));
        }
    }

    /** Applies one batch. Each is a task of its own, so that queries run in between. */
    private void applyBatch() {
        long since = scheduledAt;
        isScheduled.set(false);
        long target = commitIndex;
        if (lastApplied >= target || isPaused() || committer.isWaiting()) {
            return;
        }
        if (isHalfRestored) {
            restoreLatest();
            return;
        }
        List<LogEntry> batch = restOfBatch;
        if (batch.isEmpty()) {
            batch = log.read(lastApplied, target, settings.config().maxBatchBytes());
        }
        if (batch.isEmpty()) {
            restoreCompacted();
            return;
        }
        long begun = loops.apply().nanoTime();
        List<LogEntry> entries = batch.subList(0, applyWithinTime(batch, begun));
        if (isHalfRestored || entries.isEmpty()) {
            return;
        }
        long applyNanos = loops.apply().nanoTime() - begun;
        time.applied(entries.size(), applyNanos);
        proposals.backlog().served(entries.size(), commitIndex - lastApplied, begun, begun + applyNanos);
        restOfBatch = entries.size() == batch.size() ? List.of() : batch.subList(entries.size(), batch.size());
        if (since != 0) {
            long nanos = loops.apply().nanoTime() - since;
            measurements.report(each -> each.passed(Stage.APPLY, settings.self(), nanos));
        }
        if (!lifecycle.isRunning()) {
            return;
        }
        reads.applied(lastApplied);
        events.deliver();
        timers.applied(lastTerm);
        sessionExpiry.applied(proposals::propose);
        long bytes = LogEntry.sizeBytes(entries);
        committer.applied(lastApplied, bytes); // first: a snapshot may commit the state
        snapshotTaker.applied(entries, bytes, applyNanos, this::metadata);
        afterApplying.run();
        if (lastApplied < commitIndex) {
            schedule();
        }
    }

    /** Applies entries from the beginning of a batch, and returns their number. */
    private int applyWithinTime(List<LogEntry> batch, long begun) {
        int count = 0;
        do {
            int end = Math.min(batch.size(), count + time.entriesBetweenChecks());
            end = count + guard.admit(batch.subList(count, end), state.levels());
            if (end == count) {
                break;
            }
            applyAll(batch.subList(count, end));
            count = end;
        } while (count < batch.size()
                && !isHalfRestored
                && lifecycle.isRunning()
                && loops.apply().nanoTime() - begun < BatchTime.MAX_NANOS);
        return count;
    }

    private void applyAll(List<LogEntry> entries) {
        @Nullable RequestId[] waiting = proposals.committed(entries);
        for (int i = 0; i < waiting.length && lifecycle.isRunning(); i++) {
            LogEntry entry = entries.get(i);
            Bytes result;
            try {
                result = apply(entry);
            } catch (StateMachineException e) {
                Configuration configuration = state.configuration();
                if (configuration == null) {
                    throw e;
                }
                trust.surviveOrThrow(e, configuration);
                suspend();
                proposals.notApplied(waiting, i);
                return;
            }
            RequestId request = waiting[i];
            if (request != null) {
                proposals.applied(request, entry.index(), result);
            }
        }
    }

    /** Restores the received snapshot that has replaced the next entry in the log. */
    private void restoreCompacted() {
        if (!log.isCompacted(lastApplied + 1)) {
            throw new StorageException(
                    settings + ": entry " + (lastApplied + 1) + " is committed but not in the log store");
        }
        restoreLatest();
    }

    private void restoreLatest() {
        latest().filter(snapshot -> snapshot.index() <= commitIndex).ifPresent(this::restore);
    }

    private Optional<Snapshot> latest() {
        try {
            return snapshots.latest();
        } catch (IOException e) {
            throw new StorageException(settings + ": the snapshots cannot be read: " + e, e);
        }
    }

    private Bytes apply(LogEntry entry) {
        if (entry.index() != lastApplied + 1) {
            throw new IllegalStateException(settings + " cannot apply " + entry.id() + " after " + lastApplied);
        }
        Bytes result = state.follow(entry) || entry.type() == EntryType.NO_OP ? Bytes.EMPTY : applyCommand(entry);
        if (entry.type() == EntryType.CONFIGURATION) {
            configurationIndex = entry.index();
        }
        checksums.applied(entry.index());
        lastTerm = entry.term();
        lastTimestamp = entry.timestamp();
        lastApplied = entry.index();
        return result;
    }

    private Bytes applyCommand(LogEntry entry) {
        if (!isMachineUsed) {
            isMachineUsed = true;
            application.markUsed();
        }
        try {
            return state.apply(entry, state.levels(), settings.levels().application());
        } catch (StateMachineException e) {
            throw new StateMachineException(
                    settings + ": the state machine threw an exception at entry " + entry.id() + ": " + e.getMessage(),
                    e);
        } catch (RuntimeException | Error e) {
            throw new StateMachineException(
                    settings + ": the state machine threw an exception at entry " + entry.id(), e);
        }
    }

    private SnapshotMetadata metadata() {
        Configuration configuration = state.configuration();
        if (configuration == null) {
            throw new IllegalStateException(settings + " has applied " + lastApplied + " but no configuration");
        }
        return new SnapshotMetadata(new LogId(lastTerm, lastApplied), configurationIndex, configuration, lastTimestamp);
    }

    /** Frees disk space: commits the state or takes a snapshot, and keeps none of the log that it covers. */
    public void compactLog(String reason) {
        loops.apply().execute(lifecycle.guard(() -> {
            if (state.configuration() == null || isHalfRestored) {
                return;
            }
            if (application.isOnDisk()) {
                committer.compactLog();
            } else {
                snapshotTaker.compactLog(this::metadata, reason);
            }
        }));
    }

    /** Takes a snapshot that contains all entries applied so far. */
    public CompletableFuture<Snapshot> takeSnapshot() {
        return takeSnapshot(1);
    }

    /** Takes a snapshot like {@link #takeSnapshot()}; fails if the entry at {@code index} is not applied yet. */
    public CompletableFuture<Snapshot> takeSnapshot(long index) {
        CompletableFuture<Snapshot> answer = snapshotTaker.request();
        loops.apply().execute(lifecycle.guard(() -> {
            if (state.configuration() == null || isHalfRestored || lastApplied < index) {
                answer.completeExceptionally(new InvalidRequestException(
                        settings + " has not applied entry " + index + " yet: there is no state to save"));
            } else {
                snapshotTaker.take(this::metadata, answer);
            }
        }));
        return answer;
    }

    /** Replaces the state by the snapshot's. */
    public void install(Snapshot snapshot) {
        commitIndex = Math.max(commitIndex, snapshot.index());
        loops.apply().execute(lifecycle.guard(() -> restore(snapshot)));
    }

    /**
     * Restores a received snapshot that the core does not know yet; a state on disk has committed it when {@code done}
     * runs. The leader offers only snapshots of committed entries.
     */
    public void restoreAheadOfLog(Snapshot snapshot, Runnable done) {
        loops.apply()
                .execute(lifecycle.guard(() -> committer.whenIdle(() -> {
                    restore(snapshot);
                    if (lastApplied >= snapshot.index()) {
                        done.run();
                    }
                })));
    }

    /** Whether no entries are applied, because the state is being rebuilt. From any thread. */
    public boolean isPaused() {
        return isPaused || trust.isUnusable();
    }

    /** Keeps the state from passing the snapshot that is to replace it. On the apply loop, as are the next five. */
    void pause(boolean value) {
        isPaused = value;
        schedule();
    }

    /** Whether this node has the entries of a snapshot durably, and knows that they are committed. */
    boolean isInLog(Snapshot snapshot) {
        return snapshot.index() <= commitIndex && committer.isLogDurableTo(snapshot.index());
    }

    /** The last entry of the state, or of a stored snapshot if that is later. */
    long newestOwnIndex() {
        return Math.max(
                Math.max(lastApplied, trust.startIndex()),
                latest().map(Snapshot::index).orElse(0L));
    }

    long commitIndex() {
        return commitIndex;
    }

    boolean isWritingSnapshot() {
        return snapshotTaker.isWriting();
    }

    /** Restores a member's snapshot, even if it is no newer than the state, and reports whether that has succeeded. */
    void rebuild(Snapshot snapshot, Consumer<Boolean> done) {
        committer.whenIdle(() -> {
            boolean isReplaced = snapshot.index() < lastApplied || replaceState(snapshot); // by the leader's later one
            if (isReplaced) {
                trust.replaced(lastApplied);
            }
            done.accept(isReplaced);
        });
    }

    /** Applies and answers nothing until another member's snapshot is restored. Called before the first entry. */
    public void startWithoutState() {
        trust.unusable();
        loops.apply().execute(lifecycle.guard(this::suspend));
    }

    private void suspend() {
        isHalfRestored = true;
        reads.suspend();
        timers.suspend();
        committer.restoring();
        snapshotTaker.restoring();
    }

    private void restore(Snapshot snapshot) {
        committer.whenIdle(() -> {
            if (snapshot.index() <= lastApplied) {
                return;
            }
            if (trust.isUnusable() && snapshot.index() <= trust.startIndex()) {
                return; // the node has started without it, because it is damaged
            }
            boolean mendsState =
                    snapshot.sizeBytes() > 0 && application.verifier().damage().isPresent();
            if (lastApplied == 0 && !mendsState && state.resume(snapshot.lastIncluded())) {
                continueAfter(snapshot);
            } else {
                replaceState(snapshot);
            }
        });
    }

    /**
     * Restores a snapshot that is newer than the state. If the store no longer has it, because it has a newer one, that
     * one is restored later, when the core knows that it is committed: the state must never contain entries that are
     * not known to be committed.
     */
    private boolean replaceState(Snapshot snapshot) {
        isRestoring = true;
        try (InputStream source = snapshots.open(snapshot)) {
            application.markUsed();
            suspend();
            state.restore(source, snapshot.metadata());
        } catch (IOException e) {
            if (latest().filter(newer -> newer.index() > snapshot.index()).isEmpty()) {
                String what = settings + ": the snapshot up to " + snapshot.lastIncluded();
                throw new StorageException(what + " cannot be restored: " + e, e);
            }
            schedule();
            return false;
        } finally {
            isRestoring = false;
        }
        isHalfRestored = false;
        trust.restored(snapshot.index());
        snapshotTaker.restored(snapshot); // first: continuing may run a request for a snapshot
        continueAfter(snapshot);
        reporter.snapshotInstalled(snapshot);
        return true;
    }

    private void continueAfter(Snapshot snapshot) {

        configurationIndex = snapshot.metadata().configurationIndex();
        lastTerm = snapshot.lastIncluded().term();
        lastTimestamp = snapshot.metadata().timestamp();
        lastApplied = snapshot.index();
        restOfBatch = List.of();
        proposals.skippedTo(lastApplied);
        reads.applied(lastApplied);
        events.restored(lastApplied);
        timers.applied(lastTerm);
        comparison.restored(lastApplied);
        sessionExpiry.applied(proposals::propose);
        committer.restored(snapshot);
        afterApplying.run();
        schedule();
    }
}
