package io.raftkit.backup;

import io.raftkit.model.Bytes;
import java.io.DataInput;
import java.io.IOException;

/** The types of pieces, and their framing over HTTP. Users keep such answers as files, so this is a stored format. */
public final class BackupPiece {
    /** The length of the longest piece. */
    public static final int MAX_BYTES = 1 << 20;

    /**
     * The type of a keep-alive piece, which is sent until the snapshot is ready. The content is empty or
     * {@code SnapshotStream.Origin.encode}.
     */
    public static final byte WAITING = 0;

    /** The type of the piece that holds the snapshot's metadata, from {@code Snapshot.encode}. */
    public static final byte DESCRIPTION = 1;

    /** The type of a piece that holds the next chunk of the snapshot's data. */
    public static final byte STATE = 2;

    /** The type of a final piece that says why the backup has failed, as text. */
    public static final byte FAILURE = 3;

    private BackupPiece() {}

    public static boolean isValidLength(int length) {
        return length > 0 && length <= MAX_BYTES;
    }

    /** Reads a piece that follows its length. */
    public static Bytes read(DataInput source) throws IOException {
        int length = source.readInt();
        if (!isValidLength(length)) {
            throw new IOException("a piece of the backup has the invalid length " + length);
        }
        byte[] piece = new byte[length];
        source.readFully(piece);
        return Bytes.wrap(piece);
    }
}
