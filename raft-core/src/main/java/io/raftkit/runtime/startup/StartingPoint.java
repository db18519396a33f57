package io.raftkit.runtime.startup;

import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a node starts from, if its newest snapshot or its state on disk may be damaged (ADR 0051). The first that applies:
 *
 * <ol>
 *   <li>its state on disk, unless that is known to be damaged
 *   <li>its newest intact snapshot that the log continues, or with a state on the heap, the whole log
 *   <li>the damaged state, as far as it can be read, until another member replaces it
 *   <li>no state: it replicates and votes, and applies nothing until it has another member's snapshot
 * </ol>
 *
 * @param snapshot the snapshot, or the position of the state; null if the node begins with the first entry
 * @param damage what only another member's snapshot can mend; null if there is nothing
 * @param hasState false if the node must wait for that snapshot
 */
public record StartingPoint(
        @Nullable Snapshot snapshot, @Nullable String damage, boolean hasState) {
    /**
     * Reads the snapshot that the node would restore, if its store is {@link Verifiable}. Changes no file.
     *
     * @param application null for a state on the heap that is not at hand
     * @param latest the result of {@link StoreCheck#latestOfOwn}
     * @throws StorageException if not even the members are known that could mend the damage
     */
    public static StartingPoint of(
            @Nullable ApplicationState application,
            RecoveredLog log,
            SnapshotStore snapshots,
            @Nullable Snapshot latest) {
        Snapshot usual = application == null ? latest : ReplicatedState.beginning(application, log, latest);
        String ofState =
                application == null ? null : application.verifier().damage().orElse(null);
        boolean resumes = usual != null && !usual.equals(latest);
        if (resumes && ofState == null) {
            return new StartingPoint(usual, null, true);
        }
        Snapshot intact = newestIntact(snapshots, latest, log);
        String damage =
                ofState != null ? ofState : Verifiable.of(snapshots).damage().orElse(null);
        if (damage == null) {
            return new StartingPoint(usual, null, true);
        }
        // A log that does not reach the lost part would make the node go back, or start empty.
        boolean reaches = log.lastIndex() > 0 && (usual == null || usual.index() <= log.lastIndex());
        if (reaches && intact != null && log.contains(intact.lastIncluded())) {
            return new StartingPoint(intact, null, true);
        }
        if (reaches && log.base().index() == 0 && (application == null || !application.isOnDisk())) {
            return new StartingPoint(null, null, true); // a state on disk may have begun with data
        }
        if (usual == null
                ? !reaches || log.base().index() > 0
                : usual.index() < log.base().index()) {
            return new StartingPoint(lastCommit(application, log).orElseThrow(() -> refusal(damage)), damage, false);
        }
        return new StartingPoint(usual, damage, resumes);
    }

    /** Where a state that cannot be opened has ended, if it belongs to this log. */
    private static Optional<Snapshot> lastCommit(@Nullable ApplicationState application, RecoveredLog log) {
        Optional<Snapshot> noted = application != null && application.verifier() instanceof StateDamage files
                ? files.lastCommit()
                : Optional.empty();
        return noted.filter(commit -> log.contains(commit.lastIncluded())
                && commit.metadata().configuration().members().stream()
                        .anyMatch(member -> member.incarnation().equals(log.incarnation())));
    }

    private static @Nullable Snapshot newestIntact(
            SnapshotStore snapshots, @Nullable Snapshot latest, RecoveredLog log) {
        Snapshot candidate = latest;
        try {
            while (candidate != null && candidate.index() >= log.base().index() && isDamaged(candidate, snapshots)) {
                candidate = snapshots.latest().orElse(null);
            }
            return candidate;
        } catch (IOException e) {
            throw new StorageException("the snapshots cannot be read: " + e.getMessage(), e);
        }
    }

    /** A state machine that has restored a part of a snapshot cannot be emptied, so this reads it first. */
    private static boolean isDamaged(Snapshot snapshot, SnapshotStore snapshots) throws IOException {
        if (Verifiable.of(snapshots).equals(Verifier.NONE)) {
            return false;
        }
        try (InputStream state = snapshots.open(snapshot)) {
            state.transferTo(OutputStream.nullOutputStream());
            return false;
        } catch (IOException e) {
            if (snapshots.list().contains(snapshot)) {
                throw e;
            }
            return true;
        }
    }

    /** Refuses a start without a state, unless another member can give one. */
    public void requireSource(boolean hasOtherMembers) {
        if (damage != null && !hasState && !hasOtherMembers) {
            throw refusal(damage);
        }
    }

    private static StorageException refusal(String damage) {
        return new DamagedStateException(
                damage + ". The log continues no intact snapshot, so the node does not start."
                        + " Nothing was deleted. If other members are intact, give this server empty directories, and"
                        + " their leader re-adds it; otherwise restore a backup",
                null);
    }
}
