package io.raftkit.runtime.snapshot;

import io.raftkit.backup.BackupFile;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine.Capture;
import jakarta.inject.Inject;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's state to a backup file. As for a snapshot, but never at the same time, the state is captured on
 * the apply loop, and written on the snapshot loop at the configured rate. Used on the apply loop.
 */
@NodeScope
public final class StateCopier {
    /** A copy leaves this much space to the log, or its own size if that is less. */
    private static final long RESERVE_BYTES = 64 << 20;

    /** A step of a copy on the snapshot loop. */
    private interface Writing {
        void run() throws IOException;
    }

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final SnapshotStore store;
    private final SnapshotTaker taker;
    private final StateCommitter committer;
    private final ConditionTracker condition;
    private final EventLoops allLoops;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;

    @Inject
    StateCopier(
            NodeSettings settings,
            ReplicatedState state,
            SnapshotStore store,
            SnapshotTaker taker,
            StateCommitter committer,
            ConditionTracker condition,
            EventLoops allLoops,
            NodeLoops loops,
            Lifecycle lifecycle) {
        this.settings = settings;
        this.state = state;
        this.store = store;
        this.taker = taker;
        this.committer = committer;
        this.condition = condition;
        this.allLoops = allLoops;
        this.loops = loops;
        this.lifecycle = lifecycle;
    }

    /** Runs a task once {@link #copy} may capture the state: a state on disk must be committed first. */
    public void prepare(Runnable task) {
        if (canCapture()) {
            committer.afterCommit(task);
        } else {
            task.run();
        }
    }

    /** False if {@link #copy} has to fall back on a stored snapshot. */
    public boolean canCapture() {
        return condition.now().canRead() && state.configuration() != null;
    }

    /**
     * Copies the state or, if it cannot be read, the node's newest intact snapshot up to {@code lastOwn}. If there is
     * neither, no file is written. Does nothing while another capture is open.
     *
     * @param done gets the failure, or null
     */
    public void copy(Path file, long lastOwn, Consumer<@Nullable Throwable> done) {
        if (!taker.reserve()) {
            return;
        }
        Writing writing = capture(file, lastOwn);
        loops.snapshot().execute(() -> {
            Throwable failure = failureOf(writing);
            loops.apply().execute(lifecycle.guard(() -> {
                done.accept(failure);
                taker.release();
            }));
        });
    }

    private static @Nullable Throwable failureOf(Writing writing) {
        try {
            writing.run();
            return null;
        } catch (IOException | RuntimeException | Error e) {
            return e;
        }
    }

    private Writing capture(Path file, long lastOwn) {
        Writing ofStored = () -> copyStored(file, lastOwn);
        if (!canCapture()) {
            return ofStored;
        }
        Writing ofState;
        try {
            SnapshotMetadata metadata = committer.describeState();
            Capture capture = state.capture(metadata.configuration().levels());
            ofState = () -> {
                try (capture) {
                    write(file, metadata, capture);
                }
            };
        } catch (RuntimeException | Error e) {
            ofState = () -> {
                throw e;
            };
        }
        return unlessCorrupt(ofState, ofStored);
    }

    private Writing unlessCorrupt(Writing ofState, Writing fallback) {
        return () -> {
            try {
                ofState.run();
            } catch (IOException | RuntimeException e) {
                if (e instanceof NoSpaceException || condition.now().damage() == null) {
                    throw e;
                }
                fallback.run();
            }
        };
    }

    private void copyStored(Path file, long lastOwn) throws IOException {
        for (Snapshot snapshot : store.list()) {
            if (snapshot.index() <= lastOwn && copyIfIntact(snapshot, file)) {
                return;
            }
        }
    }

    private boolean copyIfIntact(Snapshot snapshot, Path file) throws IOException {
        try (InputStream source = SnapshotStore.verified(snapshot, store.open(snapshot))) {
            write(file, snapshot.metadata(), source::transferTo);
            return true;
        } catch (IOException e) {
            if (SnapshotReader.meansLoss(e) || !store.list().contains(snapshot)) {
                return false;
            }
            throw e;
        }
    }

    private void write(Path file, SnapshotMetadata metadata, Capture content) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        DurableFiles.createDirectories(directory);
        var origin =
                new SnapshotStream.Origin(settings.group(), !settings.limits().isShared());
        BackupFile.write(file, origin, metadata, content, new Pace(directory));
    }

    /** Keeps to the rates of snapshots, and stops before the disk is full. */
    private final class Pace implements BackupFile.Pace {
        private final Throttle throttle =
                new Throttle(settings.config().snapshotWriteBytesPerSecond(), allLoops, loops.snapshot(), lifecycle);
        private final Path directory;
        private long written;

        Pace(Path directory) {
            this.directory = directory;
        }

        @Override
        public void beforeWriting(int bytes) throws IOException {
            throttle.acquire(bytes);
            throttle.pause(settings.limits().reserveSnapshotBytes(bytes));
            written += bytes;
            if (lacks(bytes + Math.min(written, RESERVE_BYTES))) {
                throw new NoSpaceException("the disk of " + directory + " is nearly full");
            }
        }

        /** False if the free space is unknown. Only the default file system supports {@link Path#toFile}. */
        private boolean lacks(long bytes) throws IOException {
            if (!directory.getFileSystem().equals(FileSystems.getDefault())) {
                return Files.getFileStore(directory).getUsableSpace() < bytes;
            }
            File volume = directory.toFile();
            return volume.getTotalSpace() > 0 && volume.getUsableSpace() < bytes;
        }
    }
}
