package io.raftkit.recovery;

import io.raftkit.consensus.RestoredMembers;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.state.DivergenceMarker;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The part of a {@link StoreMove} that copies and verifies the snapshots. The source keeps its snapshots. */
record SnapshotCopy(Stores from, Stores to, GroupId group, NodeId self) {
    private static final Log LOG = Log.of(SnapshotCopy.class);

    void run(RecoveredLog log) throws IOException {
        if (from.snapshots.equals(to.snapshots)) {
            return;
        }
        try (SnapshotStore source = from.snapshots.get()) {
            source.claim(group, self);
            Optional<Snapshot> latest;
            Bytes note;
            try (SnapshotStore target = to.snapshots.get()) {
                if (source.isDurable() && !target.isDurable()) {
                    throw StoreMove.refusal(self, "the target's snapshots are not durable");
                }
                target.claim(group, self);
                if (source.note().equals(DivergenceMarker.MOVED) && !from.log.equals(to.log)) {
                    throw StoreMove.refusal(
                            self, "the source's snapshots were moved before: use their current store as the source");
                }
                latest = copy(source, target, log);
                // If only the snapshots move, this may be a retry after the node has run on the target. Keep any
                // divergence marker that the node has written there.
                note = from.log.equals(to.log) && markOf(source).isEmpty() ? markOf(target) : markOf(source);
                target.saveNote(note);
            }
            try (SnapshotStore target = to.snapshots.get()) {
                target.claim(group, self);
                verify(target, latest.orElse(null));
                // The divergence marker remains after a rebuild, but then applies only to older snapshots.
                long oldest =
                        target.list().stream().mapToLong(Snapshot::index).min().orElse(0);
                if (!target.note().equals(note)
                        && DivergenceMarker.of(self, note, oldest).isPresent()) {
                    throw StoreMove.refusal(
                            self,
                            "the node was outvoted, and the target would forget that: implement"
                                    + " SnapshotStore.saveNote, or rebuild the state and take two snapshots");
                }
            }
        }
    }

    private static Bytes markOf(SnapshotStore store) throws IOException {
        return store.note().equals(DivergenceMarker.MOVED) ? Bytes.EMPTY : store.note();
    }

    /**
     * Marks the source snapshot store as moved, so that no node starts on its old snapshots. Has no effect on a store
     * that does not persist {@code saveNote}. The last step of a {@link StoreMove}.
     */
    void barSource() throws IOException {
        if (from.snapshots.equals(to.snapshots)) {
            return;
        }
        try (SnapshotStore source = from.snapshots.get();
                SnapshotStore target = to.snapshots.get()) {
            source.claim(group, self);
            target.claim(group, self);
            // A target that is marked as moved means that the snapshots were moved back to the source since.
            if (!source.equals(target) && !target.note().equals(DivergenceMarker.MOVED)) {
                source.saveNote(DivergenceMarker.MOVED);
            }
        }
    }

    /**
     * Copies the snapshots that are not older than the target's latest. Returns the one that must now be the target's
     * latest.
     */
    private Optional<Snapshot> copy(SnapshotStore source, SnapshotStore target, RecoveredLog log) throws IOException {
        List<Snapshot> all = source.list();
        // Keep the snapshots' own incarnation. Recording the log's would make the node accept foreign snapshots.
        target.recordIncarnation(all.isEmpty() ? log.incarnation() : source.incarnationOf(all.getFirst()));
        Optional<Snapshot> present = target.latest();
        if (present.isPresent() && !all.contains(present.get()) && !isOwn(present.get(), all, log)) {
            throw StoreMove.refusal(self, "the target has the snapshots of another log: name an empty store");
        }
        long first = present.map(Snapshot::index).orElse(0L);
        List<Snapshot> wanted =
                all.stream().filter(each -> each.index() >= first).toList();
        for (int age = wanted.size() - 1; age >= 0; age--) {
            Snapshot snapshot = wanted.get(age);
            try (SnapshotStream stream = new SnapshotStream(snapshot, source.open(snapshot));
                    SnapshotStore.Writer writer = target.begin(snapshot.metadata())) {
                stream.copyTo(writer, done -> {});
            } catch (IOException e) {
                if (age == 0) {
                    throw e;
                }
                LOG.info(
                        "{}/{}: the older snapshot up to {} cannot be copied, so the move continues without it",
                        group,
                        self,
                        snapshot.lastIncluded(),
                        e);
            }
        }
        return wanted.stream().findFirst().or(() -> present);
    }

    /** Whether a snapshot found in the target is this node's own, left there by an earlier move out of that store. */
    private boolean isOwn(Snapshot left, List<Snapshot> all, RecoveredLog log) {
        Configuration configuration = left.metadata().configuration();
        if (RestoredMembers.areIn(configuration)) {
            // A restored snapshot has no cluster id or incarnation to compare. If it is older than the start of the
            // log, the node never loads it, so its origin does not matter.
            return left.index() < log.base().index()
                    || all.stream()
                            .map(each -> each.metadata().configuration().clusterId())
                            .anyMatch(cluster -> RestoredMembers.haveSameBackup(configuration, cluster));
        }
        boolean isOfCluster = all.stream()
                .anyMatch(each -> each.metadata().configuration().clusterId().equals(configuration.clusterId()));
        return left.index() <= log.lastIndex() && (isOfCluster || configuration.names(self, log.incarnation()));
    }

    private void verify(SnapshotStore target, @Nullable Snapshot latest) throws IOException {
        if (!target.latest().equals(Optional.ofNullable(latest))) {
            throw StoreMove.refusal(self, "the target has not kept a snapshot: test it with SnapshotStoreContract");
        }
        for (Snapshot snapshot : target.list()) {
            try (InputStream state = SnapshotStore.verified(snapshot, target.open(snapshot))) {
                state.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
