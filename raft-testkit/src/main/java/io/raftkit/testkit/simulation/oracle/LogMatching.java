package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;

/** If two logs contain an entry with the same index and term, they are identical up to it (Figure 3). */
final class LogMatching implements Observer {
    private static final LogId FIRST = new LogId(1, 1);

    private final PrefixHashes hashes;

    /** For each node that has written the entry with index 1 and term 1, the hash of that entry. */
    private final Map<NodeId, Long> beginnings = new HashMap<>();

    /** Adds all entries to {@code hashes}. */
    LogMatching(PrefixHashes hashes) {
        this.hashes = hashes;
    }

    @Override
    public void written(NodeView node, long from) {
        LogImage log = node.log();
        for (long index = from; index <= log.last().index(); index++) {
            LogId id = log.idAt(index);
            if (id.equals(FIRST)) {
                beginnings.put(node.id(), log.hashAt(index));
            }
            if (hashes.conflicting(id, log.hashAt(index)) != null) {
                throw new Violation(
                        "Log Matching",
                        node.id() + " and another node both have the entry " + id
                                + ", but different entries before it");
            }
        }
    }

    /** After a crash lost its only write, a node starts with an empty log. */
    @Override
    public void started(NodeView node, NodeStatus status) {
        if (node.log().last().equals(LogId.ZERO)) {
            lost(node.id());
        }
    }

    @Override
    public void wiped(NodeId node) {
        lost(node);
    }

    /**
     * Records that the node has lost its log. If no other node has written the same entry at index 1, no node depends
     * on that entry, and a different one with the same index and term may replace it.
     */
    private void lost(NodeId node) {
        Long lost = beginnings.remove(node);
        if (lost != null && !beginnings.containsValue(lost)) {
            hashes.forget(FIRST);
        }
    }
}
