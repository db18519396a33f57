package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.format.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the live data out of one segment, a batch at a time, so that the segment can be deleted. Live data are the
 * entries still in a replica's log, and each replica's newest {@link Section.State}.
 *
 * <p>Copying changes only where entries are stored, and the originals stay until the segment is deleted. So every
 * replica is whole after each batch, however large it is, and can be written between two batches.
 */
final class Evacuation {
    private final Replicas replicas;
    private final long segment;

    /** The replicas that remain to be copied. Small ones come first, because large ones may compact meanwhile. */
    private final Deque<Replica> left;

    /** The index up to which the entries of the first replica in {@link #left} have been copied. */
    private long copiedUpTo;

    private List<Section> batch = new ArrayList<>();
    private long room;

    Evacuation(Replicas replicas, long segment) {
        this.replicas = replicas;
        this.segment = segment;
        this.left = new ArrayDeque<>(replicas.all().stream()
                .filter(replica -> replica.hasStateIn(segment) || hasEntries(replica))
                .sorted(Comparator.comparingLong(Replica::entryBytes))
                .toList());
    }

    private boolean hasEntries(Replica replica) {
        return replica.firstIn(segment, 0, 0) != null;
    }

    /** The replicas that have entries to copy, and whose whole log has at least {@code bytes}. */
    List<Replica> largerThan(long bytes) {
        return left.stream()
                .filter(replica -> replica.entryBytes() >= bytes && hasEntries(replica))
                .toList();
    }

    /** The replica that is being copied; null once all have been copied. */
    @Nullable
    Replica current() {
        return left.peek();
    }

    /**
     * The next {@link Section}s to write, at most {@code maxBytes} in total unless there is only one; empty once
     * everything is copied. If they are not written, this evacuation must not be continued.
     *
     * @throws StorageException if an entry of the current replica cannot be read
     */
    List<Section> next(long maxBytes) {
        batch = new ArrayList<>();
        room = maxBytes;
        while (!left.isEmpty() && copy(left.element())) {
            left.remove();
            copiedUpTo = 0;
        }
        if (left.isEmpty()) {
            addUnsavedStates();
        }
        return batch;
    }

    /**
     * Adds the {@link Section.State} of each replica whose compaction is not yet on disk, as far as they fit. Skips
     * states stored in this segment, which {@link #copy} has just added.
     */
    private void addUnsavedStates() {
        for (Replica replica : replicas.unsaved()) {
            if (!replica.hasStateIn(segment) && !add(replica.stateSection())) {
                return;
            }
        }
    }

    /** Adds as much of a replica's live data to the batch as fits, and returns whether all of it is now copied. */
    private boolean copy(Replica replica) {
        for (RunIndex.Span span = replica.firstIn(segment, copiedUpTo, room);
                span != null;
                span = replica.firstIn(segment, copiedUpTo, room)) {
            HardState hardState = replica.hardState();
            long maxBytes = room - SectionFormat.headerBytes(hardState, null);
            List<LogEntry> entries = replica.read(span.first() - 1, span.last(), maxBytes);
            Batch copy = new Batch(new LogId(0, span.first() - 1), false, hardState, entries);
            if (!add(new Section(replica.number(), Section.Kind.COPY, copy, null))) {
                return false;
            }
            copiedUpTo = copy.last().index();
        }
        return !replica.hasStateIn(segment) || add(replica.stateSection());
    }

    private boolean add(Section section) {
        long length = SectionFormat.length(section);
        if (length > room && !batch.isEmpty()) {
            return false;
        }
        room -= length;
        return batch.add(section);
    }
}
