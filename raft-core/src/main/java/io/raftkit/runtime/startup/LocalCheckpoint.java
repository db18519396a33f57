package io.raftkit.runtime.startup;

import io.raftkit.damage.CheckpointFile;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.snapshot.Checkpoint;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a snapshot store that cannot keep a checkpoint, and keeps it in the directory of the server or replica. The
 * store may encrypt the state, so the file is written only if the user allows it. An existing file is always read and
 * deleted.
 *
 * @param isAllowed the setting {@code localCheckpoint}; null if it is not set
 */
public record LocalCheckpoint(
        SnapshotStore store, CheckpointFile file, @Nullable Boolean isAllowed)
        implements SnapshotStore, CheckpointStore, Checkpoint.OptIn, RiskSource, Verifiable {

    public static final String FILE_NAME = ".raft-checkpoint";

    /** Wraps the store of a starting node, if necessary. No other node may use {@code directory}. */
    public static SnapshotStore addTo(SnapshotStore store, Path directory, @Nullable Boolean isAllowed) {
        CheckpointFile file = new CheckpointFile(directory, FILE_NAME);
        file.deleteUnfinished();
        return needsFile(store) || Files.exists(file.path()) ? new LocalCheckpoint(store, file, isAllowed) : store;
    }

    private static boolean needsFile(SnapshotStore store) {
        return store.isDurable() && !(store instanceof CheckpointStore);
    }

    @Override
    public boolean maySave() {
        return Boolean.TRUE.equals(isAllowed) || !file.equals(current());
    }

    @Override
    public boolean isUndecided() {
        return isAllowed == null && needsFile(store);
    }

    /** A store that has become a {@link CheckpointStore} since the last stop takes over once the file is deleted. */
    private CheckpointStore current() {
        return store instanceof CheckpointStore own && Files.notExists(file.path()) ? own : file;
    }

    @Override
    public void saveCheckpoint(Capture content) throws IOException {
        current().saveCheckpoint(content);
    }

    @Override
    public Optional<InputStream> openCheckpoint() throws IOException {
        return current().openCheckpoint();
    }

    @Override
    public void deleteCheckpoint() throws IOException {
        if (store instanceof CheckpointStore own) {
            own.deleteCheckpoint();
        }
        DurableFiles.delete(file.path()); // the next snapshot does not sync this directory
    }

    @Override
    public void setCheckpointAside() throws IOException {
        current().setCheckpointAside();
    }

    @Override
    public Verifier verifier() {
        return Verifiable.of(store);
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(store);
    }

    @Override
    public void claim(GroupId group, NodeId node) throws IOException {
        store.claim(group, node);
    }

    @Override
    public void recordIncarnation(Incarnation incarnation) {
        store.recordIncarnation(incarnation);
    }

    @Override
    public Incarnation incarnationOf(Snapshot snapshot) throws IOException {
        return store.incarnationOf(snapshot);
    }

    @Override
    public Writer begin(SnapshotMetadata metadata) throws IOException {
        return store.begin(metadata);
    }

    @Override
    public Optional<Snapshot> latest() throws IOException {
        return store.latest();
    }

    @Override
    public InputStream open(Snapshot snapshot) throws IOException {
        return store.open(snapshot);
    }

    @Override
    public InputStream open(Snapshot snapshot, long offset) throws IOException {
        return store.open(snapshot, offset);
    }

    @Override
    public List<Snapshot> list() throws IOException {
        return store.list();
    }

    @Override
    public Partial receive(Snapshot announced) throws IOException {
        return store.receive(announced);
    }

    @Override
    public void deleteBefore(long index) throws IOException {
        store.deleteBefore(index);
    }

    @Override
    public Optional<Snapshot> incomplete() throws IOException {
        return store.incomplete();
    }

    @Override
    public boolean isDurable() {
        return store.isDurable();
    }

    @Override
    public Bytes note() throws IOException {
        return store.note();
    }

    @Override
    public void saveNote(Bytes note) throws IOException {
        store.saveNote(note);
    }

    @Override
    public void close() {
        store.close();
    }
}
