package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.segment.Chain;
import io.raftkit.storage.mapdb.segment.Place;
import io.raftkit.storage.mapdb.segment.SegmentChecksum;
import io.raftkit.storage.mapdb.segment.SegmentFrame;
import io.raftkit.storage.mapdb.segment.SegmentKind;
import io.raftkit.storage.mapdb.segment.SegmentSearch;
import io.raftkit.storage.mapdb.segment.SegmentWriter;
import io.raftkit.storage.mapdb.segment.Stamp;
import io.raftkit.storage.mapdb.segment.Tail;
import io.raftkit.storage.mapdb.segment.Window;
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

    private static final int RECORD_TYPE_AT = 8;

    private final SegmentChecksum checksum;
    private final Window window;
    private final SegmentSearch search;

    /**
     * Creates a reader for a segment. The batches that it returns share the window's bytes, and are valid only as long
     * as those bytes are.
     */
    public BatchReader(Window window, SegmentFrame frame) {
        this.window = window;
        this.checksum = frame.checksum();
        this.search =
                new SegmentSearch(window, checksum, frame.kind(), frame.chain().sequence(), at -> head(at).isPresent());
    }

    /** The batch at {@code offset}; empty if there is none, or it is damaged. */
    public Optional<BatchFormat.Link> at(long offset) {
        BatchFormat.Head head = head(offset).orElse(null);
        if (head == null) {
            return Optional.empty();
        }
        Bytes bytes = window.read(offset, head.length());
        if (bytes.length() != head.length()) {
            return Optional.empty();
        }
        try {
            return Optional.of(BatchFormat.decode(window.copy(bytes), head, place(offset)));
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

    /** See {@link Tail#find}. */
    public Tail tail(long offset, Chain last, long marked) {
        return Tail.find(search, offset, last, marked, () -> hasFlippedBit(offset));
    }

    private boolean hasFlippedBit(long offset) {
        return head(offset)
                .map(head -> window.read(offset + head.headerBytes(), head.length() - head.headerBytes() - Stamp.BYTES))
                .filter(records -> FlippedBit.isIn(records, checksum.salt()))
                .isPresent();
    }

    /**
     * The last entry that is known to be lost with a damaged tail.
     *
     * @param last the last readable entry; returned if no later one is known
     */
    public LogId lostUpTo(Tail tail, Chain chain, LogId last) {
        return head(tail.offset())
                .filter(first -> first.previous().equals(chain))
                .map(BatchFormat.Head::end)
                .or(() -> tail.laterHead() < 0
                        ? Optional.empty()
                        : head(tail.laterHead()).map(BatchFormat.Head::after))
                .or(() -> lastRecord(tail.offset(), tail.end()))
                .orElse(last);
    }

    private Optional<LogId> lastRecord(long from, long to) {
        List<LogEntry> found = salvage(from, to).entries();
        return found.isEmpty() ? Optional.empty() : Optional.of(found.getLast().id());
    }

    /** Like {@link #at}, but first discards the buffered bytes, so that it sees concurrent writes. */
    public Optional<BatchFormat.Link> afresh(long offset) {
        window.forget();
        return at(offset);
    }

    /** Offset of the first readable batch from {@code offset} on, -1 if there is none. */
    public long next(long offset) {
        SegmentSearch.Trace trace = search.next(offset, window.size());
        while (trace != null && !(trace.isHead() && at(trace.offset()).isPresent())) {
            trace = search.next(trace.offset() + 1, window.size());
        }
        return trace == null ? -1 : trace.offset();
    }

    /** Finds intact records of this segment between {@code from} and {@code to}, where batches are damaged. */
    public Salvage salvage(long from, long to) {
        List<LogEntry> entries = new ArrayList<>();
        long firstAt = to;
        long at = from;
        while (at + LogEntry.HEADER_BYTES <= to) {
            Optional<LogEntry> entry = record(at, to);
            entry.filter(found -> entries.isEmpty()
                            || found.index() > entries.getLast().index())
                    .ifPresent(entries::add);
            firstAt = entries.isEmpty() ? to : Math.min(firstAt, at);
            at += entry.map(LogEntry::sizeBytes).orElse(1);
        }
        return new Salvage(floor(from, firstAt, entries), entries);
    }

    /**
     * A lower bound for the index of the entry that the damaged batch at {@code from} follows; -1 if unknown. It comes
     * from the header if that is intact, otherwise from the first intact record and the unverified header.
     */
    private long floor(long from, long firstAt, List<LogEntry> entries) {
        Optional<BatchFormat.Head> head = head(from);
        if (head.isPresent()) {
            return head.get().after().index();
        }
        Bytes header = window.read(from, BatchFormat.MIN_BYTES);
        if (header.length() < BatchFormat.MIN_BYTES) {
            return -1;
        }
        long claimed = isOfEarlierUse(header) ? -1 : header.longAt(BatchFormat.AFTER_INDEX_AT);
        if (entries.isEmpty()) {
            return claimed;
        }
        long beforeFirst = entries.getFirst().index() - 1;
        boolean isFirst = firstAt == from + BatchFormat.MIN_BYTES + header.at(BatchFormat.VOTE_LENGTH_AT);
        return isFirst ? beforeFirst : Math.min(beforeFirst, claimed);
    }

    /** Whether these header bytes may be left over from an earlier use of the file, and so cannot be trusted. */
    private boolean isOfEarlierUse(Bytes header) {
        return search.kind() == SegmentKind.REUSED
                && (header.intAt(0) != SegmentWriter.MAGIC
                        || header.longAt(SegmentWriter.SEQUENCE_AT) <= search.before());
    }

    private Optional<LogEntry> record(long at, long to) {
        Bytes header = window.read(at, LogEntry.HEADER_BYTES);
        int length = LogEntry.peekLength(header);
        if (length < LogEntry.HEADER_BYTES || at + length > to || !mayBeRecord(header)) {
            return Optional.empty();
        }
        try {
            return Optional.of(BatchFormat.record(window.read(at, length).toByteArray(), 0, length, checksum.salt()));
        } catch (CorruptRecordException e) {
            return Optional.empty();
        }
    }

    /** A cheap filter that avoids a checksum at most offsets: entry types are small, and no term reaches 2^48. */
    private static boolean mayBeRecord(Bytes header) {
        int typeAndTerm = header.intAt(RECORD_TYPE_AT);
        return typeAndTerm >>> 24 != 0 && (typeAndTerm & 0xF0FFFF00) == 0;
    }
}
