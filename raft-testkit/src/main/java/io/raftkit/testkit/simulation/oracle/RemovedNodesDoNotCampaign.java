package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A node that knows that it is no longer a voter does not start an election. It knows this from its own log, or because
 * the cluster informed it. Exception: a learner whose vote a candidate requested may still be a voter in the
 * candidate's configuration.
 */
final class RemovedNodesDoNotCampaign implements Observer {
    private record Told(long event, long lastConfiguration) {}

    /** The event at which a node received the first message from this leader in this term. */
    private record Led(NodeId leader, long term, long event) {}

    private final LongSupplier events;
    private final Map<NodeId, Told> told = new HashMap<>();

    /** The event at which each node last received a pre-vote request; removed when it restarts or follows a leader. */
    private final Map<NodeId, Long> asked = new HashMap<>();

    private final Map<NodeId, Led> led = new HashMap<>();

    /**
     * {@code events} returns the number of events so far; observations with the same number belong to the same event.
     */
    RemovedNodesDoNotCampaign(LongSupplier events) {
        this.events = events;
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        told.remove(node.id());
        asked.remove(node.id());
        led.remove(node.id());
    }

    @Override
    public void removed(NodeView node) {
        told.put(node.id(), new Told(events.getAsLong(), lastConfiguration(node)));
    }

    @Override
    public void received(NodeView node, NodeId from, Message message) {
        long event = events.getAsLong();
        if (message instanceof Message.RequestPreVote) {
            asked.put(node.id(), event);
        } else if (message instanceof Message.AppendEntries request) {
            leads(node.id(), new Led(from, request.term(), event));
        } else if (message instanceof Message.InstallSnapshot request) {
            leads(node.id(), new Led(from, request.term(), event));
        }
    }

    private void leads(NodeId node, Led news) {
        led.merge(node, news, (before, now) -> before.term() < now.term() ? now : before);
    }

    /** Once a node follows a leader, an earlier request for its vote no longer justifies a candidacy. */
    private void follows(NodeId node, NodeStatus status) {
        Led first = led.get(node);
        if (first != null
                && first.leader().equals(status.leader())
                && first.term() == status.term()
                && asked.getOrDefault(node, Long.MAX_VALUE) < first.event()) {
            asked.remove(node);
        }
    }

    private static long lastConfiguration(NodeView node) {
        Map.Entry<Long, Configuration> last = node.log().configurations().lastEntry();
        return last == null ? node.log().base().index() : last.getKey();
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        follows(node.id(), after);
        boolean isElected = after.isLeader() || after.role() == ServerRole.CANDIDATE;
        if (!isElected || after.term() == before.term()) {
            return;
        }
        Told news = told.get(node.id());
        if (news != null && news.event() < events.getAsLong() && news.lastConfiguration() == lastConfiguration(node)) {
            throw new Violation(
                    "Removed Nodes Do Not Campaign",
                    node.id() + " started an election although it was informed of its removal: " + after);
        }
        Map.Entry<Long, Configuration> committed = node.log().configurations().floorEntry(before.commitIndex());
        if (committed != null && !mayVoteFrom(committed.getKey(), node) && !isNeededFrom(committed.getKey(), node)) {
            throw new Violation(
                    "Removed Nodes Do Not Campaign",
                    node.id() + " started an election although its log says that it is no longer a voter: " + after);
        }
    }

    private boolean isNeededFrom(long index, NodeView node) {
        return asked.containsKey(node.id())
                && node.log().configurations().tailMap(index, true).values().stream()
                        .anyMatch(each -> each.concerns(node.id()));
    }

    private static boolean mayVoteFrom(long index, NodeView node) {
        return node.log().configurations().tailMap(index, true).values().stream()
                .anyMatch(each -> each.isVoter(node.id()));
    }
}
