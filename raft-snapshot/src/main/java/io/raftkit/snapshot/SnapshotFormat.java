package io.raftkit.snapshot;

import io.raftkit.libraries.Pieces;
import io.raftkit.model.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The layout of a snapshot file after its {@link SnapshotHeader}. docs/internals/FORMATS.md describes it. */
final class SnapshotFormat {
    /** The number of state bytes in every chunk except the last, which may have fewer. */
    static final int CHUNK_BYTES = 1 << 16;

    /** The header of a chunk: the number of state bytes, the number of stored bytes, and the checksum. */
    static final int CHUNK_HEADER_BYTES = 12;

    private static final int CRC_BYTES = 4;
    private static final int FIXED_TRAILER_BYTES = 28;
    private static final int INDEXED_BYTES = 8;

    private SnapshotFormat() {}

    /**
     * A file with an intact header, trailer and length. Its chunks are not verified yet.
     *
     * @param inChunks the description of the state without its {@link LinkedFiles}
     * @param chunks the positions of the chunks
     * @param linked null if the chunks hold the whole state
     */
    record Contents(
            SnapshotHeader header,
            Snapshot inChunks,
            ChunkIndex chunks,
            @Nullable LinkedFiles linked) {
        /** The description of the snapshot. */
        Snapshot snapshot() {
            return linked == null
                    ? inChunks
                    : new Snapshot(header.metadata(), inChunks.sizeBytes() + linked.bytes(), linked.stateCrc());
        }

        /** The number of state bytes in a chunk. */
        int stateLength(int chunk) {
            return (int) Math.min(CHUNK_BYTES, inChunks.sizeBytes() - (long) chunk * CHUNK_BYTES);
        }
    }

    /** Encodes the trailer. */
    static ByteBuffer trailer(ChunkIndex chunks, long sizeBytes, int stateCrc, int headerCrc) {
        ByteBuffer trailer = ByteBuffer.allocate(FIXED_TRAILER_BYTES + chunks.count() * INDEXED_BYTES)
                .putInt(0);
        for (int i = 0; i < chunks.count(); i++) {
            trailer.putInt(chunks.storedLength(i)).putInt(chunks.crc(i));
        }
        trailer.putLong(sizeBytes).putInt(stateCrc).putInt(headerCrc).putInt(chunks.count());
        return trailer.putInt(crcUpTo(trailer, trailer.position())).flip();
    }

    /**
     * The checksum of a chunk. It covers the header's checksum and the offset of the chunk, so that chunks of other
     * files or positions are detected.
     *
     * @param storedCrc the checksum of the stored bytes
     */
    static int chunkCrc(int headerCrc, long offset, int storedCrc, int storedLength) {
        ByteBuffer place = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(headerCrc)
                .putLong(offset);
        return Crc32c.combined(Crc32c.of(place.flip()), storedCrc, storedLength);
    }

    /**
     * Reads header and trailer.
     *
     * @throws DamagedSnapshotException if header, trailer or the length of the file are damaged
     * @throws IOException if the file cannot be read, or a newer version wrote it
     */
    static Contents read(FileChannel channel, Path file) throws IOException {
        SnapshotHeader header = SnapshotHeader.read(channel, file);
        long fixedAt = channel.size() - FIXED_TRAILER_BYTES + CRC_BYTES;
        ByteBuffer fixed = ByteBuffer.allocate(FIXED_TRAILER_BYTES - CRC_BYTES);
        check(fixedAt >= header.length(), file, "it ends within its header");
        readFully(channel, fixed, fixedAt, file);
        int count = fixed.getInt(16);
        long trailerBytes = FIXED_TRAILER_BYTES + (long) count * INDEXED_BYTES;
        boolean fits = count >= 0 && trailerBytes <= Math.min(channel.size() - header.length(), Integer.MAX_VALUE);
        check(fits, file, "its trailer is missing or damaged");
        ByteBuffer trailer = ByteBuffer.allocate((int) trailerBytes);
        readFully(channel, trailer, channel.size() - trailerBytes, file);
        int crcAt = (int) trailerBytes - CRC_BYTES;
        check(crcUpTo(trailer, crcAt) == trailer.getInt(crcAt), file, "its trailer is missing or damaged");
        check(fixed.getInt(12) == header.crc(), file, "its header and trailer belong to different snapshots");
        return contents(channel, file, header, trailer);
    }

    private static Contents contents(FileChannel channel, Path file, SnapshotHeader header, ByteBuffer trailer)
            throws IOException {
        ChunkIndex chunks = new ChunkIndex(header.length());
        boolean isConsistent = trailer.getInt() == 0;
        while (trailer.remaining() > FIXED_TRAILER_BYTES - CRC_BYTES) {
            int stored = trailer.getInt();
            isConsistent &= stored > 0 && stored <= CHUNK_BYTES;
            chunks.add(stored, trailer.getInt());
        }
        Snapshot snapshot = new Snapshot(header.metadata(), trailer.getLong(), trailer.getInt());
        isConsistent &= snapshot.sizeBytes() >= 0 && chunks.count() == chunksOf(snapshot.sizeBytes());
        check(isConsistent, file, "its trailer is inconsistent");
        Contents chunked = new Contents(header, snapshot, chunks, null);
        long tableBytes = channel.size() - chunks.end() - trailer.limit();
        return tableBytes == 0
                ? chunked
                : new Contents(header, snapshot, chunks, LinkedFiles.read(channel, file, chunked, tableBytes));
    }

    private static long chunksOf(long sizeBytes) {
        return sizeBytes / CHUNK_BYTES + (sizeBytes % CHUNK_BYTES == 0 ? 0 : 1);
    }

    /** Reads from {@code position} of the file until {@code target} is full, and flips it. */
    static void readFully(FileChannel channel, ByteBuffer target, long position, Path file) throws IOException {
        check(position >= 0, file, "it is too short");
        while (target.hasRemaining()) {
            int count = Pieces.read(channel, target, position + target.position());
            check(count > 0, file, "it ends too early");
        }
        target.flip();
    }

    static void check(boolean holds, Path file, String otherwise) throws DamagedSnapshotException {
        if (!holds) {
            throw new DamagedSnapshotException(file, otherwise);
        }
    }

    static int crcUpTo(ByteBuffer buffer, int end) {
        return Crc32c.of(buffer.slice(0, end));
    }
}
