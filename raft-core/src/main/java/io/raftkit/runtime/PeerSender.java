package io.raftkit.runtime;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.RaftCore;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.apply.SnapshotRequests;
import io.raftkit.runtime.membership.JoinRequests;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.replication.Replicator;
import io.raftkit.runtime.replication.ShortMessages;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.snapshot.SnapshotSender;
import jakarta.inject.Inject;
import java.util.List;

/** Performs the effects that send messages, entries and snapshots to other servers. On the raft loop. */
@NodeScope
final class PeerSender {
    /** About the bytes of a forwarded proposal in a message, besides its command. */
    private static final int PROPOSAL_OVERHEAD_BYTES = 32;

    private final RaftCore core;
    private final PublishedStatus status;
    private final NodeLog log;
    private final Peers peers;
    private final Replicator replicator;
    private final SnapshotSender snapshotSender;
    private final SnapshotRequests snapshots;
    private final JoinRequests joins;
    private final PendingProposals proposals;
    private final PendingReads reads;

    @Inject
    PeerSender(
            RaftCore core,
            PublishedStatus status,
            NodeLog log,
            Peers peers,
            Replicator replicator,
            SnapshotSender snapshotSender,
            SnapshotRequests snapshots,
            JoinRequests joins,
            PendingProposals proposals,
            PendingReads reads) {
        this.core = core;
        this.status = status;
        this.log = log;
        this.peers = peers;
        this.replicator = replicator;
        this.snapshotSender = snapshotSender;
        this.snapshots = snapshots;
        this.joins = joins;
        this.proposals = proposals;
        this.reads = reads;
    }

    void send(Effect.Send effect) {
        if (effect.message() instanceof Message.ReadIndex message) {
            reads.forwarded(message);
        } else if (effect.message() instanceof Message.ForwardProposals message) {
            forward(effect.to(), message);
            return;
        }
        peers.send(effect.to(), effect.message() instanceof Message.Join join ? joins.signed(join) : effect.message());
    }

    private void forward(NodeId leader, Message.ForwardProposals batch) {
        proposals.forwarded(batch);
        for (List<Proposal> part : ShortMessages.split(batch.proposals(), PeerSender::sizeOf, peers, leader)) {
            peers.send(leader, new Message.ForwardProposals(part));
        }
    }

    private static int sizeOf(Proposal proposal) {
        return proposal.command().length() + PROPOSAL_OVERHEAD_BYTES;
    }

    void replicate(Effect.Replicate effect) {
        replicator.replicate(effect);
    }

    void sendSnapshot(Effect.SendSnapshot effect) {
        replicator.dropUnsent(effect.to());
        long silence = core.followers().stream()
                .filter(follower -> follower.id().equals(effect.to()) && follower.hasResponded())
                .mapToLong(RaftCore.Replica::silentNanos)
                .findAny()
                .orElse(Long.MAX_VALUE);
        // After a cluster recovery, the core's first index can be higher than that of the log store.
        snapshotSender.offer(
                effect,
                silence,
                () -> Math.max(log.firstIndex(), status.ofLastTurn().firstIndex()),
                snapshots::takeSnapshot);
    }

    /** Lets flow control continue after a follower's answer. The core must process the answer first. */
    void acknowledged(Input.Receive received) {
        if (received.message() instanceof Message.AppendEntriesResponse response && response.success()) {
            replicator.acknowledged(received.from(), response.match().index(), response.diskMicros());
            snapshotSender.acknowledged(received.from(), response.match().index());
        } else if (received.message() instanceof Message.InstallSnapshotResponse response) {
            snapshotSender.onResponse(received.from(), response);
        }
    }

    void discovered(Effect.Discovered effect) {
        peers.discovered(effect.servers());
    }
}
