package io.raftkit.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkit.codec.v1.LogIdV1;
import io.raftkit.codec.v1.OutcomeV1;
import io.raftkit.codec.v1.RequestIdV1;
import io.raftkit.codec.v1.SnapshotIdV1;
import io.raftkit.codec.v1.SnapshotV1;
import io.raftkit.consensus.Message.Outcome;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotId;
import io.raftkit.model.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Converts values that several messages contain to protobuf and back.
 *
 * <p>Conversions from protobuf throw {@link IllegalArgumentException} for values that no server sends.
 */
final class WireValues {
    static final int UUID_BYTES = 2 * Long.BYTES;

    private WireValues() {}

    static LogIdV1 logId(LogId id) {
        return LogIdV1.newBuilder().setTerm(id.term()).setIndex(id.index()).build();
    }

    static RequestIdV1 requestId(RequestId id) {
        return RequestIdV1.newBuilder()
                .setOrigin(id.origin().value())
                .setNumber(id.number())
                .build();
    }

    static SnapshotIdV1 snapshotId(SnapshotId id) {
        return SnapshotIdV1.newBuilder()
                .setLastIncluded(logId(id.lastIncluded()))
                .setSizeBytes(id.sizeBytes())
                .setCrc32C(id.crc32c())
                .build();
    }

    /** The checksum that is sent with {@code data}. */
    static int crc32c(Bytes data) {
        CRC32C crc = new CRC32C();
        data.update(crc);
        return (int) crc.getValue();
    }

    static SnapshotV1 snapshot(Snapshot snapshot) {
        return SnapshotV1.newBuilder()
                .setLastIncluded(logId(snapshot.lastIncluded()))
                .setConfiguration(SharedBytes.toProtobuf(
                        snapshot.metadata().configuration().encode()))
                .setConfigurationIndex(snapshot.metadata().configurationIndex())
                .setTimestamp(snapshot.metadata().timestamp())
                .setSizeBytes(snapshot.sizeBytes())
                .setCrc32C(snapshot.crc32c())
                .build();
    }

    static OutcomeV1 outcome(Outcome outcome) {
        return switch (outcome) {
            case APPLIED -> OutcomeV1.OUTCOME_APPLIED;
            case NOT_LEADER -> OutcomeV1.OUTCOME_NOT_LEADER;
            case OVERLOADED -> OutcomeV1.OUTCOME_OVERLOADED;
            case DISK_FULL -> OutcomeV1.OUTCOME_DISK_FULL;
            case LOST -> OutcomeV1.OUTCOME_LOST;
            case UNKNOWN -> OutcomeV1.OUTCOME_UNKNOWN;
            case TOO_LONG -> OutcomeV1.OUTCOME_TOO_LONG;
            case RESULT_TOO_LONG -> OutcomeV1.OUTCOME_RESULT_TOO_LONG;
            case UNSUPPORTED -> OutcomeV1.OUTCOME_UNSUPPORTED;
            case CONFLICT -> OutcomeV1.OUTCOME_CONFLICT;
            case INVALID -> OutcomeV1.OUTCOME_INVALID;
            case UNREACHABLE -> OutcomeV1.OUTCOME_UNREACHABLE;
        };
    }

    /** The 16 bytes of the cluster id; no bytes for {@link ClusterId#NONE}. */
    static ByteString cluster(ClusterId cluster) {
        return cluster.equals(ClusterId.NONE) ? ByteString.EMPTY : uuid(cluster.value());
    }

    static ByteString uuid(UUID value) {
        ByteBuffer target = ByteBuffer.allocate(UUID_BYTES);
        target.putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
        return UnsafeByteOperations.unsafeWrap(target.array());
    }

    static void writeUuid(CodedOutputStream output, int fieldNumber, UUID value) throws IOException {
        EncodedMessage.writePrefix(output, fieldNumber, UUID_BYTES);
        // Protobuf writes fixed-size numbers in little-endian order.
        output.writeFixed64NoTag(Long.reverseBytes(value.getMostSignificantBits()));
        output.writeFixed64NoTag(Long.reverseBytes(value.getLeastSignificantBits()));
    }

    static long notNegative(String name, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(name + " is " + value + " but must not be negative");
        }
        return value;
    }

    static String address(String value) {
        return value.isEmpty() ? value : new Endpoint(NodeId.of("sender"), value).address();
    }

    static LogId logId(LogIdV1 id) {
        return new LogId(id.getTerm(), id.getIndex());
    }

    static RequestId requestId(RequestIdV1 id) {
        return new RequestId(NodeId.of(id.getOrigin()), id.getNumber());
    }

    static List<RequestId> requestIds(List<RequestIdV1> ids) {
        return ids.stream().map(WireValues::requestId).toList();
    }

    static Snapshot snapshot(SnapshotV1 snapshot) {
        SnapshotMetadata metadata = new SnapshotMetadata(
                logId(snapshot.getLastIncluded()),
                notNegative("configuration_index", snapshot.getConfigurationIndex()),
                Configuration.decode(SharedBytes.fromProtobuf(snapshot.getConfiguration())),
                snapshot.getTimestamp());
        return new Snapshot(metadata, notNegative("size_bytes", snapshot.getSizeBytes()), snapshot.getCrc32C());
    }

    static SnapshotId snapshotId(SnapshotIdV1 id) {
        return new SnapshotId(logId(id.getLastIncluded()), id.getSizeBytes(), id.getCrc32C());
    }

    static Outcome outcome(OutcomeV1 outcome) {
        return switch (outcome) {
            case OUTCOME_APPLIED -> Outcome.APPLIED;
            case OUTCOME_NOT_LEADER -> Outcome.NOT_LEADER;
            case OUTCOME_OVERLOADED -> Outcome.OVERLOADED;
            case OUTCOME_DISK_FULL -> Outcome.DISK_FULL;
            case OUTCOME_LOST -> Outcome.LOST;
            case OUTCOME_TOO_LONG -> Outcome.TOO_LONG;
            case OUTCOME_RESULT_TOO_LONG -> Outcome.RESULT_TOO_LONG;
            case OUTCOME_UNSUPPORTED -> Outcome.UNSUPPORTED;
            case OUTCOME_CONFLICT -> Outcome.CONFLICT;
            case OUTCOME_INVALID -> Outcome.INVALID;
            case OUTCOME_UNREACHABLE -> Outcome.UNREACHABLE;
            // A newer version may have other outcomes. This version cannot tell whether the command was applied.
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> Outcome.UNKNOWN;
            case OUTCOME_UNSPECIFIED -> throw new IllegalArgumentException("a proposal response has no outcome");
        };
    }

    static ClusterId cluster(ByteString cluster) {
        return cluster.isEmpty() ? ClusterId.NONE : new ClusterId(uuid(cluster));
    }

    static Incarnation incarnation(ByteString incarnation) {
        return new Incarnation(uuid(incarnation));
    }

    private static UUID uuid(ByteString value) {
        require(value.size() == UUID_BYTES, () -> "a UUID of " + value.size() + " bytes");
        ByteBuffer source = value.asReadOnlyByteBuffer();
        return new UUID(source.getLong(), source.getLong());
    }

    /** Throws unless {@code holds}. The error text is supplied lazily, because most messages are valid. */
    static void require(boolean holds, Supplier<String> objection) {
        if (!holds) {
            throw new IllegalArgumentException(objection.get());
        }
    }
}
