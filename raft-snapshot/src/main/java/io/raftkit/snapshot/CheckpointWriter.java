package io.raftkit.snapshot;

import io.raftkit.libraries.Pieces;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.regex.Pattern;

/**
 * Writes one checkpoint, and deletes the fallback snapshot only if the disk is about to fill (ADR 0066). The size of a
 * checkpoint is unknown in advance, so this watches the free space while it writes.
 */
final class CheckpointWriter {
    /** Covers other writers, and file systems that free the space of a deleted file with a delay. */
    private static final long MIN_FREE_BYTES = 32 << 20;

    private static final long MEASURE_BYTES = 1 << 20;

    /** The JDK reports a full disk or quota only in the message. */
    private static final Pattern FULL = Pattern.compile("(?i)\\b(space|quota)\\b");

    private final SnapshotFiles files;
    private final long minFreeBytes;
    private final Runnable deleteFallback;
    private boolean hasFallback = true;

    /** Never rises, because a network file system reports writes with a delay. */
    private long freeBytes = Long.MAX_VALUE;

    private long unmeasuredBytes;

    /** A small state needs only the reserve of a snapshot, so that it keeps its fallback on a small volume. */
    CheckpointWriter(SnapshotFiles files, long reserveBytes, Runnable deleteFallback) {
        this.files = files;
        this.minFreeBytes = Math.min(MIN_FREE_BYTES, reserveBytes);
        this.deleteFallback = deleteFallback;
    }

    void makeRoomIfShort() {
        if (isShort()) {
            makeRoom();
        }
    }

    void save(Capture content) throws IOException {
        makeRoomIfShort(); // even an empty file needs space
        files.checkpoint().save(content, channel -> new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] source, int from, int length) throws IOException {
                ByteBuffer rest = ByteBuffer.wrap(source, from, length);
                while (rest.hasRemaining()) {
                    writePiece(channel, rest);
                }
            }
        });
    }

    /** On a full disk, leaves the piece for the next call. The writing cannot start over: a capture is used once. */
    private void writePiece(FileChannel channel, ByteBuffer rest) throws IOException {
        try {
            unmeasuredBytes += Pieces.write(channel, rest);
        } catch (IOException e) {
            if (!hasFallback
                    || !(isShort()
                            || FULL.matcher(String.valueOf(e.getMessage())).find())) {
                throw e;
            }
            makeRoom();
        }
        if (hasFallback && unmeasuredBytes >= MEASURE_BYTES && isShort()) {
            makeRoom();
        }
    }

    private boolean isShort() {
        freeBytes -= unmeasuredBytes;
        unmeasuredBytes = 0;
        try {
            freeBytes = Math.min(freeBytes, files.roomFor(0).freeBytes());
        } catch (IOException | UnsupportedOperationException e) {
            // The free space is unknown, so only a failed write reveals a full disk.
        }
        return freeBytes < minFreeBytes;
    }

    private void makeRoom() {
        hasFallback = false;
        deleteFallback.run();
    }
}
