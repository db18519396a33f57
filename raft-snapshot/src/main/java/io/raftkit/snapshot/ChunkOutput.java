package io.raftkit.snapshot;

import static io.raftkit.snapshot.SnapshotFormat.CHUNK_BYTES;
import static io.raftkit.snapshot.SnapshotFormat.CHUNK_HEADER_BYTES;

import io.raftkit.libraries.DirectMemory;
import io.raftkit.model.SnapshotMetadata;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Writes a snapshot file: header, checksummed chunks of state, and trailer. After a failure, all further writes fail,
 * including {@link #finish}.
 */
final class ChunkOutput extends OutputStream {
    private final FileChannel channel;
    private final Path file;
    private final BackgroundSyncWriter writer;
    private final SnapshotMetadata metadata;
    private final ChunkCodec codec;
    private final int headerCrc;
    private final ChunkIndex chunks;
    private final byte[] pending = new byte[CHUNK_BYTES];
    private final ByteBuffer stage = DirectMemory.bufferForFiles(CHUNK_HEADER_BYTES + CHUNK_BYTES);
    private ByteBuffer lastChunk = ByteBuffer.allocate(0);
    private int pendingBytes;
    private long written;
    private int stateCrc;

    /** Continues after {@code header}, which is already in the file. */
    ChunkOutput(FileChannel channel, Path file, SnapshotHeader header) {
        this.channel = channel;
        this.file = file;
        this.writer = new BackgroundSyncWriter(channel, file);
        this.metadata = header.metadata();
        this.codec = header.codec();
        this.headerCrc = header.crc();
        this.chunks = new ChunkIndex(header.length());
    }

    /** Writes {@code header} to a new file, and returns the output for the chunks after it. */
    static ChunkOutput begin(FileChannel channel, Path file, ByteBuffer header) throws IOException {
        while (header.hasRemaining()) {
            channel.write(header);
        }
        return new ChunkOutput(channel, file, SnapshotHeader.read(channel, file));
    }

    /**
     * Verifies the next chunk that is already in the file, and continues after it; false if it is missing, shorter than
     * a full chunk, or corrupt.
     */
    boolean resumeChunk() throws IOException {
        if (chunks.end() + CHUNK_HEADER_BYTES > channel.size()) {
            return false;
        }
        ByteBuffer head = ByteBuffer.allocate(CHUNK_HEADER_BYTES);
        SnapshotFormat.readFully(channel, head, chunks.end(), file);
        int stateLength = head.getInt();
        int storedLength = head.getInt();
        int crc = head.getInt();
        boolean isFull = stateLength == CHUNK_BYTES && storedLength > 0 && storedLength <= CHUNK_BYTES;
        if (!isFull || storedLength > channel.size() - chunks.end() - CHUNK_HEADER_BYTES) {
            return false;
        }
        ByteBuffer stored = ByteBuffer.allocate(storedLength);
        SnapshotFormat.readFully(channel, stored, chunks.end() + CHUNK_HEADER_BYTES, file);
        int storedCrc = Crc32c.of(stored);
        if (SnapshotFormat.chunkCrc(headerCrc, written, storedCrc, storedLength) != crc) {
            return false;
        }
        lastChunk = codec.decode(stored, stateLength);
        add(storedLength, crc, stateLength, storedLength == stateLength ? storedCrc : Crc32c.of(lastChunk));
        return true;
    }

    /** Truncates the file after the last chunk that {@link #resumeChunk} has verified. */
    void truncate() throws IOException {
        channel.truncate(chunks.end());
        channel.position(chunks.end());
    }

    SnapshotMetadata metadata() {
        return metadata;
    }

    /** The state in the chunk that was just written or resumed. */
    ByteBuffer lastChunk() {
        return lastChunk;
    }

    /** The checksum of the bytes {@link #taken}. */
    int crc() {
        return Crc32c.combined(stateCrc, Crc32c.of(ByteBuffer.wrap(pending, 0, pendingBytes)), pendingBytes);
    }

    /** The number of state bytes written, including those of an incomplete chunk. */
    long taken() {
        return written + pendingBytes;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, source.length);
        int end = from + length;
        for (int at = from; at < end; ) {
            int count = Math.min(CHUNK_BYTES - pendingBytes, end - at);
            if (count == CHUNK_BYTES) {
                writeChunk(source, at, count);
            } else {
                System.arraycopy(source, at, pending, pendingBytes, count);
                pendingBytes += count;
                if (pendingBytes == CHUNK_BYTES) {
                    endPending();
                }
            }
            at += count;
        }
    }

    /** Whether data that can be read from the file may be missing on the disk. Thread-safe. */
    boolean hasLostWrites() {
        return writer.hasLostWrites();
    }

    /** Makes the complete chunks durable. */
    void sync() throws IOException {
        writer.sync();
    }

    /** Writes the rest of the state, the table of {@link LinkedFiles} and the trailer, and makes the file durable. */
    void finish(ByteBuffer table) throws IOException {
        if (pendingBytes > 0) {
            endPending();
        }
        writer.write(table);
        writer.write(SnapshotFormat.trailer(chunks, written, stateCrc, headerCrc));
        writer.sync();
    }

    private void endPending() throws IOException {
        writeChunk(pending, 0, pendingBytes);
        pendingBytes = 0;
    }

    private void writeChunk(byte[] state, int from, int length) throws IOException {
        lastChunk = ByteBuffer.wrap(state, from, length);
        ByteBuffer stored = codec.encode(state, from, length);
        int storedLength = stored.remaining();
        int storedCrc = Crc32c.of(stored);
        int crc = SnapshotFormat.chunkCrc(headerCrc, written, storedCrc, storedLength);
        writer.write(stage.clear()
                .putInt(length)
                .putInt(storedLength)
                .putInt(crc)
                .put(stored)
                .flip());
        add(storedLength, crc, length, storedLength == length ? storedCrc : Crc32c.of(lastChunk));
    }

    private void add(int storedLength, int crc, int length, int itsStateCrc) {
        chunks.add(storedLength, crc);
        stateCrc = Crc32c.combined(stateCrc, itsStateCrc, length);
        written += length;
    }
}
