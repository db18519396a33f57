package io.raftkit.runtime.checksum;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.StateRows;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The digest of this node's state before entry 1. It is void once another member's snapshot has replaced the state. */
@NodeScope
public final class InitialStateDigest {
    private static final Log LOG = Log.of(InitialStateDigest.class);

    private final ApplicationState application;

    private final LocalSchemas schemas;
    private volatile Bytes digest = Bytes.EMPTY;
    private volatile long startIndex;

    @Inject
    public InitialStateDigest(ApplicationState application, LocalSchemas schemas) {
        this.application = application;
        this.schemas = schemas;
    }

    /** Sets the digest, for example to the one that a state on disk has stored. */
    public void resume(Bytes stored) {
        digest = stored;
    }

    /**
     * Computes the digest, if possible, of a state to which nothing was applied or restored yet.
     *
     * @param snapshotIndex the end of the node's own snapshot, which it will restore; 0 if it has none
     * @param mayCapture whether {@code StateMachine.capture} may be called; false for a log in memory, as in tests,
     *     which may expect that call only for a snapshot
     */
    public void measure(long snapshotIndex, boolean mayCapture, EventLoop apply) {
        startIndex = snapshotIndex;
        List<StateRows> listing = application.listingRows();
        if (listing.isEmpty() && mayCapture && !application.isOnDisk()) {
            // The capture is also written on the apply loop: a state machine may not expect a restore or a snapshot
            // while a capture is open.
            apply.execute(() -> resume(encoded(() -> ofCaptures(snapshotIndex > 0))));
        } else if (!listing.isEmpty() && snapshotIndex == 0) {
            resume(encoded(() -> StateDigest.ofRows(listing)));
        }
    }

    /**
     * Computes the digest from the state machines' captures. They are encoded for this node's own application version,
     * because only members of equal version are compared.
     */
    private StateDigest ofCaptures(boolean isLater) throws IOException {
        return schemas.ownScope()
                .run(() -> StateDigest.ofCaptures(application.parts(), schemas.hashOfStates(), isLater));
    }

    /** Encodes the digest, or returns no bytes if computing it fails: a comparison must never stop a node. */
    private static Bytes encoded(Callable<@Nullable StateDigest> summary) {
        try {
            StateDigest result = summary.call();
            return result == null ? Bytes.EMPTY : result.encode();
        } catch (Exception | AssertionError | LinkageError e) {
            LOG.info("the initial state cannot be hashed, so it is not compared with other members: {}", e.toString());
            return Bytes.EMPTY;
        }
    }

    /**
     * Discards the digest unless the restored snapshot, which ends at {@code index}, is the one the node started from.
     */
    public void restored(long index) {
        if (index != startIndex) {
            forget();
        }
    }

    public void forget() {
        digest = Bytes.EMPTY;
    }

    /** The encoded {@link StateDigest}; empty if it is unknown. */
    public Bytes digest() {
        return digest;
    }
}
