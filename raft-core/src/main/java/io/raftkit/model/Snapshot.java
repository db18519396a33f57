package io.raftkit.model;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A complete, durable snapshot.
 *
 * @param metadata the last entry that it covers, and the configuration there
 * @param sizeBytes length of the state machine's state
 * @param crc32c checksum of that state
 */
public record Snapshot(SnapshotMetadata metadata, long sizeBytes, int crc32c) {
    private static final byte VERSION = 1;

    /** The number of bytes that {@link #encode} writes before the configuration. */
    private static final int FIXED_BYTES = 1 + 5 * Long.BYTES + 2 * Integer.BYTES;

    /** Identifies the snapshot in all servers. */
    public SnapshotId id() {
        return new SnapshotId(lastIncluded(), sizeBytes, crc32c);
    }

    /** The last entry that the snapshot covers. */
    public LogId lastIncluded() {
        return metadata.lastIncluded();
    }

    /** The index of the last entry that the snapshot covers. */
    public long index() {
        return metadata.lastIncluded().index();
    }

    /**
     * Encodes this record (not the state) with a checksum, for a snapshot store to keep beside the state. Later
     * versions of RaftKit can decode the result, too.
     */
    public Bytes encode() {
        Bytes configuration = metadata.configuration().encode();
        ByteBuffer target = ByteBuffer.allocate(FIXED_BYTES + configuration.length())
                .putInt(0)
                .put(VERSION)
                .putLong(lastIncluded().term())
                .putLong(index())
                .putLong(metadata.configurationIndex())
                .putLong(metadata.timestamp())
                .putLong(sizeBytes)
                .putInt(crc32c);
        configuration.writeTo(target);
        return Bytes.wrap(target.putInt(0, checksum(Bytes.wrap(target.array()))).array());
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws CorruptRecordException if the bytes have changed, or a newer version wrote them in another format
     */
    public static Snapshot decode(Bytes encoded) throws CorruptRecordException {
        if (encoded.length() < FIXED_BYTES || encoded.intAt(0) != checksum(encoded)) {
            throw new CorruptRecordException("the description of a snapshot is damaged: its checksum is wrong");
        }
        ByteBuffer source = encoded.slice(Integer.BYTES).asByteBuffer();
        byte version = source.get();
        if (version != VERSION) {
            throw new CorruptRecordException(
                    "the description of a snapshot has the unknown format " + version + ": a newer version wrote it");
        }
        try {
            LogId lastIncluded = new LogId(source.getLong(), source.getLong());
            long configurationIndex = source.getLong();
            Configuration configuration = Configuration.decode(encoded.slice(FIXED_BYTES));
            SnapshotMetadata metadata =
                    new SnapshotMetadata(lastIncluded, configurationIndex, configuration, source.getLong());
            return new Snapshot(metadata, source.getLong(), source.getInt());
        } catch (IllegalArgumentException e) {
            throw new CorruptRecordException("the description of a snapshot cannot be read: " + e.getMessage());
        }
    }

    /** Computes the checksum of all bytes after the checksum field. */
    private static int checksum(Bytes encoded) {
        CRC32C crc = new CRC32C();
        encoded.slice(Integer.BYTES).update(crc);
        return (int) crc.getValue();
    }
}
