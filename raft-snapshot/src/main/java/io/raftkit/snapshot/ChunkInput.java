package io.raftkit.snapshot;

import static io.raftkit.snapshot.SnapshotFormat.CHUNK_BYTES;
import static io.raftkit.snapshot.SnapshotFormat.CHUNK_HEADER_BYTES;

import io.raftkit.libraries.DirectMemory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Reads the chunks of a snapshot file. Returns no byte of a chunk before the chunk is verified. When it is read from
 * the start, it returns no byte of the last chunk before the checksum of all chunks is verified.
 */
final class ChunkInput extends InputStream {
    private final FileChannel channel;
    private final Path file;
    private final SnapshotFormat.Contents contents;
    private final ByteBuffer chunk = DirectMemory.bufferForFiles(CHUNK_HEADER_BYTES + CHUNK_BYTES);
    private final boolean isWhole;
    private ByteBuffer state = ByteBuffer.allocate(0);
    private int nextChunk;
    private int stateCrc;

    ChunkInput(FileChannel channel, Path file, SnapshotFormat.Contents contents, long offset) throws IOException {
        this.channel = channel;
        this.file = file;
        this.contents = contents;
        this.isWhole = offset == 0;
        this.nextChunk = (int) (offset / CHUNK_BYTES);
        int within = (int) (offset % CHUNK_BYTES);
        if (within > 0 && !isAtEnd()) {
            state.position(within);
        }
    }

    @Override
    public int read() throws IOException {
        return isAtEnd() ? -1 : Byte.toUnsignedInt(state.get());
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (isAtEnd()) {
            return -1;
        }
        int count = Math.min(length, state.remaining());
        state.get(target, from, count);
        return count;
    }

    @Override
    public int available() {
        return state.remaining();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Whether the state ends here; if not, at least one verified byte is available. */
    private boolean isAtEnd() throws IOException {
        if (state.hasRemaining()) {
            return false;
        }
        if (nextChunk >= contents.chunks().count()) {
            return true;
        }
        state = readChunk(nextChunk);
        nextChunk++;
        return false;
    }

    private ByteBuffer decode(ByteBuffer stored, int length) throws DamagedSnapshotException {
        try {
            return contents.header().codec().decode(stored, length);
        } catch (IOException e) {
            throw new DamagedSnapshotException(file, String.valueOf(e.getMessage()));
        }
    }

    private ByteBuffer readChunk(int number) throws IOException {
        ChunkIndex chunks = contents.chunks();
        int stored = chunks.storedLength(number);
        int length = contents.stateLength(number);
        long offset = (long) number * CHUNK_BYTES;
        SnapshotFormat.readFully(
                channel, chunk.clear().limit(CHUNK_HEADER_BYTES + stored), chunks.position(number), file);
        ByteBuffer bytes = chunk.slice(CHUNK_HEADER_BYTES, stored);
        int storedCrc = Crc32c.of(bytes);
        int crc = SnapshotFormat.chunkCrc(contents.header().crc(), offset, storedCrc, stored);
        boolean isRight = chunk.getInt() == length && chunk.getInt() == stored && chunk.getInt() == crc;
        SnapshotFormat.check(
                isRight && crc == chunks.crc(number), file, "wrong checksum of the state at byte " + offset);
        ByteBuffer decoded = decode(bytes, length);
        stateCrc = Crc32c.combined(stateCrc, stored == length ? storedCrc : Crc32c.of(decoded), length);
        boolean isLast = number == chunks.count() - 1;
        SnapshotFormat.check(
                !isLast || !isWhole || stateCrc == contents.inChunks().crc32c(),
                file,
                "wrong checksum of the whole state");
        return decoded;
    }
}
