package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the batches of a segment, and searches for batches and records in damaged parts of it. */
public final class BatchReader {
    /**
     * The intact records of lost batches.
     *
     * @param floor lower bound for the index of the entry that the batches follow; -1 if unknown
     * @param entries the intact records, ascending
     */
    public record Salvage(long floor, List<LogEntry> entries) {
        public static final Salvage NOTHING = new Salvage(-1, List.of());
    }

    private final SegmentChecksum checksum;
    private final Window window;

    /** A reader for segment {@code number}. Batches are valid as long as the bytes that the window returns. */
    public BatchReader(Window window, Incarnation incarnation, long number) {
        this.window = window;
        this.checksum = new SegmentChecksum(incarnation, number);
    }

    /** The batch at {@code offset}; empty if there is none, or it is damaged. */
    public Optional<BatchFormat.Link> at(long offset) {
        BatchFormat.Head head = head(offset).orElse(null);
        if (head == null) {
            return Optional.empty();
        }
        Bytes bytes = window.read(offset, head.length());
        try {
            return Optional.of(BatchFormat.decode(bytes, head, place(offset)));
        } catch (CorruptRecordException e) {
            return Optional.empty();
        }
    }

    private Optional<BatchFormat.Head> head(long offset) {
        try {
            Bytes bytes = window.read(offset, BatchFormat.MAX_HEADER_BYTES);
            return Optional.of(BatchFormat.head(bytes, place(offset)));
        } catch (CorruptRecordException e) {
            return Optional.empty();
        }
    }

    private Place place(long offset) {
        return new Place(checksum, offset);
    }

    /**
     * Finds out whether the unreadable bytes at {@code tail} were a durable batch, or a write that a crash has torn.
     *
     * <p>A batch is written only after the one before it is durable. So the batch at {@code tail} was durable if there
     * is anything after its end, or the header or end of a later batch.
     *
     * @param dirty offset of the last byte that is not zero
     * @param chain the last readable batch
     * @param last the last readable entry
     * @return the last entry of the log that was durable, as far as it is known; empty if this may be a torn write
     */
    public Optional<LogId> durableBehind(long tail, long dirty, Chain chain, LogId last) {
        BatchFormat.Head first = head(tail).orElse(null);
        if (first != null && first.previous().equals(chain) && dirty >= tail + first.length()) {
            return Optional.of(first.end());
        }
        for (long at = find(BatchFormat.MAGIC, tail, dirty); at >= 0; at = find(BatchFormat.MAGIC, at + 1, dirty)) {
            Optional<BatchFormat.Head> later =
                    head(at).filter(head -> head.previous().sequence() > chain.sequence());
            if (later.isPresent()) {
                return later.map(BatchFormat.Head::after);
            }
        }
        for (long at = find(Stamp.BATCH, tail, dirty); at >= 0; at = find(Stamp.BATCH, at + 1, dirty)) {
            long sequence = Stamp.sequence(window.read(at, Stamp.BYTES), Stamp.BATCH, place(at));
            boolean isFollowed = sequence == chain.sequence() + 1 && dirty >= at + Stamp.BYTES;
            if (isFollowed || sequence > chain.sequence() + 1) {
                return Optional.of(lastRecord(tail, dirty + 1).orElse(last));
            }
        }
        return Optional.empty();
    }

    private Optional<LogId> lastRecord(long from, long to) {
        List<LogEntry> found = salvage(from, to).entries();
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(found.get(found.size() - 1).id());
    }

    private long find(int magic, long from, long to) {
        return from > to ? -1 : window.find(magic, from);
    }

    /** Like {@link #at}, but reads the volume again. */
    public Optional<BatchFormat.Link> afresh(long offset) {
        window.forget();
        return at(offset);
    }

    /** Offset of the first readable batch from {@code offset} on, -1 if there is none. */
    public long next(long offset) {
        long at = window.find(BatchFormat.MAGIC, offset);
        while (at >= 0 && at(at).isEmpty()) {
            at = window.find(BatchFormat.MAGIC, at + 1);
        }
        return at;
    }

    public long lastNonZero(long offset) {
        return window.lastNonZero(offset);
    }

    /** Finds intact records between {@code from} and {@code to}, where batches are damaged. */
    public Salvage salvage(long from, long to) {
        List<LogEntry> entries = new ArrayList<>();
        long firstAt = to;
        long at = from;
        while (at + LogEntry.HEADER_BYTES <= to) {
            Optional<LogEntry> entry = record(at, to);
            entry.filter(found -> entries.isEmpty()
                            || found.index() > entries.get(entries.size() - 1).index())
                    .ifPresent(entries::add);
            firstAt = entries.isEmpty() ? to : Math.min(firstAt, at);
            at += entry.map(LogEntry::sizeBytes).orElse(1);
        }
        return new Salvage(floor(from, firstAt, entries), entries);
    }

    /** Index of the entry that the damaged batch at {@code from} follows, from its first record or else its header. */
    private long floor(long from, long firstAt, List<LogEntry> entries) {
        Optional<BatchFormat.Head> head = head(from);
        if (head.isPresent()) {
            return head.get().after().index();
        }
        Bytes header = window.read(from, BatchFormat.MIN_BYTES);
        if (header.length() < BatchFormat.MIN_BYTES) {
            return -1;
        }
        long claimed = header.longAt(BatchFormat.AFTER_INDEX_AT);
        if (entries.isEmpty()) {
            return claimed;
        }
        long beforeFirst = entries.get(0).index() - 1;
        boolean isFirst = firstAt == from + BatchFormat.MIN_BYTES + header.at(BatchFormat.VOTE_LENGTH_AT);
        return isFirst ? beforeFirst : Math.min(beforeFirst, claimed);
    }

    private Optional<LogEntry> record(long at, long to) {
        int length = LogEntry.peekLength(window.read(at, LogEntry.HEADER_BYTES));
        if (length < LogEntry.HEADER_BYTES || at + length > to) {
            return Optional.empty();
        }
        try {
            return Optional.of(LogEntry.parse(window.read(at, length)));
        } catch (CorruptRecordException e) {
            return Optional.empty();
        }
    }
}
