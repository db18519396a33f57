package io.raftkit.runtime;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.RaftCore;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.runtime.apply.ApplyLag;
import io.raftkit.runtime.node.DiskPolicy;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.state.ConditionTracker;
import jakarta.inject.Inject;
import java.util.Objects;

/** The rule for whether this node should not lead: see {@link RaftCore#setBehind}. On the raft loop. */
@NodeScope
final class LeaderFitness {
    private final RaftCore core;
    private final ApplyLag lag;
    private final DiskPolicy disk;
    private final ConditionTracker condition;
    private final Inbox inbox;

    @Inject
    LeaderFitness(RaftCore core, ApplyLag lag, DiskPolicy disk, ConditionTracker condition, Inbox inbox) {
        this.core = core;
        this.lag = lag;
        this.disk = disk;
        this.condition = condition;
        this.inbox = inbox;
    }

    void update(NodeStatus status, long now) {
        boolean isUnfit = lag.update(status, now) || disk.blocksCommands() || !isFitFor(status.role());
        core.setBehind(isUnfit);
        if (isUnfit && core.isQuiet()) {
            // Wake the group: a leader hands over, and learns about its followers, only with heartbeats.
            inbox.offer(new Input.HostChanged(Objects.requireNonNull(status.leader())));
        }
    }

    private boolean isFitFor(ServerRole role) {
        return role == ServerRole.LEARNER ? condition.now().canReplaceVoter() : condition.shouldLead();
    }
}
