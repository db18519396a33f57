package io.raftkit.runtime;

import io.raftkit.consensus.RaftCore;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.replication.SnapshotInstaller;
import jakarta.inject.Inject;

/** The core's status after the latest turn of the {@link RaftLoop}, or a later change. Any thread may read it. */
@NodeScope
final class PublishedStatus {
    private final RaftCore core;
    private final SnapshotInstaller snapshotInstaller;

    private volatile NodeStatus status;
    private volatile long lastTerm;
    private volatile long committedAt = Long.MIN_VALUE;

    @Inject
    PublishedStatus(RaftCore core, SnapshotInstaller snapshotInstaller) {
        this.core = core;
        this.snapshotInstaller = snapshotInstaller;
        this.status = core.status(0);
        this.lastTerm = core.lastTerm();
    }

    /** Copies the status from the core. On the raft loop. */
    void publish() {
        lastTerm = core.lastTerm();
        status = withLastApplied(core.status(0));
        committedAt = core.committedAt();
    }

    NodeStatus ofLastTurn() {
        return status;
    }

    /** The term of the last entry in the log. */
    long lastTerm() {
        return lastTerm;
    }

    /** See {@link RaftCore#committedAt}. */
    long committedAt() {
        return committedAt;
    }

    /** Adds the index of the last applied entry, which the core does not track. */
    NodeStatus withLastApplied(NodeStatus ofCore) {
        return ofCore.withLastApplied(snapshotInstaller.lastApplied(ofCore));
    }
}
