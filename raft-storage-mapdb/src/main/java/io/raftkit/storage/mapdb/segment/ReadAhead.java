package io.raftkit.storage.mapdb.segment;

import io.raftkit.storage.mapdb.files.DirectWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Reads files into the page cache shortly before recovery needs them, on a thread of its own, so that the disk reads
 * while recovery verifies checksums. Ignores read errors: recovery meets them again and reports them.
 */
public final class ReadAhead implements AutoCloseable {
    private static final int FILES_AHEAD = 2;
    private static final int PIECE_BYTES = DirectWriter.LARGEST_STAGE;
    /** Below this log size, recovery would finish before the read-ahead thread has started. */
    private static final long MIN_BYTES = 16 << 20;

    private final List<Path> files;
    private final Semaphore ahead = new Semaphore(FILES_AHEAD);
    private volatile boolean closed;

    private ReadAhead(List<Path> files) {
        this.files = files;
    }

    /** Starts to read {@code files} in this order, unless they total less than 16 MiB. */
    public static ReadAhead of(List<Path> files) throws IOException {
        ReadAhead readAhead = new ReadAhead(files);
        long bytes = 0;
        for (Path file : files) {
            bytes += Files.size(file);
        }
        if (bytes >= MIN_BYTES) {
            Thread.ofPlatform().name("raftkit-read-ahead").daemon().start(readAhead::run);
        }
        return readAhead;
    }

    private void run() {
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
        try {
            for (Path file : files) {
                ahead.acquireUninterruptibly();
                read(file, piece);
            }
        } catch (IOException e) {
            // Recovery reads the file again, and reports the error.
        }
    }

    private synchronized void read(Path file, ByteBuffer piece) throws IOException {
        if (closed) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            int count = 0;
            while (count >= 0 && !closed) {
                count = channel.read(piece.clear());
            }
        }
    }

    /** Signals that recovery has finished a file, which allows one more file to be read ahead. */
    public void next() {
        ahead.release();
    }

    /** Stops reading, and waits until the file is closed: Windows may refuse to rename or delete an open one. */
    @Override
    public void close() {
        closed = true;
        synchronized (this) {
            ahead.release(files.size());
        }
    }
}
