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
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Remembers across restarts that recovery has removed a last batch that {@linkplain Tail#looksCorrupt looked corrupt}:
 * see {@link DiskListener#droppedCorruptWrite}. The file has a line for each group that is not repaired yet. An empty
 * file stands for all groups, because the unreadable batch does not show which groups it has changed.
 */
public final class DroppedWrite {
    private static final Log LOG = Log.of(DroppedWrite.class);

    /** The groups of a host are repaired at about the same time, and share one write of the file. */
    private static final long SAVE_DELAY_NANOS = 200_000_000;

    private final Ownership ownership;
    private final Set<String> unrepaired = new ConcurrentSkipListSet<>();
    private final AtomicBoolean isSaveDue = new AtomicBoolean();

    private DroppedWrite(Ownership ownership) {
        this.ownership = ownership;
    }

    private static Path file(StoreDirectory directory) {
        return directory.path().resolve("dropped-write");
    }

    /** Durably records the loss for all groups. Call it before the batch is erased. */
    static void record(StoreDirectory directory) throws IOException {
        DurableFiles.write(file(directory), Bytes.EMPTY);
    }

    /** Reads the record of a recovered log that holds these groups. */
    public static DroppedWrite read(Ownership ownership, Collection<GroupId> groups) throws IOException {
        DroppedWrite dropped = new DroppedWrite(ownership);
        Path file = file(ownership.directory());
        if (Files.exists(file)) {
            Set<String> named = Set.copyOf(Files.readAllLines(file, ISO_8859_1));
            groups.stream()
                    .map(GroupId::value)
                    .filter(group -> named.isEmpty() || named.contains(group))
                    .forEach(dropped.unrepaired::add);
        }
        return dropped;
    }

    /** Tells the listener of a group if its log is not repaired yet. From any thread. */
    public void report(GroupId group, DiskListener listener) {
        if (unrepaired.contains(group.value())) {
            listener.droppedCorruptWrite(() -> forget(group));
        }
    }

    /** Records that a group was repaired or removed. From any thread. */
    public void forget(GroupId group) {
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
        Path file = file(ownership.directory());
        List<String> groups = List.copyOf(unrepaired);
        try {
            if (groups.isEmpty()) {
                DurableFiles.delete(file);
            } else {
                DurableFiles.write(file, Bytes.utf8(String.join("\n", groups) + "\n"));
            }
        } catch (IOException e) {
            notSaved(e);
        }
    }

    /** An outdated file is safe: it names too many groups. */
    private void notSaved(Exception cause) {
        LOG.warn(
                "{} cannot be updated, so the next start may wait longer for a missing voter: {}",
                file(ownership.directory()),
                cause.toString());
    }
}
