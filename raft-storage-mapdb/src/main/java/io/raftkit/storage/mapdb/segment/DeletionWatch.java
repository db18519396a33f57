package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.phrases.Phrase;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.RiskSource;
import io.raftkit.storage.mapdb.files.Ownership;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that files of an open log were deleted or replaced. Writes to such files still succeed, but a restart loses
 * them. So the log takes no new entries, and reports a {@link Risk}. The server does not stop, because only the running
 * server can still make a backup.
 *
 * <p>The first call of {@link #risks} starts a check each second on the disk loop, so a log that only a tool has opened
 * needs no timer. A host has one watch for all groups.
 */
public final class DeletionWatch implements RiskSource {

    private static final Log LOG = Log.of(DeletionWatch.class);
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final Ownership ownership;
    private final Supplier<List<SegmentFile>> segments;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** The inode of each segment when it was first seen. */
    private final Map<Path, Object> inodes = new HashMap<>();

    private @Nullable Path lostBefore;
    private volatile List<Risk> risks = List.of();

    public DeletionWatch(Ownership ownership, Supplier<List<SegmentFile>> segments) {
        this.ownership = ownership;
        this.segments = segments;
    }

    @Override
    public List<Risk> risks() {
        // Other programs cannot delete the files of a simulated file system.
        if (isStarted.compareAndSet(false, true)
                && ownership.directory().path().getFileSystem().equals(FileSystems.getDefault())) {
            ownership.disk().schedule(0, this::check);
        }
        return risks;
    }

    /** Refuses new entries while files are lost. Such writes wait as on a full disk, because the files may return. */
    public void requireFiles() throws NoSpaceException {
        List<Risk> found = risks;
        if (!found.isEmpty()) {
            throw new NoSpaceException(found.getFirst().description());
        }
    }

    /** Reports a file only if two consecutive checks miss it, because a concurrent compaction may have deleted it. */
    private void check() {
        if (ownership.isClosed()) {
            return;
        }
        Path lost = firstLost();
        if (lost == null) {
            risks = List.of();
        } else if (lost.equals(lostBefore) && risks.isEmpty()) {
            String description = lost.toString() + Phrase.FILES_DELETED + ", so a restart loses the data"
                    + " of this server, and it stores no new entries. If you have moved the files, move them back."
                    + " Otherwise keep it running, and run 'raftkit backup' now."
                    + " If a majority is intact, then restart it with empty directories; otherwise restore that backup";
            risks = List.of(new Risk(Risk.Kind.DAMAGE, description));
            LOG.error("{}", description);
        }
        lostBefore = lost;
        ownership.disk().schedule(INTERVAL_NANOS, this::check);
    }

    private @Nullable Path firstLost() {
        Path identity = ownership.directory().identity();
        if (Files.notExists(identity)) {
            return identity;
        }
        List<Path> files = segments.get().stream().map(SegmentFile::path).toList();
        inodes.keySet().retainAll(Set.copyOf(files));
        return files.stream().filter(this::isLost).findFirst().orElse(null);
    }

    private boolean isLost(Path file) {
        try {
            Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
            return inode != null && !inode.equals(inodes.computeIfAbsent(file, _ -> inode));
        } catch (IOException e) {
            // Other I/O errors do not show a deletion. Writes and the verifier report those.
            return e instanceof NoSuchFileException;
        }
    }
}
