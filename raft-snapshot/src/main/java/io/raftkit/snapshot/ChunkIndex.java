package io.raftkit.snapshot;

import java.util.Arrays;

/** The positions, stored lengths and checksums of the chunks in a file. */
final class ChunkIndex {
    private static final int FIRST = 16;

    private long[] positions = new long[FIRST];
    private int[] lengths = new int[FIRST];
    private int[] crcs = new int[FIRST];
    private int count;
    private long end;

    /** An empty index; the first chunk will be at {@code begin}. */
    ChunkIndex(long begin) {
        this.end = begin;
    }

    /** Adds a chunk after the last one. */
    void add(int storedLength, int crc) {
        if (count == lengths.length) {
            positions = Arrays.copyOf(positions, 2 * count);
            lengths = Arrays.copyOf(lengths, 2 * count);
            crcs = Arrays.copyOf(crcs, 2 * count);
        }
        positions[count] = end;
        lengths[count] = storedLength;
        crcs[count] = crc;
        count++;
        end += SnapshotFormat.CHUNK_HEADER_BYTES + storedLength;
    }

    int count() {
        return count;
    }

    /** The position of a chunk, including its header. */
    long position(int chunk) {
        return positions[chunk];
    }

    int storedLength(int chunk) {
        return lengths[chunk];
    }

    int crc(int chunk) {
        return crcs[chunk];
    }

    /** The position after the last chunk. */
    long end() {
        return end;
    }
}
