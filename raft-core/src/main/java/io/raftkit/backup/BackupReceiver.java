package io.raftkit.backup;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads the pieces of a backup as a stream. */
public final class BackupReceiver extends InputStream {
    /** The source of the pieces: a connection to the sender, or a file. */
    public interface Pieces extends Closeable {
        /** Waits for the next piece. */
        Bytes next() throws IOException;
    }

    private final Pieces pieces;
    private ByteBuffer piece = ByteBuffer.allocate(0);
    private long left;

    private BackupReceiver(Pieces pieces, long sizeBytes) {
        this.pieces = pieces;
        this.left = sizeBytes;
    }

    /**
     * Waits until the server has written the snapshot. The result owns {@code pieces}; a failure closes them.
     *
     * @throws IOException with the server's reason if it makes no backup
     */
    public static SnapshotStream open(Pieces pieces) throws IOException {
        try {
            Bytes origin = Bytes.EMPTY;
            Bytes first = pieces.next();
            while (!first.isEmpty() && first.at(0) == BackupPiece.WAITING) {
                origin = first.slice(1);
                first = pieces.next();
            }
            Snapshot snapshot = Snapshot.decode(content(first, BackupPiece.DESCRIPTION));
            SnapshotStream backup = new SnapshotStream(
                    snapshot, SnapshotStore.verified(snapshot, new BackupReceiver(pieces, snapshot.sizeBytes())));
            return origin.isEmpty() ? backup : backup.from(SnapshotStream.Origin.decode(origin));
        } catch (IOException | RuntimeException e) {
            pieces.close();
            throw e;
        } catch (CorruptRecordException e) {
            pieces.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Bytes content(Bytes piece, byte expected) throws IOException {
        if (piece.length() > 1 && piece.at(0) == expected) {
            return piece.slice(1);
        }
        boolean isFailure = !piece.isEmpty() && piece.at(0) == BackupPiece.FAILURE;
        throw new IOException(isFailure ? piece.slice(1).toUtf8() : "the server's response is not a backup");
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? piece.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        int count = Math.min(length, piece.remaining());
        piece.get(target, from, count);
        return count;
    }

    private boolean hasMore() throws IOException {
        if (!piece.hasRemaining() && left > 0) {
            piece = content(pieces.next(), BackupPiece.STATE).asByteBuffer();
            left -= piece.remaining();
        }
        return piece.hasRemaining();
    }

    @Override
    public void close() throws IOException {
        pieces.close();
    }
}
