package io.raftkit.snapshot;

import static io.raftkit.snapshot.SnapshotFormat.check;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of a snapshot file. It consists of numbered sections, so that later versions can add some.
 *
 * @param codec the encoding of its chunks
 * @param announced the snapshot's size and checksum as announced by the server that sends it; null for a snapshot of
 *     this server's state
 * @param owner the server that wrote the file; null if no server did, or one of an earlier version
 * @param incarnation the {@link Incarnation} of the server's log; unknown if a tool, a restore or an earlier version
 *     wrote the file
 * @param origin the group of a backup; null for other files, and backups of earlier versions
 * @param crc the checksum of the header
 * @param length its length in bytes
 */
record SnapshotHeader(
        SnapshotMetadata metadata,
        ChunkCodec codec,
        @Nullable Snapshot announced,
        @Nullable Owner owner,
        Incarnation incarnation,
        SnapshotStream.@Nullable Origin origin,
        int crc,
        int length) {
    private static final long MAGIC = 0x52_41_46_54_53_4E_41_50L;
    private static final int VERSION = 2;
    private static final int FIXED_BYTES = 16;
    private static final int CRC_BYTES = 4;

    /** Many times the length of any header, so that a damaged length does not exhaust the heap. */
    private static final int MAX_BYTES = 64 << 20;

    /** Readers ignore unknown sections from this number on. */
    private static final int FIRST_OPTIONAL = 128;

    private static final int PLACE = 1;
    private static final int CONFIGURATION = 2;
    private static final int CODEC = 3;
    private static final int ANNOUNCED = 4;
    private static final int OWNER = FIRST_OPTIONAL;
    private static final int INCARNATION = FIRST_OPTIONAL + 1;
    private static final int ORIGIN = FIRST_OPTIONAL + 2;

    /** A node of a Raft group. */
    record Owner(GroupId group, NodeId node) {
        private Bytes encode() {
            return Bytes.utf8(group + "/" + node); // unambiguous, because group names contain no slash
        }

        private static Owner decode(Bytes encoded) {
            String text = encoded.toUtf8();
            int slash = text.indexOf('/');
            return new Owner(GroupId.of(text.substring(0, slash)), NodeId.of(text.substring(slash + 1)));
        }

        @Override
        public String toString() {
            return "node " + node + " of group " + group;
        }
    }

    /** Encodes a header. */
    static ByteBuffer encode(
            SnapshotMetadata metadata,
            ChunkCodec codec,
            @Nullable Snapshot announced,
            @Nullable Owner owner,
            Incarnation incarnation) {
        Bytes configuration = metadata.configuration().encode();
        Bytes name = owner == null ? Bytes.EMPTY : owner.encode();
        ByteBuffer header = ByteBuffer.allocate(FIXED_BYTES
                        + 6 * 5
                        + name.length()
                        + 2 * Long.BYTES
                        + 4 * Long.BYTES
                        + configuration.length()
                        + 1
                        + (announced == null ? 0 : Long.BYTES + Integer.BYTES)
                        + CRC_BYTES)
                .putLong(MAGIC)
                .putInt(VERSION)
                .putInt(0);
        section(header, PLACE, 4 * Long.BYTES)
                .putLong(metadata.lastIncluded().term())
                .putLong(metadata.lastIncluded().index())
                .putLong(metadata.timestamp())
                .putLong(metadata.configurationIndex());
        configuration.writeTo(section(header, CONFIGURATION, configuration.length()));
        section(header, CODEC, 1).put(codec.number());
        if (announced != null) {
            section(header, ANNOUNCED, Long.BYTES + Integer.BYTES)
                    .putLong(announced.sizeBytes())
                    .putInt(announced.crc32c());
        }
        if (owner != null) {
            name.writeTo(section(header, OWNER, name.length()));
        }
        if (!incarnation.equals(Incarnation.UNKNOWN)) {
            section(header, INCARNATION, 2 * Long.BYTES)
                    .putLong(incarnation.value().getMostSignificantBits())
                    .putLong(incarnation.value().getLeastSignificantBits());
        }
        return finish(header);
    }

    /** Adds the group of a backup to an encoded header. */
    static ByteBuffer withOrigin(ByteBuffer encoded, SnapshotStream.Origin origin) {
        Bytes name = origin.encode();
        ByteBuffer header = ByteBuffer.allocate(encoded.limit() + 1 + Integer.BYTES + name.length())
                .put(encoded.slice(0, encoded.limit() - CRC_BYTES));
        name.writeTo(section(header, ORIGIN, name.length()));
        return finish(header);
    }

    private static ByteBuffer finish(ByteBuffer header) {
        header.putInt(FIXED_BYTES - Integer.BYTES, header.position() - FIXED_BYTES);
        return header.putInt(SnapshotFormat.crcUpTo(header, header.position())).flip();
    }

    private static ByteBuffer section(ByteBuffer header, int number, int length) {
        return header.put((byte) number).putInt(length);
    }

    /** The checksum in an encoded header. */
    static int crcOf(ByteBuffer header) {
        return header.getInt(header.limit() - CRC_BYTES);
    }

    /**
     * Reads the header of a file.
     *
     * @throws DamagedSnapshotException if it is damaged
     * @throws IOException if the file cannot be read, or another version wrote it
     */
    static SnapshotHeader read(FileChannel channel, Path file) throws IOException {
        ByteBuffer fixed = ByteBuffer.allocate(FIXED_BYTES);
        SnapshotFormat.readFully(channel, fixed, 0, file);
        check(fixed.getLong(0) == MAGIC, file, "it does not start with the magic number of snapshots");
        int version = fixed.getInt(8);
        long length = FIXED_BYTES + Integer.toUnsignedLong(fixed.getInt(12)) + CRC_BYTES;
        check(length <= channel.size(), file, "it ends within its header");
        check(length <= MAX_BYTES, file, "its header is too long");
        ByteBuffer header = ByteBuffer.allocate((int) length);
        SnapshotFormat.readFully(channel, header, 0, file);
        int crc = crcOf(header);
        boolean isIntact = SnapshotFormat.crcUpTo(header, header.limit() - CRC_BYTES) == crc;
        check(isIntact, file, "wrong checksum of its header");
        if (version != VERSION) {
            throw new IOException(file + " has format " + version + ": another version wrote it");
        }
        try {
            return new Sections(header.position(FIXED_BYTES).limit((int) length - CRC_BYTES)).header(crc, (int) length);
        } catch (IndexOutOfBoundsException | BufferUnderflowException e) {
            throw new DamagedSnapshotException(file, "a section of its header is incomplete");
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Parses the sections of an intact header. */
    private static final class Sections {
        private @Nullable ByteBuffer place;
        private @Nullable Configuration configuration;
        private @Nullable ChunkCodec codec;
        private @Nullable ByteBuffer announced;
        private @Nullable Owner owner;
        private SnapshotStream.@Nullable Origin origin;
        private Incarnation incarnation = Incarnation.UNKNOWN;

        Sections(ByteBuffer source) {
            while (source.hasRemaining()) {
                int number = Byte.toUnsignedInt(source.get());
                int length = source.getInt();
                ByteBuffer section = source.slice(source.position(), length);
                source.position(source.position() + length);
                read(number, section);
            }
        }

        private void read(int number, ByteBuffer section) {
            switch (number) {
                case PLACE -> place = section;
                case CONFIGURATION -> configuration = Configuration.decode(Bytes.copyOf(section));
                case CODEC -> codec = ChunkCodec.of(section.get());
                case ANNOUNCED -> announced = section;
                case ORIGIN -> origin = SnapshotStream.Origin.decode(Bytes.copyOf(section));
                case OWNER -> owner = Owner.decode(Bytes.copyOf(section));
                case INCARNATION -> incarnation = new Incarnation(new UUID(section.getLong(), section.getLong()));
                default -> {
                    if (number < FIRST_OPTIONAL) {
                        throw new IllegalArgumentException("section " + number + " is unknown to this version");
                    }
                }
            }
        }

        SnapshotHeader header(int crc, int length) {
            if (place == null || configuration == null || codec == null) {
                throw new IllegalArgumentException("a required section of its header is missing");
            }
            LogId lastIncluded = new LogId(place.getLong(), place.getLong());
            long timestamp = place.getLong();
            SnapshotMetadata metadata = new SnapshotMetadata(lastIncluded, place.getLong(), configuration, timestamp);
            Snapshot toCome =
                    announced == null ? null : new Snapshot(metadata, announced.getLong(), announced.getInt());
            return new SnapshotHeader(metadata, codec, toCome, owner, incarnation, origin, crc, length);
        }
    }
}
