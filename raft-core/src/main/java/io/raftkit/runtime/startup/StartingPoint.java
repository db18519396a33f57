package io.raftkit.runtime.startup;

import io.raftkit.damage.SnapshotHeaders;
import io.raftkit.error.DamagedStateException;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.session.StatePosition;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What a node starts from, if its newest snapshot or its state on disk may be corrupt (ADR 0051). The first that
 * applies:
 *
 * <ol>
 *   <li>its state on disk, unless that is known to be corrupt
 *   <li>its newest intact snapshot that the log continues, or with a state on the heap, the whole log
 *   <li>the corrupt state, as far as it can be read, until another member replaces it
 *   <li>no state: it replicates and votes, and applies nothing until it has another member's snapshot
 * </ol>
 *
 * @param snapshot the snapshot, or the last commit of the state on disk as a snapshot without content; null if the node
 *     begins with the first entry
 * @param damage describes corruption that only another member's snapshot can repair; null if there is none
 * @param hasState false if the node must wait for that snapshot
 */
public record StartingPoint(
        @Nullable Snapshot snapshot, @Nullable String damage, boolean hasState) {
    /**
     * Chooses the starting point from stores that belong together. Null if corruption has destroyed even the
     * configuration, so that no member can be asked for a repair.
     */
    static @Nullable StartingPoint of(StoreDescription stored, @Nullable Snapshot latest) throws IOException {
        RecoveredLog log = stored.log().content();
        Snapshot usual = withoutDamage(stored.state().position(), log, latest);
        String ofState = stored.state().damage();
        boolean resumes = usual != null && !usual.equals(latest);
        if (resumes && ofState == null) {
            return new StartingPoint(usual, null, true);
        }
        Snapshot intact = latest == null ? null : stored.snapshots().newestIntact(latest);
        String damage = stored.damage().orElse(null);
        if (damage == null) {
            return new StartingPoint(usual, null, true);
        }
        // Replay can replace the corrupt data only if the log reaches that far. Otherwise the state would go back.
        boolean reaches = log.lastIndex() > 0 && (usual == null || usual.index() <= log.lastIndex());
        if (reaches && intact != null && log.contains(intact.lastIncluded())) {
            return new StartingPoint(intact, null, true);
        }
        if (reaches && log.base().index() == 0 && !stored.state().isOnDisk()) {
            // Replay the whole log. A state on disk cannot do this, because it may have had data before entry 1.
            return new StartingPoint(null, null, true);
        }
        if (usual == null
                ? !reaches || log.base().index() > 0
                : usual.index() < log.base().index()) {
            Snapshot lost = positionOfLostState(stored);
            return lost == null ? null : new StartingPoint(lost, damage, false);
        }
        return new StartingPoint(usual, damage, resumes);
    }

    /**
     * The starting point if nothing is corrupt: the state on disk, or else the latest snapshot. A crash while a
     * received snapshot was installed can leave a state from before the beginning of the log, or a log that does not
     * reach the snapshot.
     */
    private static @Nullable Snapshot withoutDamage(
            @Nullable StatePosition position, RecoveredLog log, @Nullable Snapshot latest) {
        Snapshot state = position == null ? null : position.asSnapshot();
        if (state == null || state.index() < log.base().index()) {
            return latest;
        }
        boolean isAhead = latest != null && latest.index() > state.index() && !log.contains(latest.lastIncluded());
        return isAhead ? latest : state;
    }

    /** The position and members of a state or snapshot that cannot be opened, if it belongs to this log. */
    private static @Nullable Snapshot positionOfLostState(StoreDescription stored) throws IOException {
        RecoveredLog log = stored.log().content();
        Snapshot commit = stored.state().lastCommit();
        if (commit != null
                && log.contains(commit.lastIncluded())
                && commit.metadata().configuration().names(stored.log().self(), log.incarnation())) {
            return commit;
        }
        StoreOwnership ownership = new StoreOwnership(stored);
        for (SnapshotHeaders.Header header : stored.snapshots().headers()) {
            if (ownership.isInLog(header)) {
                return header.position();
            }
        }
        return null;
    }

    /** The last entry that the node does not apply again. */
    long index() {
        return snapshot == null ? 0 : snapshot.index();
    }

    /** Refuses a start without a state, unless another member can give one. */
    public void requireSource(boolean hasOtherMembers) {
        if (damage != null && !hasState && !hasOtherMembers) {
            throw new DamagedStateException(withoutSource(damage), null);
        }
    }

    static String withoutSource(String damage) {
        return damage + ". The log continues no intact snapshot, so the node does not start."
                + " Nothing was deleted. If other members are intact, give this server empty directories, and"
                + " their leader re-adds it; otherwise restore a backup";
    }
}
