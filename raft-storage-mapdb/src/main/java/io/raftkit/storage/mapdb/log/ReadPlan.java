package io.raftkit.storage.mapdb.log;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.format.BatchFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file positions of the entries to read. The plan is made under the lock of {@link Segments}, and read without it,
 * while other threads write to the log. This is safe: {@link #read} keeps the segments open, and the file of an open
 * segment is not reused.
 */
final class ReadPlan {
    /** Runs of records (see {@link SparseIndex}) that are at most this far apart are fetched with a single read. */
    private static final int GAP_BYTES = 4096;

    private static final int PIECE_BYTES = 8 << 20;

    /**
     * Consecutive entries of one segment.
     *
     * @param base index of the entry before the segment's first
     * @param from number, in the segment, of the first entry to read
     * @param to number of the first entry after them
     * @param runs the runs that hold them, and possibly others before and after them
     */
    private record Extent(Segment segment, long base, int from, int to, List<SparseIndex.Run> runs) {}

    private final long maxBytes;
    private final List<Extent> extents = new ArrayList<>();
    private long lastIndex;
    /** A lower bound for the total size of the planned entries. */
    private long bytes;

    private boolean full;
    private @Nullable Segment unread;

    ReadPlan(long after, long maxBytes) {
        this.lastIndex = after;
        this.maxBytes = maxBytes;
    }

    /** Index of the last planned entry. */
    long lastIndex() {
        return lastIndex;
    }

    /** Whether the plan has reached {@code maxBytes}, or the next entry would exceed it. */
    boolean isFull() {
        return full;
    }

    /** Adds the segment's next entries before number {@code end} (from 0), as far as {@code maxBytes} allows. */
    void add(Segment segment, int end) {
        long base = segment.floor().index();
        int from = (int) (lastIndex - base);
        List<SparseIndex.Run> runs = new ArrayList<>();
        int to = from;
        for (int next = segment.index().runWith(from); to < end && !full; next++) {
            SparseIndex.Run run = segment.index().run(next);
            full = isTooMuch(run, to > from || !extents.isEmpty());
            if (!full) {
                // Only runs that are read completely count: the size of a part is not known before it is read.
                bytes += run.first() == to && run.next() <= end ? run.recordBytes() : 0;
                full = bytes >= maxBytes;
                runs.add(run);
                to = Math.min(end, run.next());
            }
        }
        if (to > from) {
            extents.add(new Extent(segment, base, from, to, runs));
            lastIndex = base + to;
        }
    }

    /** Keeps the planned segments open until {@link #read} releases them. */
    void acquire() {
        extents.forEach(extent -> extent.segment().file().acquire());
    }

    /** Marks the plan as incomplete: {@code segment}, which recovery skipped, must be scanned first. */
    void needs(Segment segment) {
        unread = segment;
    }

    /**
     * The segment, skipped by recovery, that must be scanned before the plan can be completed; null if the plan is
     * complete.
     */
    @Nullable
    Segment unread() {
        return unread;
    }

    /** Whether the run is a single record that would take a non-empty plan beyond {@code maxBytes}. */
    private boolean isTooMuch(SparseIndex.Run run, boolean anyIsPlanned) {
        return anyIsPlanned && run.isSingle() && bytes + run.recordBytes() > maxBytes;
    }

    /**
     * Reads the planned entries, as far as the limit allows. Must be called exactly once.
     *
     * @throws StorageException if an entry is damaged
     */
    List<LogEntry> read() {
        Found found = new Found(maxBytes);
        int done = 0;
        try {
            for (; done < extents.size() && !found.isFull(); done++) {
                if (!read(extents.get(done), found)) {
                    return List.of();
                }
                extents.get(done).segment().file().release();
            }
            return found.entries();
        } finally {
            for (Extent left : extents.subList(done, extents.size())) {
                left.segment().file().release();
            }
        }
    }

    /** Collects entries up to the limit, but at least one. */
    private static final class Found {
        private final List<LogEntry> entries = new ArrayList<>();
        private final long maxBytes;
        private long bytes;
        private boolean full;

        Found(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** Whether a record of this length is within the limit; if not, no more entries are added. */
        boolean fits(int length) {
            full |= !entries.isEmpty() && bytes + length > maxBytes;
            return !full;
        }

        void add(LogEntry entry) {
            if (fits(entry.sizeBytes())) {
                entries.add(entry);
                bytes += entry.sizeBytes();
                full = bytes >= maxBytes;
            }
        }

        boolean isFull() {
            return full;
        }

        List<LogEntry> entries() {
            return entries;
        }
    }

    /**
     * Reads an extent into {@code found}. Returns false if that fails and the segment was deleted by compaction
     * meanwhile.
     */
    private static boolean read(Extent extent, Found found) {
        try {
            int done = 0;
            while (done < extent.runs().size() && !found.isFull()) {
                int end = endOfPiece(extent.runs(), done);
                readPiece(extent, extent.runs().subList(done, end), found);
                done = end;
            }
            return true;
        } catch (RuntimeException e) {
            if (extent.segment().file().isRetired()) {
                return false;
            }
            throw e instanceof StorageException
                    ? e
                    : new StorageException(
                            "cannot read " + extent.segment().file().path() + ": " + e, e);
        }
    }

    private static int endOfPiece(List<SparseIndex.Run> runs, int from) {
        int to = from + 1;
        while (to < runs.size()
                && runs.get(to).offset() - runs.get(to - 1).end() <= GAP_BYTES
                && runs.get(to).end() - runs.get(from).offset() <= PIECE_BYTES) {
            to++;
        }
        return to;
    }

    private static void readPiece(Extent extent, List<SparseIndex.Run> runs, Found found) {
        int start = runs.getFirst().offset();
        byte[] piece = new byte[runs.getLast().end() - start];
        extent.segment().file().volume().getData(start, piece, 0, piece.length);
        int salt = extent.segment().file().salt();
        for (SparseIndex.Run run : runs) {
            readRun(new Records(piece, run.offset() - start, run.length(), salt), run, extent, found);
        }
    }

    /** The bytes of a {@link SparseIndex.Run}, within a larger buffer that was read from the file. */
    private static final class Records {
        private final byte[] piece;
        private final int from;
        private final int salt;
        private final Bytes bytes;

        Records(byte[] piece, int from, int length, int salt) {
            this.piece = piece;
            this.from = from;
            this.salt = salt;
            this.bytes = Bytes.wrap(piece, from, length);
        }

        LogEntry parse(int at) throws CorruptRecordException {
            return BatchFormat.record(piece, from + at, from + bytes.length(), salt);
        }
    }

    private static void readRun(Records records, SparseIndex.Run run, Extent extent, Found found) {
        Bytes bytes = records.bytes;
        int number = run.first();
        int at = 0;
        while (number < extent.from()) {
            at = BatchFormat.nextRecord(bytes, at);
            at += lengthToSkip(bytes.slice(at), extent, extent.base() + 1 + number);
            number++;
        }
        int end = Math.min(run.next(), extent.to());
        at = BatchFormat.nextRecord(bytes, at);
        while (number < end && found.fits(LogEntry.peekLength(bytes.slice(at)))) {
            LogEntry entry = entry(records, at, run, extent, number);
            found.add(entry);
            at = BatchFormat.nextRecord(bytes, at + entry.sizeBytes());
            number++;
        }
    }

    private static LogEntry entry(Records records, int at, SparseIndex.Run run, Extent extent, int number) {
        try {
            return parse(records, at, extent, extent.base() + 1 + number);
        } catch (StorageException e) {
            if (number == extent.from()) {
                checkSkipped(records, run, extent);
            }
            throw e;
        }
    }

    /** Reports a damaged entry before the requested one: its wrong length may be the reason for the failure. */
    private static void checkSkipped(Records records, SparseIndex.Run run, Extent extent) {
        int at = 0;
        for (int number = run.first(); number < extent.from(); number++) {
            at = BatchFormat.nextRecord(records.bytes, at);
            at += parse(records, at, extent, extent.base() + 1 + number).sizeBytes();
        }
    }

    /** Length of an entry that is only skipped. Its other fields are not verified. */
    private static int lengthToSkip(Bytes records, Extent extent, long index) {
        int length = LogEntry.peekLength(records);
        if (length < LogEntry.HEADER_BYTES || length > records.length()) {
            throw damaged(extent, index, "its length is " + length);
        }
        return length;
    }

    private static LogEntry parse(Records records, int at, Extent extent, long index) {
        try {
            LogEntry entry = records.parse(at);
            if (entry.index() == index) {
                return entry;
            }
            throw damaged(extent, index, "there is " + entry + " in its place");
        } catch (CorruptRecordException e) {
            throw damaged(extent, index, String.valueOf(e.getMessage()));
        }
    }

    private static StorageException damaged(Extent extent, long index, String problem) {
        Path file = extent.segment().file().path();
        return new StorageException("entry " + index + " in " + file + " is damaged, or a record before it: " + problem
                + ". Replace the disk if it has errors. Give the node an empty directory and re-add it as a learner."
                + " Restore a copy only if it was made after the node last stopped");
    }
}
