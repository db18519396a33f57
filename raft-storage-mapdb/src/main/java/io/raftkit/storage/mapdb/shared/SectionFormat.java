package io.raftkit.storage.mapdb.shared;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.format.BatchEncoder;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.format.FlippedBit;
import io.raftkit.storage.mapdb.format.HardStateFormat;
import io.raftkit.storage.mapdb.segment.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a {@link Section}. All numbers are big-endian:
 *
 * <pre>
 *   0  int    replica      the replica's number, with the highest bit set to tell a section from a record or {@link
 *                          Stamp}, which begin with a positive int
 *   4  byte   flags        bits 0 and 1: kind; bit 2: reset; bit 3: has a state
 *   5  byte   header       its length, unsigned
 *   6  int    records      their length
 *  10  long   term         of the entry before the section's first record; 0 if the kind is COPY
 *  18  long   index        of that entry
 *  26  bytes  hard state   see {@link HardStateFormat}
 *      bytes  state        only with bit 3, see {@link Section.State}: term and index of the entry before the log's
 *                          first, incarnation, length of the group's name (byte), name
 *      bytes  records      see {@link LogEntry}; their checksums are stored XOR {@link #salt}
 * </pre>
 */
final class SectionFormat {
    private static final int HEADER_LENGTH_AT = 5;
    private static final int RECORDS_LENGTH_AT = 6;
    private static final int HARD_STATE_AT = 26;
    private static final int STATE_BYTES = 4 * Long.BYTES + 1;
    private static final int KIND = 3;
    private static final int RESET = 4;
    private static final int HAS_STATE = 8;

    /** Odd, so that all replicas have different salts. */
    private static final int SALT_FACTOR = 0x85EBCA6B;

    private static final List<Section.Kind> KINDS = List.of(Section.Kind.values());

    private SectionFormat() {}

    /** A decoded section, and its length. */
    record Decoded(Section section, int length) {}

    /**
     * The value that is XORed with a record's checksum, so that it is valid only in its segment and for its replica.
     */
    static int salt(int segmentSalt, int replica) {
        return segmentSalt ^ (replica * SALT_FACTOR);
    }

    /**
     * The length of a section's header. {@code stateOf} is the group in its {@link Section.State}, or null if it has
     * none.
     */
    static int headerBytes(HardState hardState, @Nullable GroupId stateOf) {
        int state = stateOf == null ? 0 : STATE_BYTES + stateOf.value().length();
        return HARD_STATE_AT + HardStateFormat.length(hardState) + state;
    }

    static int headerBytes(Section section) {
        Section.State state = section.state();
        return headerBytes(section.change().hardState(), state == null ? null : state.group());
    }

    static long length(Section section) {
        return headerBytes(section) + LogEntry.sizeBytes(section.change().entries());
    }

    /** Encodes a section, and adds its header and each record's length and checksum to {@code crc}. */
    static void put(Section section, ByteBuffer target, CRC32C crc, int segmentSalt) {
        Batch change = section.change();
        Section.State state = section.state();
        int at = target.position();
        int flags = KINDS.indexOf(section.kind()) | (change.reset() ? RESET : 0) | (state == null ? 0 : HAS_STATE);
        target.putInt(section.replica() | Integer.MIN_VALUE).put((byte) flags).put((byte) headerBytes(section));
        target.putInt((int) LogEntry.sizeBytes(change.entries()));
        target.putLong(change.after().term()).putLong(change.after().index());
        HardStateFormat.put(target, change.hardState());
        if (state != null) {
            UUID incarnation = state.incarnation().value();
            byte[] name = state.group().value().getBytes(US_ASCII);
            target.putLong(state.base().term()).putLong(state.base().index());
            target.putLong(incarnation.getMostSignificantBits()).putLong(incarnation.getLeastSignificantBits());
            target.put((byte) name.length).put(name);
        }
        BatchEncoder.update(crc, target, at, target.position());
        BatchEncoder.putRecords(change.entries(), target, crc, salt(segmentSalt, section.replica()));
    }

    /**
     * Decodes the section at the position of {@code source}, which wraps {@code bytes}. Its entries share the
     * array. Throws any RuntimeException if the header is damaged.
     */
    static Decoded get(byte[] bytes, ByteBuffer source, CRC32C crc, int segmentSalt) throws CorruptRecordException {
        int at = source.position();
        int replica = source.getInt() & Integer.MAX_VALUE;
        int flags = source.get();
        int headerBytes = Byte.toUnsignedInt(source.get());
        int length = Math.addExact(headerBytes, source.getInt());
        LogId after = new LogId(source.getLong(), source.getLong());
        HardState hardState = HardStateFormat.get(source);
        Section.State state = (flags & HAS_STATE) == 0 ? null : state(source);
        if (source.position() != at + headerBytes || length < headerBytes || length > source.limit() - at) {
            throw new CorruptRecordException("the lengths in a section's header do not match its content");
        }
        crc.update(bytes, at, headerBytes);
        List<LogEntry> entries = new ArrayList<>();
        for (int next = at + headerBytes; next < at + length; ) {
            LogEntry entry = BatchFormat.record(bytes, next, at + length, salt(segmentSalt, replica));
            crc.update(bytes, next, BatchFormat.RECORD_DIGEST);
            entries.add(entry);
            next += entry.sizeBytes();
        }
        source.position(at + length);
        Batch change = new Batch(after, (flags & RESET) != 0, hardState, entries);
        return new Decoded(new Section(replica, KINDS.get(flags & KIND), change, state), length);
    }

    /** Whether one of these unverified sections has a {@link FlippedBit}. */
    static boolean hasFlippedBit(Bytes sections, int segmentSalt) {
        for (int at = 0; at + HARD_STATE_AT <= sections.length(); ) {
            int from = at + (sections.at(at + HEADER_LENGTH_AT) & 0xff);
            int length = sections.intAt(at + RECORDS_LENGTH_AT);
            if (from < at + HARD_STATE_AT || length < 0 || length > sections.length() - from) {
                return false;
            }
            if (FlippedBit.isIn(
                    sections.slice(from, length), salt(segmentSalt, sections.intAt(at) & Integer.MAX_VALUE))) {
                return true;
            }
            at = from + length;
        }
        return false;
    }

    private static Section.State state(ByteBuffer source) {
        LogId base = new LogId(source.getLong(), source.getLong());
        Incarnation incarnation = new Incarnation(new UUID(source.getLong(), source.getLong()));
        byte[] name = new byte[source.get()];
        source.get(name);
        return new Section.State(GroupId.of(new String(name, US_ASCII)), incarnation, base);
    }

    /**
     * Returns the offset of a replica's next record. Skips the ends and headers of batches, the headers of the
     * replica's sections, and other replicas' sections. These are not verified; if they are damaged, no valid record is
     * at the result.
     */
    static int nextRecord(Bytes source, int from, int replica) throws CorruptRecordException {
        long at = from;
        while (at + LogEntry.HEADER_BYTES <= source.length()) {
            int first = source.intAt((int) at);
            if (first == Stamp.BATCH) {
                at += SharedBatch.FRAME_BYTES;
            } else if (first < 0) {
                boolean isOwn = (first & Integer.MAX_VALUE) == replica;
                long records = isOwn ? 0 : Integer.toUnsignedLong(source.intAt((int) at + RECORDS_LENGTH_AT));
                at += Math.max(1, source.at((int) at + HEADER_LENGTH_AT) & 0xff) + records;
            } else {
                return (int) at;
            }
        }
        throw new CorruptRecordException("the entry's record is not at the expected position");
    }
}
