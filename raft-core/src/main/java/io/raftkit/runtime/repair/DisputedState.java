package io.raftkit.runtime.repair;

import io.raftkit.backup.BackupFile;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.snapshot.StateCopier;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.NoteFile;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Saves a {@linkplain ConditionTracker#isDisputed disputed} state, which may be the only correct one, before the node
 * stores another member's snapshot (ADR 0071). If there is no room or no directory for the copy, the node stores no
 * such snapshot until an operator requests a rebuild. From any thread.
 */
@NodeScope
public final class DisputedState implements SnapshotReceiver.Gate {
    private static final Log LOG = Log.of(DisputedState.class);

    /** The first copy is never replaced, since all later states derive from its replacement. The second one is. */
    private static final List<String> FILES = List.of("disputed-1.backup", "disputed-2.backup");

    /** Election timeouts between two attempts, if the first has failed. */
    private static final int RETRY_TIMEOUTS = 30;

    /** The state after entry {@code index} was saved, or has failed to, after so many replacements of the state. */
    private record Outcome(
            long index,
            long replacements,
            @Nullable Path file,
            @Nullable String failure) {}

    private final NodeSettings settings;
    private final NodePorts ports;
    private final RecoveredLog log;
    private final ConditionTracker condition;
    private final Applier applier;
    private final StateCopier copier;
    private final SnapshotReceiver receiver;
    private final Lifecycle lifecycle;
    private final EventLoop apply;

    private volatile List<Path> files = List.of();
    private volatile List<Path> kept = List.of();
    private volatile @Nullable Outcome outcome;
    private volatile long dueAt = Long.MIN_VALUE;
    private volatile long retryAt = Long.MIN_VALUE;
    private volatile boolean isWaived;

    @Inject
    DisputedState(
            NodeSettings settings,
            NodePorts ports,
            RecoveredLog log,
            ConditionTracker condition,
            Applier applier,
            StateCopier copier,
            SnapshotReceiver receiver,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.settings = settings;
        this.ports = ports;
        this.log = log;
        this.condition = condition;
        this.applier = applier;
        this.copier = copier;
        this.receiver = receiver;
        this.lifecycle = lifecycle;
        this.apply = loops.apply();
    }

    /** Finds the marker and the copies beside the stores. Called before the core's first step. */
    void start() {
        if (ports.log().isDurable()) {
            LocalDirectories.ofLog(ports)
                    .ifPresent(directory -> condition.recoverFrom(new NoteFile(directory, log.incarnation())));
        }
        files = LocalDirectories.forState(ports).stream()
                .flatMap(directory -> FILES.stream().map(directory::resolve))
                .toList();
        files.forEach(this::deleteDraft);
        kept = files.stream().filter(Files::exists).toList();
        receiver.guardBy(this);
    }

    private void deleteDraft(Path file) {
        try {
            if (Files.exists(BackupFile.draftOf(file))) {
                Files.deleteIfExists(BackupFile.draftOf(file));
            }
        } catch (IOException e) {
            LOG.warn("{} cannot delete the unfinished copy {}: {}", settings, BackupFile.draftOf(file), e.toString());
        }
    }

    @Override
    public boolean mayReplaceState() {
        if (isWaived || !condition.isDisputed() || isSaved()) {
            return true;
        }
        if (files.isEmpty()) {
            if (!ports.snapshots().isDurable()) {
                return true; // such a node keeps no copy of any state
            }
            record(0, null, "its custom stores give it no directory for an unencrypted copy");
        } else if (apply.nanoTime() >= Math.max(dueAt, retryAt)) {
            dueAt = apply.nanoTime() + settings.config().heartbeatInterval().toNanos();
            apply.execute(lifecycle.guard(() -> copier.prepare(this::save)));
        }
        return false;
    }

    private @Nullable Outcome current() {
        Outcome last = outcome;
        return last != null && last.replacements() == condition.replacements() ? last : null;
    }

    private boolean isSaved() {
        Outcome last = current();
        return last != null && last.failure() == null && last.index() == applier.lastApplied();
    }

    private void save() {
        if (isSaved()) {
            return;
        }
        Outcome last = current();
        Path earlier = last == null ? null : last.file();
        Path file = earlier != null ? earlier : files.get(Files.exists(files.getFirst()) ? 1 : 0);
        long index = applier.lastApplied();
        if (last != null && last.failure() == null && !copier.canCapture()) {
            record(index, file, null); // a stored snapshot is older than the copy that exists
            return;
        }
        copier.copy(file, Math.max(index, condition.startIndex()), failure -> {
            kept = files.stream().filter(Files::exists).toList();
            if (failure != null) {
                retryAt = apply.nanoTime()
                        + RETRY_TIMEOUTS * settings.config().electionTimeout().toNanos();
            } else if (kept.contains(file)) {
                LOG.warn("{}", describe(file));
            }
            record(index, file, failure == null ? null : "it cannot write " + file + " (" + failure + ")");
        });
    }

    private void record(long index, @Nullable Path file, @Nullable String failure) {
        boolean hadFailed = failure() != null;
        outcome = new Outcome(index, condition.replacements(), file, failure);
        if (failure != null && !hadFailed) {
            LOG.warn("{}", failure());
        }
    }

    /** Why the node has not saved its state, and what an operator can do; null if no attempt has failed. */
    private @Nullable String failure() {
        Outcome last = current();
        return last == null || last.failure() == null
                ? null
                : settings + " takes no snapshot from other members, because it would lose a state that differs from"
                        + " theirs: " + last.failure() + ". To give up that state without a copy, run "
                        + condition.command("rebuild " + settings.self() + " --from ID");
    }

    /** The {@link #failure} that keeps a snapshot from being stored until the next attempt; null if there is none. */
    @Nullable
    String objection() {
        boolean mayTryAgain = !files.isEmpty() && apply.nanoTime() >= retryAt;
        return isWaived || mayTryAgain || !condition.isDisputed() ? null : failure();
    }

    /** An operator requests a rebuild. It goes without a copy if none is possible, or the node reports a failure. */
    void rebuildRequested() {
        isWaived = files.isEmpty() || failure() != null;
    }

    void rebuildEnded() {
        isWaived = false;
    }

    /** The copies that nobody has deleted yet, and the failure to save one. */
    public List<Risk> risks() {
        List<Risk> risks = new ArrayList<>();
        kept.stream().filter(Files::exists).forEach(file -> risks.add(new Risk(Risk.Kind.OTHER, describe(file))));
        String failure = failure();
        if (failure != null && condition.isDisputed()) {
            risks.add(new Risk(Risk.Kind.SNAPSHOTS_FAIL, failure));
        }
        return risks;
    }

    private String describe(Path file) {
        return settings + " has saved a state that differed from that of other members, before their snapshot replaced"
                + " it: check the cluster's data, and then delete the backup " + file;
    }
}
