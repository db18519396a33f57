package io.raftkit.spi;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A snapshot that is open for reading, such as a backup on its way to a file. Close it after use.
 *
 * @param snapshot its cluster, last entry, time and size
 * @param state its content, with the sessions of clients. The stream blocks, and verifies the checksum before it
 *     returns the last byte
 */
public record SnapshotStream(Snapshot snapshot, InputStream state) implements Closeable {
    private static final int BUFFER_BYTES = 1 << 16;

    /**
     * The group of which a backup was made.
     *
     * @param isOfLoneNode whether the backup is known to come from a standalone node, rather than from a group on a
     *     host
     */
    public record Origin(GroupId group, boolean isOfLoneNode) {
        /** The encoded form: a byte for {@code isOfLoneNode}, then the group's name. */
        public Bytes encode() {
            return Bytes.utf8((isOfLoneNode ? "\1" : "\0") + group);
        }

        /** Decodes the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
        public static Origin decode(Bytes encoded) {
            if (encoded.isEmpty()) {
                throw new IllegalArgumentException("the group of the backup is missing");
            }
            return new Origin(GroupId.of(encoded.slice(1).toUtf8()), encoded.at(0) == 1);
        }
    }

    /** A state stream with the backup's origin. Adding a component to the public record would break its API. */
    private static final class WithOrigin extends FilterInputStream {
        private final Origin origin;

        WithOrigin(InputStream state, Origin origin) {
            super(state);
            this.origin = origin;
        }
    }

    /** The same snapshot and state, labelled so that {@link #origin()} returns {@code origin}. */
    public SnapshotStream from(Origin origin) {
        return new SnapshotStream(snapshot, new WithOrigin(state, origin));
    }

    /**
     * The origin that was attached by {@link #from}; empty if there is none, as for a backup made before release 0.4.0.
     */
    public Optional<Origin> origin() {
        return state instanceof WithOrigin named ? Optional.of(named.origin) : Optional.empty();
    }

    /**
     * Copies the state to a writer, and commits it.
     *
     * @param progress called repeatedly with the number of bytes copied so far
     * @throws IOException if the state is incomplete or damaged, or cannot be written; nothing is committed then
     */
    public Snapshot copyTo(SnapshotStore.Writer writer, LongConsumer progress) throws IOException {
        InputStream source = SnapshotStore.verified(snapshot, state);
        byte[] buffer = new byte[BUFFER_BYTES];
        long done = 0;
        try (OutputStream target = writer.output()) {
            for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
                target.write(buffer, 0, count);
                done += count;
                progress.accept(done);
            }
        }
        return writer.commit();
    }

    @Override
    public void close() throws IOException {
        state.close();
    }
}
