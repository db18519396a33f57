package io.raftkit.storage.mapdb.pages;

import io.raftkit.error.DamagedStateException;
import io.raftkit.libraries.Pieces;
import io.raftkit.spi.PrivateFiles;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file with positional access, which survives an interrupt of a reading thread: that closes a {@link FileChannel} for
 * all threads. Reads have a channel of their own, which is opened again.
 */
final class DataFile implements Closeable {
    /** Limits unsynced data, because a log sync or a page read has to wait for earlier writes to the same disk. */
    static final int MOST_UNSYNCED_BYTES = 1 << 20;

    final Path path;
    private final FileChannel writer;
    private FileChannel reader;
    private boolean isClosed;
    private long unsyncedBytes;

    DataFile(Path path) throws IOException {
        this.path = path;
        this.writer = PrivateFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        this.reader = FileChannel.open(path, StandardOpenOption.READ);
    }

    /** Fills {@code target}. */
    void read(long from, ByteBuffer target) throws IOException {
        int start = target.position();
        boolean isInterrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    readFully(reader(), from, target);
                    return;
                } catch (ClosedChannelException e) {
                    isInterrupted |= Thread.interrupted();
                    target.position(start);
                }
            }
        } finally {
            restore(isInterrupted);
        }
    }

    private synchronized FileChannel reader() throws IOException {
        if (isClosed) {
            throw new IOException(path + " is closed");
        }
        if (!reader.isOpen()) {
            reader = FileChannel.open(path, StandardOpenOption.READ);
        }
        return reader;
    }

    private void readFully(FileChannel channel, long from, ByteBuffer target) throws IOException {
        long at = from;
        while (target.hasRemaining()) {
            int count = Pieces.read(channel, target, at);
            if (count < 0) {
                throw new EOFException(path + " ends at byte " + at);
            }
            at += count;
        }
    }

    /** Writes all of {@code source}. Syncs earlier writes first if they have reached {@link #MOST_UNSYNCED_BYTES}. */
    void write(long to, ByteBuffer source) throws IOException {
        if (unsyncedBytes >= MOST_UNSYNCED_BYTES) {
            sync();
        }
        unsyncedBytes += source.remaining();
        boolean isInterrupted = Thread.interrupted();
        try {
            long at = to;
            while (source.hasRemaining()) {
                at += Pieces.write(writer, source, at);
            }
        } finally {
            restore(isInterrupted);
        }
    }

    void sync() throws IOException {
        boolean isInterrupted = Thread.interrupted();
        try {
            writer.force(false);
            unsyncedBytes = 0;
        } finally {
            restore(isInterrupted);
        }
    }

    /** Shortens the file if it is longer. */
    void truncate(long length) throws IOException {
        boolean isInterrupted = Thread.interrupted();
        try {
            if (length < writer.size()) {
                writer.truncate(length);
            }
        } finally {
            restore(isInterrupted);
        }
    }

    long size() throws IOException {
        return writer.size();
    }

    /** The exception for corruption of {@code what}, which takes {@code length} bytes at offset {@code from}. */
    DamagedStateException damaged(String what, long from, long length) {
        return new DamagedStateException(
                "the state is damaged: " + what + " in " + path + ", bytes " + from + " to " + (from + length - 1),
                null);
    }

    private static void restore(boolean isInterrupted) {
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        try (writer) {
            reader.close();
        }
    }
}
