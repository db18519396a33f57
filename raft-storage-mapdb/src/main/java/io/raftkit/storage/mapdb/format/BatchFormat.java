package io.raftkit.storage.mapdb.format;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.segment.Chain;
import io.raftkit.storage.mapdb.segment.Place;
import io.raftkit.storage.mapdb.segment.SegmentChecksum;
import io.raftkit.storage.mapdb.segment.SegmentWriter;
import io.raftkit.storage.mapdb.segment.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The encoding of a {@link Batch}, after the fields of {@link SegmentWriter}. All numbers are big-endian:
 *
 * <pre>
 *   8  int    crc32c     of the place, the header without its checksums, and length and checksum of each record
 *  24  byte   flags      bit 0: reset
 *  25  int    entries    how many
 *  29  long   term       of the entry before the first of these
 *  37  long   index      of the entry before the first of these
 *  45  bytes  hard state see {@link HardStateFormat}
 *      int    crc32c     of the place and the header up to here
 *      bytes  records    see {@link LogEntry}; their checksums are stored XOR {@link SegmentChecksum#salt}
 *      bytes  end        see {@link Stamp}
 * </pre>
 *
 * <p>Each record has a checksum of its own, and the checksum of the batch covers only those. Header and end have their
 * own checksums too: if either is intact, a batch was written here, and the one before it was durable.
 */
public final class BatchFormat {
    /** The header offset of the index of the entry that precedes the batch's entries. */
    public static final int AFTER_INDEX_AT = 37;

    private static final int HARD_STATE_AT = 45;

    /** The header offset of the byte with the length of the voted-for node id. */
    public static final int VOTE_LENGTH_AT = HARD_STATE_AT + HardStateFormat.MIN_BYTES - 1;

    /** Length of a batch without vote and entries. */
    public static final int MIN_BYTES = HARD_STATE_AT + HardStateFormat.MIN_BYTES + Integer.BYTES + Stamp.BYTES;

    /** Length of the longest header. */
    public static final int MAX_HEADER_BYTES = HARD_STATE_AT + HardStateFormat.MAX_BYTES + Integer.BYTES;

    /**
     * The offset after the batch's checksum field. The checksum covers the header before that field, and from this
     * offset on.
     */
    public static final int CHECKED_FROM = 12;

    /** The batch's checksum covers this many bytes of each record: its length and checksum. */
    public static final int RECORD_DIGEST = 8;

    static final int RECORD_CHECKSUM_AT = 4;

    public static final byte RESET = 1;

    private BatchFormat() {}

    /**
     * The header of a batch.
     *
     * @param length of the whole batch, in bytes
     * @param after the entry before the first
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

    /** A decoded batch, with the {@link Chain} that identifies it and the one that identifies the previous batch. */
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
     * Skips each batch's closing {@link Stamp} and the next batch's header, without verifying them.
     *
     * <p>A record cannot be mistaken for an end stamp: it would begin with a length of more than 1 GiB, the limit of a
     * write.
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
        if (header.remaining() < MIN_BYTES || header.getInt() != SegmentWriter.MAGIC) {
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
     * Decodes a batch. Its entries refer to {@code bytes} instead of copying them.
     *
     * @param bytes begin with the whole batch; changed as by {@link #record}
     * @throws CorruptRecordException if it is damaged
     */
    public static Link decode(byte[] bytes, Head head, Place place) throws CorruptRecordException {
        Bytes source = Bytes.wrap(bytes, 0, head.length());
        int end = head.length() - Stamp.BYTES;
        CRC32C crc = place.checksum();
        source.update(crc, 0, SegmentWriter.CHECKSUM_AT);
        source.update(crc, CHECKED_FROM, head.headerBytes() - Integer.BYTES - CHECKED_FROM);
        List<LogEntry> entries = records(bytes, head, place.segment().salt(), crc);
        if ((int) crc.getValue() != head.chain().checksum()) {
            throw new CorruptRecordException("its checksum does not match");
        }
        if (Stamp.sequence(source.slice(end), Stamp.BATCH, place.plus(end))
                != head.chain().sequence()) {
            throw new CorruptRecordException("the stamp at the end of a batch is missing or corrupt");
        }
        Batch batch = new Batch(head.after(), head.reset(), head.hardState(), entries);
        return new Link(batch, source.length(), head.previous(), head.chain());
    }

    /** Decodes the entries between the batch's header and its closing {@link Stamp}. */
    private static List<LogEntry> records(byte[] bytes, Head head, int salt, CRC32C crc) throws CorruptRecordException {
        int end = head.length() - Stamp.BYTES;
        int room = (end - head.headerBytes()) / LogEntry.HEADER_BYTES;
        List<LogEntry> entries = new ArrayList<>(Math.max(0, Math.min(head.entries(), room)));
        int at = head.headerBytes();
        while (at < end) {
            LogEntry entry = record(bytes, at, end, salt);
            crc.update(bytes, at, RECORD_DIGEST);
            entries.add(entry);
            at += entry.sizeBytes();
        }
        if (entries.size() != head.entries()) {
            throw new CorruptRecordException("it holds " + entries.size() + " entries, not " + head.entries());
        }
        return entries;
    }

    /**
     * Decodes the record at {@code at}, which ends at or before {@code end}. Removes the salt from its checksum in
     * {@code bytes}, which the entry shares: each record can be decoded only once.
     *
     * @throws CorruptRecordException if it is damaged, or belongs to another segment
     */
    public static LogEntry record(byte[] bytes, int at, int end, int salt) throws CorruptRecordException {
        if (at + LogEntry.HEADER_BYTES <= end) {
            for (int i = 0; i < Integer.BYTES; i++) {
                bytes[at + RECORD_CHECKSUM_AT + i] ^= (byte) (salt >>> (Integer.SIZE - Byte.SIZE * (i + 1)));
            }
        }
        return LogEntry.parse(Bytes.wrap(bytes, 0, end), at);
    }
}
