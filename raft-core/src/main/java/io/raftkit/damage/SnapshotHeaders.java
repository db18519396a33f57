package io.raftkit.damage;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.Verifiable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implemented by the verifier of a snapshot store whose headers are readable even if the rest of a file is corrupt. */
public interface SnapshotHeaders {

    /**
     * An intact header.
     *
     * @param node the node that wrote the file; null, like {@code group}, if a tool or an early release wrote it
     * @param incarnation the incarnation of that node's log, which may be unknown
     */
    record Header(
            Path file,
            SnapshotMetadata metadata,
            @Nullable GroupId group,
            @Nullable NodeId node,
            Incarnation incarnation) {

        /** A {@link Snapshot} with this header's metadata, and with size and checksum 0. */
        public Snapshot position() {
            return new Snapshot(metadata, 0, 0);
        }
    }

    /** The intact headers, the newest first. Takes no lock and changes no file. */
    List<Header> headers() throws IOException;

    /** The headers of a store; none if the store does not expose them. */
    static List<Header> of(Object store) throws IOException {
        return Verifiable.of(store) instanceof SnapshotHeaders files ? files.headers() : List.of();
    }
}
