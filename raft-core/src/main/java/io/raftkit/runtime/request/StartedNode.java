package io.raftkit.runtime.request;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.snapshot.SourcePreference;
import io.raftkit.runtime.snapshot.StateSpace;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.version.Rollout;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The parts of a started node that handle the requests of clients. */
public interface StartedNode {
    PendingProposals proposals();

    PendingReads reads();

    PendingChanges changes();

    EventFeed events();

    SnapshotTaker snapshotTaker();

    SnapshotReader snapshotReader();

    ConditionTracker condition();

    SourcePreference source();

    Rollout rollout();

    EarlyCommands earlyCommands();

    StateSpace space();

    NodeLoops loops();

    /** One consistent view of the node, taken after the latest step of the Raft core. */
    NodeStatus status();

    /** Takes a snapshot that contains all entries applied so far. */
    CompletableFuture<Snapshot> takeSnapshot();

    /** See {@code RaftNode.rebuildState}. */
    void rebuildState(@Nullable NodeId source, CompletableFuture<Long> answer);

    /** See {@code RaftNode.acceptState}. */
    void acceptState(CompletableFuture<Long> answer);
}
