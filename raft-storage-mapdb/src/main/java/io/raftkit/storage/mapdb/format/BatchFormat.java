package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The encoding of a {@link Batch}. All numbers are big-endian:
 *
 * <pre>
 *   0  int    magic      "RKGP"
 *   4  int    length     of the whole batch, in bytes
 *   8  int    crc32c     of the place, the header without its checksums, and length and checksum of each record
 *  12  int    previous   checksum of the batch before it, 0 for the first of all
 *  16  long   sequence   counts the batches of the whole log from 1
 *  24  byte   flags      bit 0: reset
 *  25  int    entries    how many
 *  29  long   term       of the entry before the first of these
 *  37  long   index      of the entry before the first of these
 *  45  bytes  hard state see {@link HardStateFormat}
 *      int    crc32c     of the place and the header up to here
 *      bytes  records    see {@link LogEntry}
 *      bytes  end        see {@link Stamp}
 * </pre>
 *
 * <p>Each record has a checksum of its own, and the checksum of the batch covers only those. Header and end have their
 * own checksums too: if either is intact, a batch was written here, and the one before it was durable.
 */
public final class BatchFormat {
    public static final int MAGIC = 0x524B4750;

    /** Offset of the index of the entry before the first. */
    public static final int AFTER_INDEX_AT = 37;

    private static final int HARD_STATE_AT = 45;

    /** Offset of the length of the vote. */
    public static final int VOTE_LENGTH_AT = HARD_STATE_AT + HardStateFormat.MIN_BYTES - 1;

    /** Length of a batch without vote and entries. */
    public static final int MIN_BYTES = HARD_STATE_AT + HardStateFormat.MIN_BYTES + Integer.BYTES + Stamp.BYTES;

    /** Length of the longest header. */
    public static final int MAX_HEADER_BYTES = HARD_STATE_AT + HardStateFormat.MAX_BYTES + Integer.BYTES;

    /** Offset of the checksum, which covers the bytes before it, and those from {@link #CHECKED_FROM} on. */
    public static final int CHECKSUM_AT = 8;

    public static final int CHECKED_FROM = 12;

    /** The batch's checksum covers this many bytes of each record: its length and checksum. */
    public static final int RECORD_DIGEST = 8;

    public static final byte RESET = 1;

    private BatchFormat() {}

    /**
     * The header of a batch.
     *
     * @param length of the whole batch, in bytes
     * @param headerBytes length of the header
     * @param after the entry before the first
     * @param entries number of entries
     */
    public record Head(
            int length,
            int headerBytes,
            Chain previous,
            Chain chain,
            boolean reset,
            LogId after,
            int entries,
            HardState hardState) {
        /** The end of the log after this batch. The term is an upper bound: the header does not have the exact one. */
        public LogId end() {
            return entries == 0 ? after : new LogId(hardState.term(), after.index() + entries);
        }
    }

    /** A decoded batch, its identity, and that of the batch before it. */
    public record Link(Batch batch, int length, Chain previous, Chain chain) {
        /** Length of the header. */
        public int headerBytes() {
            return BatchFormat.headerBytes(batch.hardState());
        }
    }

    /** Length of an encoded batch with entries of {@code entryBytes} in all. */
    public static long length(HardState hardState, long entryBytes) {
        return headerBytes(hardState) + entryBytes + Stamp.BYTES;
    }

    /** Length of the header. */
    public static int headerBytes(HardState hardState) {
        return HARD_STATE_AT + HardStateFormat.length(hardState) + Integer.BYTES;
    }

    /**
     * Skips ends and headers of batches, which are not verified.
     *
     * <p>A record cannot be mistaken for an end: it would begin with a length of more than 1 GiB, the limit of a write.
     *
     * @return offset of the next record from {@code at} on, at most the length of {@code source}
     */
    public static int nextRecord(Bytes source, int at) {
        int next = at;
        while (next + MIN_BYTES <= source.length() && source.intAt(next) == Stamp.BATCH) {
            next += MIN_BYTES + (source.at(next + Stamp.BYTES + VOTE_LENGTH_AT) & 0xff);
        }
        return Math.min(next, source.length());
    }

    /**
     * Decodes the header at the start of {@code source}.
     *
     * @throws CorruptRecordException if there is none, or it is damaged
     */
    public static Head head(Bytes source, Place place) throws CorruptRecordException {
        ByteBuffer header = source.asByteBuffer();
        if (header.remaining() < MIN_BYTES || header.getInt() != MAGIC) {
            throw new CorruptRecordException("no batch starts here");
        }
        try {
            int length = header.getInt();
            int checksum = header.getInt();
            int previous = header.getInt();
            long sequence = header.getLong();
            byte flags = header.get();
            int entries = header.getInt();
            LogId after = new LogId(header.getLong(), header.getLong());
            HardState hardState = HardStateFormat.get(header);
            int checked = header.position();
            CRC32C crc = place.checksum();
            source.update(crc, 0, checked);
            if (header.getInt() != (int) crc.getValue()) {
                throw new CorruptRecordException("the checksum of its header does not match");
            }
            Chain before = new Chain(sequence - 1, previous);
            Chain chain = new Chain(sequence, checksum);
            return new Head(length, header.position(), before, chain, (flags & RESET) != 0, after, entries, hardState);
        } catch (RuntimeException e) {
            // The position of the checksum depends on fields that are decoded before it can be verified.
            throw new CorruptRecordException("its header cannot be read: " + e);
        }
    }

    /**
     * Decodes a batch, which shares the bytes of {@code source}.
     *
     * @param source exactly the batch
     * @param head its header
     * @throws CorruptRecordException if it is damaged
     */
    public static Link decode(Bytes source, Head head, Place place) throws CorruptRecordException {
        if (head.length() != source.length()) {
            throw new CorruptRecordException("it has " + head.length() + " bytes, not " + source.length());
        }
        int end = head.length() - Stamp.BYTES;
        CRC32C crc = place.checksum();
        source.update(crc, 0, CHECKSUM_AT);
        source.update(crc, CHECKED_FROM, head.headerBytes() - Integer.BYTES - CHECKED_FROM);
        List<LogEntry> entries = records(source.slice(0, end), head, crc);
        if ((int) crc.getValue() != head.chain().checksum()) {
            throw new CorruptRecordException("its checksum does not match");
        }
        if (Stamp.sequence(source.slice(end), Stamp.BATCH, place.plus(end))
                != head.chain().sequence()) {
            throw new CorruptRecordException("its end is not there");
        }
        Batch batch = new Batch(head.after(), head.reset(), head.hardState(), entries);
        return new Link(batch, source.length(), head.previous(), head.chain());
    }

    /** Decodes the records, from the header to the end of {@code source}. */
    private static List<LogEntry> records(Bytes source, Head head, CRC32C crc) throws CorruptRecordException {
        int room = (source.length() - head.headerBytes()) / LogEntry.HEADER_BYTES;
        List<LogEntry> entries = new ArrayList<>(Math.max(0, Math.min(head.entries(), room)));
        int at = head.headerBytes();
        while (at < source.length()) {
            LogEntry entry = LogEntry.parse(source, at);
            source.update(crc, at, RECORD_DIGEST);
            entries.add(entry);
            at += entry.sizeBytes();
        }
        if (entries.size() != head.entries()) {
            throw new CorruptRecordException("it holds " + entries.size() + " entries, not " + head.entries());
        }
        return entries;
    }
}
