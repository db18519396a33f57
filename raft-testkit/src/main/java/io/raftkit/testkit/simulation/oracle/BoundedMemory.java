package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Memory stays within the configured limits: the uncommitted entries of a leader, the size of each message, and the
 * tasks that wait on the event loops of a node.
 */
final class BoundedMemory implements Observer {
    /** Limit for tasks and timers on all event loops of a node. A simulated node has few clients, peers and writes. */
    static final int MAX_BACKLOG = 5_000;

    private static final String NAME = "Bounded Memory";

    private final RaftConfig config;
    private final ToIntFunction<NodeId> backlog;

    /**
     * Checks nodes with this configuration.
     *
     * @param backlog returns the number of waiting tasks and timers of a node
     */
    BoundedMemory(RaftConfig config, ToIntFunction<NodeId> backlog) {
        this.config = config;
        this.backlog = backlog;
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (message instanceof Message.AppendEntries request) {
            List<LogEntry> entries = request.entries();
            long bytes = LogEntry.sizeBytes(entries);
            within(node, "the size of a message with " + entries.size() + " entries", bytes, limit(entries.size()));
        } else if (message instanceof Message.ForwardProposals forwarded) {
            List<Proposal> proposals = forwarded.proposals();
            long bytes = proposals.stream()
                    .mapToLong(each -> each.command().length())
                    .sum();
            within(
                    node,
                    "the size of a message with " + proposals.size() + " proposals",
                    bytes,
                    limit(proposals.size()));
        } else if (message instanceof Message.SnapshotPiece piece) {
            long bytes = piece.chunk().data().length();
            within(node, "a snapshot chunk in bytes", bytes, config.snapshotChunkBytes());
        }
    }

    /** A message may always contain one entry, even one that exceeds the limit. */
    private long limit(int count) {
        return count == 1 ? Long.MAX_VALUE : config.maxBatchBytes();
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        within(node, "the number of tasks on its event loops", backlog.applyAsInt(node.id()), MAX_BACKLOG);
        if (after.isLeader() && after.lastIndex() > before.lastIndex()) {
            uncommitted(node, after);
        }
    }

    /**
     * Checks the size of the leader's uncommitted commands, if there are several. Counts only those of its own term:
     * earlier leaders accepted the rest within their own limits.
     */
    private void uncommitted(NodeView node, NodeStatus leader) {
        long bytes = 0;
        int commands = 0;
        long index = node.log().last().index();
        while (index > leader.commitIndex() && node.log().idAt(index).term() == leader.term()) {
            LogEntry entry = node.log().entry(index);
            boolean isCommand = entry.type() == EntryType.COMMAND || entry.type() == EntryType.SESSION;
            commands += isCommand ? 1 : 0;
            bytes += isCommand ? entry.sizeBytes() : 0;
            index--;
        }
        if (commands > 1) {
            within(node, "the size of its uncommitted entries", bytes, config.maxUncommittedBytes());
        }
    }

    private static void within(NodeView node, String what, long value, long limit) {
        if (value > limit) {
            throw new Violation(NAME, node.id() + ": " + what + " is " + value + ", but the limit is " + limit);
        }
    }
}
