package io.raftkit.storage.mapdb.shared;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.LogEntry;
import io.raftkit.storage.mapdb.files.RootCause;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.segment.SegmentFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One read of a replica's entries, a piece of a segment at a time. */
final class EntryReader {
    /** {@link Run}s that are further apart are read separately, because the gap is mostly other replicas' data. */
    private static final int GAP_BYTES = 256;

    private static final int PIECE_BYTES = 1 << 20;
    private static final int RECORD_INDEX_AT = 17;

    private final Replica replica;
    private final long upTo;
    private final List<LogEntry> entries = new ArrayList<>();
    private long next;
    private long bytesLeft;
    private boolean isFull;

    /** {@link Run}s that are fetched with one read, and their file, which is held open until then. */
    record Piece(SegmentFile file, List<Run> runs) {}

    EntryReader(Replica replica, long after, long upTo, long maxBytes) {
        this.replica = replica;
        this.next = after + 1;
        this.upTo = upTo;
        this.bytesLeft = maxBytes;
        this.isFull = after >= upTo;
    }

    List<LogEntry> entries() {
        return entries;
    }

    /** The {@link Run}s to fetch with the next file read; empty if no more entries are to be read. */
    List<Run> nextRuns(RunIndex index) {
        List<Run> runs = new ArrayList<>();
        long bytes = 0;
        for (int i = index.find(next); i < index.size() && !isFull && next <= upTo; i++) {
            Run run = index.get(i);
            boolean isFirstEntry = entries.isEmpty() && runs.isEmpty();
            // A run longer than Run.MAX_BYTES is a single record, so it is worth reading only if all of it fits.
            long needed = run.length() > Run.MAX_BYTES ? run.length() : LogEntry.HEADER_BYTES;
            boolean follows = runs.isEmpty() ? run.first() <= next : run.first() <= upTo && isNear(runs, run);
            if (!follows || (!isFirstEntry && bytes + needed > bytesLeft)) {
                break;
            }
            runs.add(run);
            bytes += run.recordBytes();
        }
        return runs;
    }

    private static boolean isNear(List<Run> runs, Run run) {
        Run before = runs.getLast();
        return run.segment() == before.segment()
                && run.offset() >= before.end()
                && run.offset() - before.end() <= GAP_BYTES
                && run.end() - runs.getFirst().offset() <= PIECE_BYTES;
    }

    /**
     * Reads the entries of a {@link Piece}, and releases its file.
     *
     * @throws StorageException if an entry is damaged or cannot be read
     */
    void read(Piece piece) {
        try {
            int start = piece.runs().getFirst().offset();
            byte[] bytes = new byte[piece.runs().getLast().end() - start];
            piece.file().volume().getData(start, bytes, 0, bytes.length);
            int salt = SectionFormat.salt(piece.file().salt(), replica.number());
            for (Run run : piece.runs()) {
                readRun(run, bytes, run.offset() - start, salt);
            }
        } catch (CorruptRecordException e) {
            throw new StorageException(name(piece) + " is damaged, or the bytes before it: " + e.getMessage()
                    + ". Replace the disk if it has errors. Give the host an empty directory, and re-add its replicas"
                    + " as learners");
        } catch (RuntimeException e) {
            // After an interrupt, a deleted file cannot be opened again. The next read uses the relocated entries.
            if (!piece.file().isRetired()) {
                throw new StorageException(name(piece) + " cannot be read: " + RootCause.of(e), e);
            }
        } finally {
            piece.file().release();
        }
    }

    private String name(Piece piece) {
        return "entry " + next + " of group " + replica.state().group() + " in "
                + piece.file().path();
    }

    private void readRun(Run run, byte[] piece, int from, int salt) throws CorruptRecordException {
        Bytes bytes = Bytes.wrap(piece, 0, from + run.length());
        // Entries share the read buffer, unless that would keep mostly unrelated data in memory.
        boolean isSparse = run.recordBytes() < run.length() / 2;
        int at = from;
        while (next <= Math.min(upTo, run.last()) && !isFull) {
            at = SectionFormat.nextRecord(bytes, at, replica.number());
            int length = bytes.intAt(at);
            if (length < LogEntry.HEADER_BYTES || length > bytes.length() - at) {
                throw new CorruptRecordException("a record has the invalid length " + length);
            }
            if (bytes.longAt(at + RECORD_INDEX_AT) >= next) {
                add(
                        isSparse
                                ? BatchFormat.record(Arrays.copyOfRange(piece, at, at + length), 0, length, salt)
                                : BatchFormat.record(piece, at, at + length, salt));
            }
            at += length;
        }
    }

    private void add(LogEntry entry) throws CorruptRecordException {
        if (entry.index() != next) {
            throw new CorruptRecordException("there is " + entry + " in its place");
        }
        isFull = !entries.isEmpty() && entry.sizeBytes() > bytesLeft;
        if (!isFull) {
            entries.add(entry);
            bytesLeft -= entry.sizeBytes();
            next++;
        }
    }
}
