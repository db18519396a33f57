package io.raftkit.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.raftkit.codec.v1.AppendEntriesResponseV1;
import io.raftkit.codec.v1.AppendEntriesV1;
import io.raftkit.codec.v1.EnvelopeV1;
import io.raftkit.codec.v1.LogIdV1;
import io.raftkit.codec.v1.SnapshotPieceV1;
import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The field of {@code EnvelopeV1} that holds the message itself. Its first fields are written at once; the payload that
 * follows them is written later, in parts.
 */
sealed interface MessageBody {
    /** The field number in the envelope. */
    int number();

    /** Length of the fields before the payload. */
    int fieldsBytes();

    /** Writes the fields before the payload. */
    void writeFields(CodedOutputStream output) throws IOException;

    /** The field number of the payload, larger than those before it; 0 if the payload is not a single field. */
    int payloadNumber();

    /** Length of the payload. */
    long payloadBytes();

    /** The number of parts in which the payload can be written. */
    int payloadParts();

    /** Length of a part. */
    int payloadPartBytes(int part);

    /** Writes the parts from {@code from} (inclusive) to {@code to} (exclusive). */
    void writePayload(int from, int to, ByteBuffer target);

    private static int logIdBytes(LogId id) {
        return numberBytes(LogIdV1.TERM_FIELD_NUMBER, id.term()) + numberBytes(LogIdV1.INDEX_FIELD_NUMBER, id.index());
    }

    /** Protobuf omits fields with the value 0. */
    private static int numberBytes(int fieldNumber, long value) {
        return value == 0 ? 0 : CodedOutputStream.computeInt64Size(fieldNumber, value);
    }

    private static void writeNumber(CodedOutputStream output, int fieldNumber, long value) throws IOException {
        if (value != 0) {
            output.writeInt64(fieldNumber, value);
        }
    }

    private static void writeLogId(CodedOutputStream output, int fieldNumber, LogId id) throws IOException {
        EncodedMessage.writePrefix(output, fieldNumber, logIdBytes(id));
        writeNumber(output, LogIdV1.TERM_FIELD_NUMBER, id.term());
        writeNumber(output, LogIdV1.INDEX_FIELD_NUMBER, id.index());
    }

    /**
     * A message that protobuf writes as a whole.
     *
     * @param number its field number in the envelope
     * @param fields its fields, which may share the bytes of commands
     */
    record Protobuf(int number, MessageLite fields) implements MessageBody {
        @Override
        public int fieldsBytes() {
            return 0;
        }

        @Override
        public void writeFields(CodedOutputStream output) {
            // the payload contains all fields
        }

        @Override
        public int payloadNumber() {
            return 0;
        }

        @Override
        public long payloadBytes() {
            return fields.getSerializedSize();
        }

        /** Protobuf can only write the message as a whole. */
        @Override
        public int payloadParts() {
            return 1;
        }

        @Override
        public int payloadPartBytes(int part) {
            return fields.getSerializedSize();
        }

        @Override
        public void writePayload(int from, int to, ByteBuffer target) {
            CodedOutputStream output = CodedOutputStream.newInstance(target);
            try {
                fields.writeTo(output);
                output.flush();
            } catch (IOException e) {
                throw new IllegalStateException(
                        "the message is longer than the " + payloadBytes() + " bytes that were computed", e);
            }
        }
    }

    /**
     * {@code AppendEntriesV1}, written field by field because most bytes under load are in these messages: the result
     * is the same as protobuf's, but without its temporary objects. {@link AppendEntriesReader} reads it.
     */
    record AppendEntries(Message.AppendEntries message, long payloadBytes) implements MessageBody {
        static AppendEntries of(Message.AppendEntries message) {
            return new AppendEntries(message, LogEntry.sizeBytes(message.entries()));
        }

        @Override
        public int number() {
            return EnvelopeV1.APPEND_ENTRIES_FIELD_NUMBER;
        }

        @Override
        public int fieldsBytes() {
            int previous = logIdBytes(message.previous());
            return numberBytes(AppendEntriesV1.TERM_FIELD_NUMBER, message.term())
                    + numberBytes(AppendEntriesV1.ROUND_FIELD_NUMBER, message.round())
                    + CodedOutputStream.computeTagSize(AppendEntriesV1.PREVIOUS_FIELD_NUMBER)
                    + CodedOutputStream.computeUInt32SizeNoTag(previous)
                    + previous
                    + numberBytes(AppendEntriesV1.COMMIT_INDEX_FIELD_NUMBER, message.commitIndex());
        }

        @Override
        public void writeFields(CodedOutputStream output) throws IOException {
            writeNumber(output, AppendEntriesV1.TERM_FIELD_NUMBER, message.term());
            writeNumber(output, AppendEntriesV1.ROUND_FIELD_NUMBER, message.round());
            writeLogId(output, AppendEntriesV1.PREVIOUS_FIELD_NUMBER, message.previous());
            writeNumber(output, AppendEntriesV1.COMMIT_INDEX_FIELD_NUMBER, message.commitIndex());
        }

        @Override
        public int payloadNumber() {
            return AppendEntriesV1.RECORDS_FIELD_NUMBER;
        }

        /** One part for each entry. */
        @Override
        public int payloadParts() {
            return message.entries().size();
        }

        @Override
        public int payloadPartBytes(int part) {
            return message.entries().get(part).sizeBytes();
        }

        @Override
        public void writePayload(int from, int to, ByteBuffer target) {
            List<LogEntry> entries = message.entries();
            for (int i = from; i < to; i++) {
                entries.get(i).writeTo(target);
            }
        }
    }

    /**
     * {@code AppendEntriesResponseV1} without its rare fields (those that {@link #isSufficientFor} checks), written
     * like {@link AppendEntries}: with many groups, there is one for every few entries.
     */
    record Acknowledgement(Message.AppendEntriesResponse message) implements MessageBody {
        static boolean isSufficientFor(Message.AppendEntriesResponse message) {
            return message.address().isEmpty() && message.levels().equals(Levels.NONE) && !message.isBehind();
        }

        @Override
        public int number() {
            return EnvelopeV1.APPEND_ENTRIES_RESPONSE_FIELD_NUMBER;
        }

        @Override
        public int fieldsBytes() {
            int match = logIdBytes(message.match());
            return numberBytes(AppendEntriesResponseV1.TERM_FIELD_NUMBER, message.term())
                    + numberBytes(AppendEntriesResponseV1.ROUND_FIELD_NUMBER, message.round())
                    + numberBytes(AppendEntriesResponseV1.SUCCESS_FIELD_NUMBER, message.success() ? 1 : 0)
                    + EncodedMessage.prefixBytes(AppendEntriesResponseV1.MATCH_FIELD_NUMBER, match)
                    + match
                    + numberBytes(AppendEntriesResponseV1.PREVIOUS_INDEX_FIELD_NUMBER, message.previousIndex())
                    + EncodedMessage.prefixBytes(AppendEntriesResponseV1.SENDER_FIELD_NUMBER, WireValues.UUID_BYTES)
                    + WireValues.UUID_BYTES
                    + numberBytes(AppendEntriesResponseV1.DISK_MICROS_FIELD_NUMBER, message.diskMicros());
        }

        @Override
        public void writeFields(CodedOutputStream output) throws IOException {
            writeNumber(output, AppendEntriesResponseV1.TERM_FIELD_NUMBER, message.term());
            writeNumber(output, AppendEntriesResponseV1.ROUND_FIELD_NUMBER, message.round());
            writeNumber(output, AppendEntriesResponseV1.SUCCESS_FIELD_NUMBER, message.success() ? 1 : 0);
            writeLogId(output, AppendEntriesResponseV1.MATCH_FIELD_NUMBER, message.match());
            writeNumber(output, AppendEntriesResponseV1.PREVIOUS_INDEX_FIELD_NUMBER, message.previousIndex());
            WireValues.writeUuid(
                    output,
                    AppendEntriesResponseV1.SENDER_FIELD_NUMBER,
                    message.sender().value());
            writeNumber(output, AppendEntriesResponseV1.DISK_MICROS_FIELD_NUMBER, message.diskMicros());
        }

        @Override
        public int payloadNumber() {
            return 0;
        }

        @Override
        public long payloadBytes() {
            return 0;
        }

        @Override
        public int payloadParts() {
            return 0;
        }

        @Override
        public int payloadPartBytes(int part) {
            throw new IndexOutOfBoundsException(part);
        }

        @Override
        public void writePayload(int from, int to, ByteBuffer target) {
            // An acknowledgement has no payload.
        }
    }

    /**
     * {@code SnapshotPieceV1}.
     *
     * @param fields all fields except the data
     * @param data the piece of the snapshot
     */
    record SnapshotPiece(SnapshotPieceV1 fields, Bytes data) implements MessageBody {
        private static final int PART_BYTES = 64 << 10;

        @Override
        public int number() {
            return EnvelopeV1.SNAPSHOT_PIECE_FIELD_NUMBER;
        }

        @Override
        public int fieldsBytes() {
            return fields.getSerializedSize();
        }

        @Override
        public void writeFields(CodedOutputStream output) throws IOException {
            fields.writeTo(output);
        }

        @Override
        public int payloadNumber() {
            return SnapshotPieceV1.DATA_FIELD_NUMBER;
        }

        @Override
        public long payloadBytes() {
            return data.length();
        }

        @Override
        public int payloadParts() {
            return (data.length() + PART_BYTES - 1) / PART_BYTES;
        }

        @Override
        public int payloadPartBytes(int part) {
            return Math.min(PART_BYTES, data.length() - part * PART_BYTES);
        }

        @Override
        public void writePayload(int from, int to, ByteBuffer target) {
            int at = from * PART_BYTES;
            int end = to == payloadParts() ? data.length() : to * PART_BYTES;
            data.slice(at, end - at).writeTo(target);
        }
    }
}
