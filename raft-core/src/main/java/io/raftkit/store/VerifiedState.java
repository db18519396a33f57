package io.raftkit.store;

import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Reads the state of a snapshot from a stream, and verifies its checksum before it returns the last byte. */
public final class VerifiedState extends InputStream {
    private final Snapshot snapshot;
    private final InputStream source;
    private final CRC32C crc = new CRC32C();
    private final byte[] one = new byte[1];
    private long remaining;

    /** Reads the first {@code snapshot.sizeBytes()} bytes of {@code source}. */
    public VerifiedState(Snapshot snapshot, InputStream source) {
        this.snapshot = snapshot;
        this.source = source;
        this.remaining = snapshot.sizeBytes();
    }

    @Override
    public int read() throws IOException {
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        int count = -1;
        if (remaining > 0) {
            count = source.read(target, from, (int) Math.min(length, remaining));
            if (count < 0) {
                throw damaged("its last " + remaining + " bytes are missing");
            }
            crc.update(target, from, count);
            remaining -= count;
        }
        if (remaining == 0 && (int) crc.getValue() != snapshot.crc32c()) {
            throw damaged("its checksum is wrong");
        }
        return count;
    }

    private IOException damaged(String how) {
        String message = "the snapshot at " + snapshot.lastIncluded() + " is damaged: " + how;
        return new IOException(message, new CorruptRecordException(message)); // the cause rules out a retry
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
