package io.raftkit.runtime.upgrade;

import io.raftkit.model.Levels;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.snapshot.StateCommitter;
import io.raftkit.runtime.state.Durability;
import io.raftkit.runtime.version.LocalSchemas;
import jakarta.inject.Inject;

/**
 * Decides how the state is saved after a new version or new schemas became active, so that the next version need not
 * replay commands of older versions. On the apply loop.
 */
final class VersionSaver {
    enum Step {
        NONE,
        COMMIT,
        AWAIT_CAPTURE,
        SNAPSHOT
    }

    private final NodeSettings settings;
    private final LocalSchemas schemas;
    private final ReplicatedState state;
    private final Durability durability;
    private final StateCommitter committer;
    private final SnapshotTaker taker;

    @Inject
    VersionSaver(
            NodeSettings settings,
            LocalSchemas schemas,
            ReplicatedState state,
            Durability durability,
            StateCommitter committer,
            SnapshotTaker taker) {
        this.settings = settings;
        this.schemas = schemas;
        this.state = state;
        this.durability = durability;
        this.committer = committer;
        this.taker = taker;
    }

    /** The step that is due on a node that runs this application version. */
    Step nextStep(int ownVersion) {
        // An untyped state machine with an incomplete capture turns checkpoints off, and relies on the replay.
        boolean trustsCapture = schemas.areKnown()
                || state.restoredIndex() > 0
                || !settings.checkpointTimeout().isZero();
        if (!trustsCapture
                || state.levels().features() < Levels.SHAPES
                || !state.precedesVersionInForce()
                || state.objectionToSnapshot() != null) {
            return Step.NONE;
        }
        if (durability.isStateOnDisk()) {
            return Step.COMMIT;
        }
        // A later version waits for its own activation, so that the store keeps the snapshot before it.
        if (!taker.replacesLog() || ownVersion != state.levels().application()) {
            return Step.NONE;
        }
        if (!taker.canCapture()) {
            return Step.AWAIT_CAPTURE;
        }
        return taker.areSnapshotsUsable() ? Step.SNAPSHOT : Step.NONE;
    }

    void commit() {
        state.savedInVersionInForce();
        committer.afterCommit(() -> {});
    }
}
