package io.raftkit.codec;

import io.raftkit.model.Configuration;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the entries of an AppendEntries: consecutive log records, which may arrive in pieces of any size. Each
 * payload is copied to its own array, so that an entry that is kept does not keep other bytes alive.
 *
 * <p>Verifies the checksum of each entry, and that the entries can be part of a leader's log. Not thread-safe; reused
 * for successive messages.
 */
final class EntryRecords {
    private int bytesLeft;
    private long lastTerm;
    private long lastIndex;
    private long leaderTerm;

    // The current record: its header and payload, and how many bytes of each have arrived.
    private final byte[] header = new byte[LogEntry.HEADER_BYTES];
    private int headerBytes;
    private byte @Nullable [] payload;
    private int payloadBytes;

    private @Nullable LogEntry first;
    private @Nullable List<LogEntry> all;

    /**
     * Begins the records of a message.
     *
     * @param bytes total length of the records
     * @param previous the entry that the first one must follow
     * @param term the leader's term, which no entry's term may exceed
     */
    void begin(int bytes, LogId previous, long term) {
        bytesLeft = bytes;
        lastTerm = previous.term();
        lastIndex = previous.index();
        leaderTerm = term;
        headerBytes = 0;
        payload = null;
        first = null;
        all = null;
    }

    /**
     * Reads all bytes of {@code piece}, which may be reused afterwards.
     *
     * @throws CorruptRecordException if a record is corrupt
     * @throws IllegalArgumentException if the entries cannot be part of a leader's log
     */
    void take(ByteBuffer piece) throws CorruptRecordException {
        while (piece.hasRemaining()) {
            byte[] target = payload;
            if (target == null) {
                int count = Math.min(header.length - headerBytes, piece.remaining());
                piece.get(header, headerBytes, count);
                headerBytes += count;
                if (headerBytes < header.length) {
                    return;
                }
                target = allocate();
            }
            int count = Math.min(target.length - payloadBytes, piece.remaining());
            piece.get(target, payloadBytes, count);
            payloadBytes += count;
            if (payloadBytes == target.length) {
                payload = null;
                headerBytes = 0;
                add(LogEntry.parse(header, target));
            }
        }
    }

    private byte[] allocate() throws CorruptRecordException {
        int length = LogEntry.checkedLength(header, bytesLeft);
        bytesLeft -= length;
        byte[] target = new byte[length - header.length];
        payload = target;
        payloadBytes = 0;
        return target;
    }

    private void add(LogEntry entry) {
        check(entry);
        lastTerm = entry.term();
        lastIndex = entry.index();
        if (all != null) {
            all.add(entry);
        } else if (first != null) {
            // Estimate the capacity by assuming that all entries have the same size.
            all = new ArrayList<>(2 + bytesLeft / entry.sizeBytes());
            all.add(first);
            all.add(entry);
        } else {
            first = entry;
        }
    }

    private void check(LogEntry entry) {
        if (entry.index() != lastIndex + 1 || entry.term() < lastTerm) {
            throw new IllegalArgumentException(entry.id() + " cannot follow " + new LogId(lastTerm, lastIndex));
        }
        if (entry.term() < 1 || entry.term() > leaderTerm) {
            throw new IllegalArgumentException(entry.id() + " cannot be in a log of term " + leaderTerm);
        }
        if (entry.type() == EntryType.CONFIGURATION) {
            Configuration.decode(entry.payload());
        }
    }

    /**
     * The entries. All their bytes must have been taken.
     *
     * @throws CorruptRecordException if the last record is incomplete
     */
    List<LogEntry> finish() throws CorruptRecordException {
        if (bytesLeft > 0) {
            throw new CorruptRecordException(bytesLeft + " bytes after the last record are not a record");
        }
        List<LogEntry> several = all;
        LogEntry only = first;
        all = null;
        first = null;
        if (several != null) {
            return Collections.unmodifiableList(several);
        }
        return only == null ? List.of() : List.of(only);
    }
}
