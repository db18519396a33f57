package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A node uses the last configuration in its log (§6). Any majorities of two consecutive configurations overlap. A
 * leader starts a change only after it has committed the previous one and an entry of its own term. Before that, it may
 * only raise the feature level (the version of RaftKit's rules) or the application version.
 */
final class ConfigurationSafety implements Observer {
    private static final String NAME = "Configuration Safety";

    private final CommittedLog committedLog;

    /**
     * Maps a configuration that a node uses to the logged one that it was found to equal: comparing all members after
     * each event would be slow.
     */
    private final IdentityHashMap<Configuration, Configuration> equal = new IdentityHashMap<>();

    private long checked;

    /** Checks the committed configurations in {@code committedLog}. */
    ConfigurationSafety(CommittedLog committedLog) {
        this.committedLog = committedLog;
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        isFolded(node, after);
        if (after.isLeader()) {
            isOneAtATime(node, after);
        }
        Map.Entry<Long, Configuration> last = committedLog.configurations().lastEntry();
        if (last != null && last.getKey() > checked) {
            committedLog.configurations().tailMap(checked, false).forEach(this::follows);
            checked = last.getKey();
        }
    }

    private void isFolded(NodeView node, NodeStatus status) {
        Map.Entry<Long, Configuration> expected = node.log().configurations().lastEntry();
        if (expected == null) {
            expected =
                    committedLog.configurations().floorEntry(node.log().base().index());
        }
        boolean isSame = expected == null
                ? status.configurationIndex() == 0
                : status.configurationIndex() == expected.getKey()
                        && isEqual(status.configuration(), expected.getValue());
        if (!isSame) {
            throw new Violation(
                    NAME,
                    node.id() + " uses the configuration at index " + status.configurationIndex() + ", "
                            + status.configuration() + ", but the last in its log is " + expected);
        }
    }

    private boolean isEqual(Configuration used, Configuration logged) {
        // Fast, because equals() first compares references.
        if (Objects.equals(equal.get(used), logged)) {
            return true;
        }
        if (!used.equals(logged)) {
            return false;
        }
        equal.put(used, logged);
        return true;
    }

    private void isOneAtATime(NodeView node, NodeStatus leader) {
        long own = 0;
        for (long index :
                node.log().configurations().tailMap(leader.commitIndex(), false).keySet()) {
            own += node.log().idAt(index).term() == leader.term() ? 1 : 0;
        }
        if (own > 1) {
            throw new Violation(NAME, node.id() + " has " + own + " uncommitted configurations of its own term");
        }
        boolean hasCommitted = !node.log().reaches(leader.commitIndex())
                || node.log().idAt(leader.commitIndex()).term() == leader.term();
        if (own > 0 && !hasCommitted && !onlyRaisesLevels(node, leader)) {
            throw new Violation(
                    NAME, node.id() + " started a membership change before it committed an entry of its own term");
        }
    }

    private boolean onlyRaisesLevels(NodeView node, NodeStatus leader) {
        long index = leader.configurationIndex();
        Map.Entry<Long, Configuration> previous = node.log().configurations().lowerEntry(index);
        if (previous == null) {
            previous = committedLog.configurations().lowerEntry(index);
        }
        Configuration next = leader.configuration();
        return previous != null
                && !previous.getValue().levels().covers(next.levels())
                && previous.getValue().with(next.levels()).equals(next);
    }

    private void follows(long index, Configuration next) {
        Map.Entry<Long, Configuration> previous = committedLog.configurations().lowerEntry(index);
        if (previous != null && !mayFollow(previous.getValue(), next)) {
            throw new Violation(
                    NAME,
                    "at " + index + " " + next + " follows " + previous.getValue()
                            + ", but they allow two disjoint majorities");
        }
    }

    private static boolean mayFollow(Configuration before, Configuration next) {
        if (!next.clusterId().equals(before.clusterId())) {
            return true; // a recovery has begun a new cluster, and no member of the former one belongs to it
        }
        if (before.isJoint()) {
            return next.equals(before.left());
        }
        return next.isJoint() ? next.equals(next.jointWith(before)) : next.votersChangedFrom(before) <= 1;
    }
}
