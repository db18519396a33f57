package io.raftkit.store;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/**
 * Receives a snapshot through an ordinary {@link SnapshotStore.Writer}. An interrupted transfer leaves nothing to
 * resume.
 */
public final class NonResumablePartial implements SnapshotStore.Partial {
    private final Snapshot announced;
    private final SnapshotStore.Writer writer;
    private final OutputStream output;
    private final CRC32C crc = new CRC32C();
    private long received;

    /** Writes the {@code announced} snapshot to {@code writer}. */
    public NonResumablePartial(Snapshot announced, SnapshotStore.Writer writer) {
        this.announced = announced;
        this.writer = writer;
        this.output = writer.output();
    }

    @Override
    public Snapshot announced() {
        return announced;
    }

    @Override
    public long received() {
        return received;
    }

    @Override
    public void append(Bytes state) throws IOException {
        state.writeTo(output);
        state.update(crc);
        received += state.length();
    }

    @Override
    public Snapshot commit() throws IOException {
        if (received != announced.sizeBytes() || (int) crc.getValue() != announced.crc32c()) {
            writer.close();
            throw new IOException("the received snapshot up to " + announced.lastIncluded()
                    + " is discarded: its length or checksum differs from what the sender announced");
        }
        output.close();
        return writer.commit();
    }

    @Override
    public void close() {
        writer.close();
    }
}
