package io.raftkit.snapshot;

import io.raftkit.backup.BackupPiece;
import io.raftkit.backup.BackupReceiver;
import io.raftkit.model.Bytes;
import io.raftkit.spi.SnapshotStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a saved answer of {@code POST /backup}, which consists of {@link BackupPiece}s, each after its length. */
final class HttpBackupFile implements BackupReceiver.Pieces {
    /** The length and the type of a piece. */
    private static final int PREFIX_BYTES = Integer.BYTES + 1;

    private final DataInputStream source;

    private HttpBackupFile(FileChannel channel) {
        this.source = new DataInputStream(Channels.newInputStream(channel));
    }

    /** Whether the file begins like a piece. The magic number of a snapshot file is no valid length. */
    static boolean matches(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            ByteBuffer prefix = ByteBuffer.wrap(content.readNBytes(PREFIX_BYTES));
            return prefix.remaining() == PREFIX_BYTES
                    && BackupPiece.isValidLength(prefix.getInt())
                    && Byte.toUnsignedInt(prefix.get()) <= BackupPiece.FAILURE;
        }
    }

    /** Fails at once if the file is incomplete. The stream verifies the state before it returns the last byte. */
    static SnapshotStream open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file);
        try {
            SnapshotStream backup = BackupReceiver.open(new HttpBackupFile(channel));
            requireWholeState(channel, backup.snapshot().sizeBytes());
            return backup;
        } catch (IOException | IllegalArgumentException e) {
            channel.close();
            String reason = e instanceof EOFException ? "it is truncated" : e.getMessage();
            throw new IOException(file + " is damaged or incomplete: " + reason, e);
        }
    }

    /** Checks the lengths and types of the remaining pieces, and returns to the first of them. */
    private static void requireWholeState(FileChannel channel, long sizeBytes) throws IOException {
        DataInputStream source = new DataInputStream(Channels.newInputStream(channel));
        long first = channel.position();
        long left = sizeBytes;
        while (left > 0) {
            int length = source.readInt();
            byte type = source.readByte();
            if (BackupPiece.isValidLength(length) && type == BackupPiece.FAILURE) {
                throw new IOException(Bytes.wrap(source.readNBytes(length - 1)).toUtf8());
            }
            if (!BackupPiece.isValidLength(length) || type != BackupPiece.STATE) {
                throw new IOException("a piece of its state has an invalid length or type");
            }
            if (channel.position() + length - 1 > channel.size()) {
                throw new EOFException();
            }
            channel.position(channel.position() + length - 1);
            left -= length - 1;
        }
        if (left < 0 || channel.position() < channel.size()) {
            throw new IOException("it continues after the end of its state");
        }
        channel.position(first);
    }

    @Override
    public Bytes next() throws IOException {
        return BackupPiece.read(source);
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
