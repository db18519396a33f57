package io.raftkit.storage.mapdb.segment;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.DurableFiles;
import io.raftkit.storage.mapdb.files.Ownership;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;

/**
 * Remembers across restarts that recovery has removed a last batch that {@linkplain Tail#looksCorrupt looked corrupt}:
 * see {@link DiskListener#droppedCorruptWrite}. The file has a line for each group that is not repaired yet. An empty
 * file stands for all groups, because the unreadable batch does not show which groups it has changed. Deleting the file
 * accepts the loss, also while the log is open.
 */
public final class DroppedWrite {
    private static final Log LOG = Log.of(DroppedWrite.class);

    /** The groups of a host are repaired at about the same time, and share one write of the file. */
    private static final long SAVE_DELAY_NANOS = 200_000_000;

    private static final long WATCH_NANOS = 1_000_000_000;

    private final Ownership ownership;
    private final Map<String, DiskListener> listeners = new ConcurrentSkipListMap<>();
    private final Set<String> unrepaired = new ConcurrentSkipListSet<>();
    private final AtomicBoolean isSaveDue = new AtomicBoolean();

    private DroppedWrite(Ownership ownership) {
        this.ownership = ownership;
    }

    /** Durably copies the bytes of the batch to a file, and records the loss for all groups. Call it before the erasure. */
    static Path record(StoreDirectory directory, SegmentFile segment, Tail corrupt) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(corrupt.bytes())];
        segment.volume().getData(corrupt.offset(), bytes, 0, bytes.length);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        Path copy = directory.corruptWrite(segment.path(), corrupt.offset(), (int) checksum.getValue());
        DurableFiles.write(copy, Bytes.wrap(bytes));
        DurableFiles.write(directory.droppedWrite(), Bytes.EMPTY);
        return copy;
    }

    /** Reads the record of a recovered log that holds these groups. */
    public static DroppedWrite read(Ownership ownership, Collection<GroupId> groups) throws IOException {
        DroppedWrite dropped = new DroppedWrite(ownership);
        Path file = ownership.directory().droppedWrite();
        if (Files.exists(file)) {
            Set<String> named = Set.copyOf(Files.readAllLines(file, ISO_8859_1));
            groups.stream()
                    .map(GroupId::value)
                    .filter(group -> named.isEmpty() || named.contains(group))
                    .forEach(dropped.unrepaired::add);
            ownership.disk().schedule(WATCH_NANOS, dropped::watch);
        }
        return dropped;
    }

    /** Tells the listener of a group if its log is not repaired yet. From any thread. */
    public void report(GroupId group, DiskListener listener) {
        if (unrepaired.contains(group.value())) {
            listeners.put(group.value(), listener);
            listener.droppedCorruptWrite(() -> forget(group));
            if (!unrepaired.contains(group.value())) { // the watch may have missed this listener
                listener.lossAccepted();
            }
        }
    }

    private void watch() {
        if (ownership.isClosed() || unrepaired.isEmpty()) {
            return;
        }
        if (Files.notExists(ownership.directory().droppedWrite())) {
            LOG.warn("the loss of the corrupt write in {} is accepted", ownership.directory());
            unrepaired.clear();
            listeners.values().forEach(DiskListener::lossAccepted);
            listeners.clear();
        } else {
            ownership.disk().schedule(WATCH_NANOS, this::watch);
        }
    }

    /** Records that a group was repaired or removed. From any thread. */
    public void forget(GroupId group) {
        listeners.remove(group.value());
        if (unrepaired.remove(group.value()) && !isSaveDue.getAndSet(true)) {
            try {
                ownership.disk().schedule(SAVE_DELAY_NANOS, this::save);
            } catch (RuntimeException e) { // the loop is closed
                notSaved(e);
            }
        }
    }

    private void save() {
        isSaveDue.set(false);
        if (ownership.isClosed()) {
            return;
        }
        Path file = ownership.directory().droppedWrite();
        List<String> groups = List.copyOf(unrepaired);
        try {
            if (groups.isEmpty()) {
                DurableFiles.delete(file);
            } else if (Files.exists(file)) {
                DurableFiles.write(file, Bytes.utf8(String.join("\n", groups) + "\n"));
            }
        } catch (IOException e) {
            notSaved(e);
        }
    }

    /** An outdated file is safe: it names too many groups. */
    private void notSaved(Exception cause) {
        LOG.warn(
                "{} cannot be updated, so the next start may wait for a missing voter: {}",
                ownership.directory().droppedWrite(),
                cause.toString());
    }
}
