package io.raftkit.snapshot;

import io.raftkit.model.Incarnation;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DirectoryLock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Records which node uses a snapshot directory, and holds the directory's lock. Guarded by the store. */
final class DirectoryClaim {
    private static final Log LOG = Log.of(DirectoryClaim.class);

    private final SnapshotFiles files;
    private final boolean locks;
    private SnapshotHeader.@Nullable Owner owner;
    private Incarnation incarnation = Incarnation.UNKNOWN;
    private @Nullable DirectoryLock lock;

    DirectoryClaim(SnapshotFiles files, boolean locks) {
        this.files = files;
        this.locks = locks;
    }

    /** Claims the directory for {@code next}. Fails if another node uses it, or has written the snapshots in it. */
    void take(SnapshotHeader.Owner next) throws IOException {
        if (owner != null && !owner.equals(next)) {
            throw files.belongTo(owner, next);
        }
        if (lock == null && locks) {
            files.prepare();
            lock = files.lock();
        }
        owner = next;
        Optional<SnapshotHeader.Owner> former = !locks && files.isMissing() ? Optional.empty() : files.owner();
        if (former.isPresent() && !former.get().equals(next)) {
            release();
            throw files.belongTo(former.get(), next);
        }
    }

    void recordIncarnation(Incarnation ofLog) {
        incarnation = ofLog;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    /** Encodes the header of a new file, which names the node. */
    ByteBuffer header(SnapshotMetadata metadata, ChunkCodec codec, @Nullable Snapshot announced) {
        return SnapshotHeader.encode(metadata, codec, announced, owner, incarnation);
    }

    void renew() throws IOException {
        if (lock != null) {
            lock.renew();
        }
    }

    void release() {
        DirectoryLock held = lock;
        lock = null;
        owner = null;
        incarnation = Incarnation.UNKNOWN;
        try {
            if (held != null) {
                held.close();
            }
        } catch (IOException e) {
            LOG.warn("{} could not be unlocked: {}", files, e.toString());
        }
    }
}
