package io.raftkit.codec;

import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogId;
import io.raftkit.spi.Envelope;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decodes an AppendEntries with the field order that {@link MessageBody.AppendEntries} writes, without protobuf's
 * temporary objects, and its entries while the rest of the message is still arriving. Also decodes a {@link
 * MessageBody.Acknowledgement}. Leaves any other layout to protobuf. Not thread-safe.
 */
final class AppendEntriesReader {
    private static final int MAX_VARINT_BITS = 63;
    private static final int SEVEN_BITS = 0x7f;

    // Field number and wire type: 0 for a number, 2 for a field with a length.
    private static final int GROUP = 1 << 3 | 2;
    private static final int CLUSTER = 2 << 3 | 2;
    private static final int APPEND_ENTRIES = 14 << 3 | 2;
    private static final int TERM = 1 << 3;
    private static final int ROUND = 2 << 3;
    private static final int PREVIOUS = 3 << 3 | 2;
    private static final int COMMIT_INDEX = 4 << 3;
    private static final int RECORDS = 5 << 3 | 2;
    private static final int RESPONSE = 15 << 3 | 2;
    private static final int SUCCESS = 3 << 3;
    private static final int MATCH = 4 << 3 | 2;
    private static final int PREVIOUS_INDEX = 5 << 3;
    private static final int SENDER = 6 << 3 | 2;
    private static final int DISK_MICROS = 11 << 3;
    private static final int ID_TERM = 1 << 3;
    private static final int ID_INDEX = 2 << 3;

    /** Upper limit for the bytes before the records: 66 bytes of group, 18 of cluster, and 64 for everything else. */
    private static final int MAX_HEAD_BYTES = 160;

    // The first bytes of a frame, how many there are, the position in them, and the length of the frame.
    private final byte[] head = new byte[MAX_HEAD_BYTES];
    private int headBytes;
    private int at;
    private int frameBytes;

    /** Whether the layout is not the expected one. */
    private boolean isUnexpected;

    // The decoded fields.
    private long term;
    private long round;
    private LogId previous = LogId.ZERO;
    private long commitIndex;
    private final EntryRecords records = new EntryRecords();

    /** The decoded message if it is an AppendEntries response; otherwise null. */
    private @Nullable Message response;

    /**
     * The encoded group and cluster of the last message, if it had a cluster: the next message probably begins with the
     * same bytes.
     */
    private byte[] scope = {};

    private GroupId group = GroupId.DEFAULT;
    private ClusterId cluster = ClusterId.NONE;

    /**
     * Decodes the fields before the records and advances the position of {@code piece} past them.
     *
     * @param piece the first bytes of a frame
     * @param length length of the whole frame
     * @return whether this class can decode the message; if not, the position is unchanged
     * @throws IllegalArgumentException if no server sends such a message
     */
    boolean begin(ByteBuffer piece, int length) {
        headBytes = Math.min(piece.remaining(), MAX_HEAD_BYTES);
        piece.get(piece.position(), head, 0, headBytes);
        at = 0;
        frameBytes = length;
        isUnexpected = false;
        boolean isRead = isHeadRead();
        if (isRead) {
            piece.position(piece.position() + at);
        }
        return isRead;
    }

    private boolean isHeadRead() {
        boolean isKnown = scope.length > 0 && startsWithScope();
        int groupBytes = isKnown ? 0 : lengthOf(GROUP);
        int groupAt = at;
        at = isKnown ? scope.length : at + groupBytes;
        ClusterId named = isKnown ? cluster : cluster();
        int scopeBytes = at;
        boolean isResponse = !isAtEnd() && head[at] == RESPONSE;
        int body = lengthOf(isResponse ? RESPONSE : APPEND_ENTRIES);
        if (isUnexpected || body != frameBytes - at) {
            return false;
        }
        term = number(TERM);
        round = number(ROUND);
        response = isResponse ? response() : null;
        previous = isResponse ? LogId.ZERO : logId(PREVIOUS);
        commitIndex = isResponse ? 0 : number(COMMIT_INDEX);
        int bytesOfRecords = isResponse ? 0 : bytesOfRecords();
        if (isUnexpected) {
            return false;
        }
        if (!isKnown) {
            group = GroupId.of(new String(head, groupAt, groupBytes, StandardCharsets.UTF_8));
            cluster = named;
            scope = named.equals(ClusterId.NONE) ? new byte[0] : Arrays.copyOf(head, scopeBytes);
        }
        records.begin(bytesOfRecords, previous, term);
        return true;
    }

    /** Decodes the remaining fields of an AppendEntries response. They must end exactly at the end of the frame. */
    private Message response() {
        boolean success = number(SUCCESS) != 0;
        LogId match = logId(MATCH);
        long index = number(PREVIOUS_INDEX);
        Incarnation sender = new Incarnation(uuid(SENDER));
        long micros = number(DISK_MICROS);
        isUnexpected |= at != frameBytes || (term | round | index | micros) < 0;
        return new Message.AppendEntriesResponse(
                term, round, success, match, index, sender, "", Levels.NONE, false, micros);
    }

    private boolean startsWithScope() {
        int count = scope.length;
        return count <= headBytes && Arrays.equals(head, 0, count, scope, 0, count);
    }

    /** Reads all bytes of {@code next}, the next piece of the frame. */
    void take(ByteBuffer next) throws CorruptRecordException {
        records.take(next);
    }

    /** The decoded message. All its bytes must have been taken. */
    Envelope finish() throws CorruptRecordException {
        Message message = response == null
                ? MessageDecoder.appendEntries(term, round, previous, records.finish(), commitIndex)
                : response;
        return new Envelope(group, cluster, message);
    }

    private ClusterId cluster() {
        if (isAtEnd() || head[at] != CLUSTER) {
            return ClusterId.NONE;
        }
        return new ClusterId(uuid(CLUSTER));
    }

    private UUID uuid(int tag) {
        if (lengthOf(tag) != WireValues.UUID_BYTES) {
            isUnexpected = true;
            return ClusterId.NONE.value();
        }
        Bytes value = Bytes.wrap(head, at, WireValues.UUID_BYTES);
        at += WireValues.UUID_BYTES;
        return new UUID(value.longAt(0), value.longAt(Long.BYTES));
    }

    private LogId logId(int tag) {
        int length = lengthOf(tag);
        int end = at + length;
        long ofTerm = at < end ? number(ID_TERM) : 0;
        long index = at < end ? number(ID_INDEX) : 0;
        isUnexpected |= at != end || ofTerm < 0 || index < 0;
        return isUnexpected ? LogId.ZERO : new LogId(ofTerm, index);
    }

    /** Reads the length of the log records. They must end exactly at the end of the frame. */
    private int bytesOfRecords() {
        if (at == frameBytes) {
            return 0;
        }
        int length = lengthOf(RECORDS);
        isUnexpected |= length != frameBytes - at;
        return length;
    }

    /**
     * The length of a mandatory field, which must end within the frame; 0 if it is invalid. Only the AppendEntries body
     * and its records may extend beyond the bytes in {@link #head}.
     */
    private int lengthOf(int tag) {
        if (isAtEnd() || head[at] != tag) {
            isUnexpected = true;
            return 0;
        }
        at++;
        long length = varint();
        int most = (tag == RECORDS || tag == APPEND_ENTRIES ? frameBytes : headBytes) - at;
        if (isUnexpected || length < 0 || length > most) {
            isUnexpected = true;
            return 0;
        }
        return (int) length;
    }

    /** An optional number; 0 if the next field is another one. */
    private long number(int tag) {
        if (isAtEnd() || head[at] != tag) {
            return 0;
        }
        at++;
        return varint();
    }

    private long varint() {
        if (!isAtEnd() && head[at] >= 0) {
            return head[at++];
        }
        long value = 0;
        for (int shift = 0; shift <= MAX_VARINT_BITS && !isAtEnd(); shift += Byte.SIZE - 1) {
            byte next = head[at++];
            value |= (long) (next & SEVEN_BITS) << shift;
            if (next >= 0) {
                return value;
            }
        }
        isUnexpected = true;
        return 0;
    }

    private boolean isAtEnd() {
        return isUnexpected || at >= headBytes;
    }
}
