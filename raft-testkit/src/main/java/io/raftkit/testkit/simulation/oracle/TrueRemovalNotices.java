package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.LongSupplier;

/**
 * A notice of removal names a committed configuration, and that or a later committed one lacks the receiver.
 * {@link RemovedNodesDoNotCampaign} relies on this.
 */
final class TrueRemovalNotices implements Observer {
    private record Notice(NodeId from, NodeId to, long index, long event) {}

    private final CommittedLog committedLog;
    private final LongSupplier events;

    /** A leader sends its notice in the event that commits the removal, and commits are observed after each event. */
    private final List<Notice> unchecked = new ArrayList<>();

    TrueRemovalNotices(CommittedLog committedLog, LongSupplier events) {
        this.committedLog = committedLog;
        this.events = events;
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (!unchecked.isEmpty() && unchecked.getFirst().event() < events.getAsLong()) {
            unchecked.forEach(this::check);
            unchecked.clear();
        }
        if (message instanceof Message.Removed removed) {
            unchecked.add(new Notice(node.id(), to, removed.configurationIndex(), events.getAsLong()));
        }
    }

    /** The commits of a node's last event are not observed. */
    @Override
    public void ended(NodeView node) {
        unchecked.removeIf(notice -> notice.from().equals(node.id()) && notice.event() == events.getAsLong());
    }

    private void check(Notice notice) {
        NavigableMap<Long, Configuration> committed = committedLog.configurations();
        boolean isTrue = committed.containsKey(notice.index())
                && committed.tailMap(notice.index()).values().stream().anyMatch(each -> !each.concerns(notice.to()));
        if (!isTrue) {
            throw new Violation(
                    "True Removal Notices",
                    notice.from() + " told " + notice.to() + " that entry " + notice.index()
                            + " has removed it, but no such configuration is committed");
        }
    }
}
