package io.raftkit.snapshot;

import io.raftkit.damage.DamageRecord;
import io.raftkit.damage.SnapshotHeaders;
import io.raftkit.damage.SnapshotRoom;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the corrupt snapshots of a store. The files stay in place until a new snapshot exists, for two reasons: a
 * failed startup must not change any file, and a node that waits for a peer's snapshot needs their headers.
 */
final class DamagedSnapshots extends DamageRecord implements SnapshotHeaders, SnapshotRoom.Source {
    private static final Log LOG = Log.of(FileSnapshotStore.class);

    private final FileSnapshotStore store;
    private final SnapshotFiles files;
    private final Set<Path> damaged = ConcurrentHashMap.newKeySet();

    DamagedSnapshots(FileSnapshotStore store, SnapshotFiles files) {
        super(files.directory());
        this.store = store;
        this.files = files;
    }

    boolean contains(Path file) {
        return damaged.contains(file);
    }

    /** Records a corrupt file. Ignores a deleted file, which an open stream may still have been reading. */
    synchronized void add(Path file, DamagedSnapshotException damage) {
        if (Files.exists(file) && damaged.add(file)) {
            LOG.warn("Ignoring a corrupt snapshot: {}", damage.getMessage());
            report(String.valueOf(damage.getMessage()));
        }
    }

    /** Reports corruption if the newest known snapshot has disappeared, because the log may be compacted up to it. */
    synchronized void requireNewest(Set<Path> seen) {
        seen.stream()
                .max(Comparator.naturalOrder())
                .filter(file -> isWatched() && Files.notExists(file) && damaged.add(file))
                .ifPresent(file -> report(file + " is missing"));
    }

    /** Forgets a corrupt file that was deleted or replaced. */
    synchronized void remove(Path file) {
        if (damaged.remove(file) && damaged.isEmpty()) {
            repaired();
        }
    }

    /**
     * Verifies a new snapshot before it replaces a corrupt one. The new snapshot may link the same corrupt file, or the
     * disk may still be failing. Without this check, each repair would report success and leave another corrupt
     * snapshot.
     */
    void verifyReplacement(Path temporary) throws IOException {
        if (isWatched() && damage().isPresent()) {
            SnapshotArchive.verify(temporary, read -> {});
        }
    }

    /**
     * Preserves the corrupt snapshots and their linked files in {@code damaged-N}, and returns the originals, which may
     * now be deleted. Does nothing if no node has registered for this store's corruption reports ({@code onDamage}):
     * normal retention then deletes them.
     */
    List<Path> keepAllAside() throws IOException {
        List<Path> found = isWatched() ? List.copyOf(damaged) : List.of();
        List<Path> kept = new ArrayList<>(found.stream().filter(Files::exists).toList());
        if (!kept.isEmpty()) {
            files.linked().forEach((linked, file) -> {
                if (found.contains(file)) {
                    kept.add(linked);
                }
            });
            keepAside(kept);
        }
        return found;
    }

    @Override
    public List<SnapshotHeaders.Header> headers() throws IOException {
        List<SnapshotHeaders.Header> headers = new ArrayList<>();
        for (Path file : files.isMissing() ? List.<Path>of() : files.newestFirst()) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                SnapshotHeader header = SnapshotHeader.read(channel, file);
                SnapshotHeader.Owner owner = header.owner();
                headers.add(new SnapshotHeaders.Header(
                        file,
                        header.metadata(),
                        owner == null ? null : owner.group(),
                        owner == null ? null : owner.node(),
                        header.incarnation()));
            } catch (DamagedSnapshotException | NoSuchFileException e) {
                LOG.debug("Skipping {}: its header is corrupt, or a running node has deleted it", file, e);
            }
        }
        return headers;
    }

    @Override
    public Optional<SnapshotRoom> room() {
        return store.room();
    }

    @Override
    public void makeRoom() {
        store.makeRoomForOtherStores();
    }

    @Override
    public Pass begin() throws IOException {
        return new Reading(new ArrayDeque<>(store.list()));
    }

    /** A verification pass that only reads each snapshot. The store's streams detect and report corruption. */
    private final class Reading implements Pass {
        private final Deque<Snapshot> left;
        private @Nullable InputStream state;

        Reading(Deque<Snapshot> left) {
            this.left = left;
        }

        @Override
        public long next() throws IOException {
            if (left.isEmpty()) {
                return -1;
            }
            Snapshot snapshot = left.getFirst();
            int count = 0;
            try {
                InputStream open = state == null ? store.open(snapshot) : state;
                state = open;
                byte[] piece = new byte[(int) Math.min(PIECE_BYTES, snapshot.sizeBytes() + 1)];
                count = open.readNBytes(piece, 0, piece.length);
                if (count == piece.length && Files.exists(files.of(snapshot.lastIncluded()))) {
                    return count;
                }
                open.close(); // also for a deleted file, whose disk space an open stream would retain
            } catch (IOException e) {
                if (state != null) {
                    state.close();
                }
                if (store.list().contains(snapshot)) {
                    throw e;
                }
            }
            state = null;
            left.removeFirst();
            return count;
        }
    }
}
