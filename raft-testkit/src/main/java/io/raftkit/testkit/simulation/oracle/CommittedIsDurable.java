package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A committed entry is durable on a majority of the voters, and the leader's disk counts like any other (diss. 10.2.1).
 * The configuration at the commit decides who votes; a joint configuration needs a majority in both halves. A disk
 * counts only if it has the {@link Incarnation} that the configuration names for the member, if it names one.
 */
final class CommittedIsDurable implements Observer {
    /** The last known state of every disk, including disks that were wiped since. */
    private final Map<Incarnation, NodeView> disks = new HashMap<>();

    private final Map<NodeId, NodeView> latest = new HashMap<>();

    /** Each disk as it was before it last lost synced writes. A leader may still count their acknowledgements. */
    private final Map<Incarnation, NodeView> beforeLoss = new HashMap<>();

    /** The disks whose state has been saved since their node started, or was beyond skipped indexes already. */
    private final Set<Incarnation> savedStates = new HashSet<>();

    private long checked;

    @Override
    public void started(NodeView node, NodeStatus status) {
        disks.put(node.disk().incarnation(), node);
        latest.put(node.id(), node);
        if (status.commitIndex() - checked >= PrefixHashes.MIN_GAP) {
            stateSaved(node);
        } else {
            savedStates.remove(node.disk().incarnation());
        }
    }

    @Override
    public void stateSaved(NodeView node) {
        savedStates.add(node.disk().incarnation());
    }

    @Override
    public void lostWrites(NodeView before, NodeView after) {
        beforeLoss.put(before.disk().incarnation(), before);
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        long index = Math.min(after.commitIndex(), node.log().last().index());
        if (index <= checked || !node.log().reaches(index)) {
            return;
        }
        boolean crossesGap = index - checked >= PrefixHashes.MIN_GAP
                && index == node.log().base().index();
        checked = index;
        LogId id = node.log().idAt(index);
        if (crossesGap && savedStates.contains(node.disk().incarnation())) {
            return; // Skipped indexes add no entry, and a state on disk crosses them without a snapshot (ADR 0072).
        }
        List<Configuration> inForce = inForce(node, before, after);
        if (inForce.stream().noneMatch(each -> isOnMajority(id, each))) {
            throw new Violation(
                    "Committed Is Durable",
                    node.id() + " considers " + id + " committed, but it is durable only on " + holders(id)
                            + ", which is no majority of " + inForce);
        }
    }

    /** All configurations that the node may have used during one event, which can append several of them. */
    private static List<Configuration> inForce(NodeView node, NodeStatus before, NodeStatus after) {
        List<Configuration> inForce = new ArrayList<>();
        inForce.add(before.configuration());
        inForce.addAll(node.log()
                .configurations()
                .tailMap(before.configurationIndex(), false)
                .values());
        inForce.add(after.configuration());
        return inForce;
    }

    private List<NodeId> holders(LogId id) {
        return latest.values().stream()
                .filter(each -> each.keeps(id))
                .map(NodeView::id)
                .toList();
    }

    private boolean isOnMajority(LogId id, Configuration configuration) {
        return isOnMajority(id, configuration.members())
                && (!configuration.isJoint() || isOnMajority(id, configuration.outgoing()));
    }

    private boolean isOnMajority(LogId id, List<Member> half) {
        List<Member> voters = half.stream().filter(Member::isVoter).toList();
        long holders = voters.stream().filter(member -> keeps(member, id)).count();
        return 2 * holders > voters.size();
    }

    private boolean keeps(Member member, LogId id) {
        boolean isNamed = !member.incarnation().equals(Incarnation.UNKNOWN);
        NodeView disk = isNamed ? disks.get(member.incarnation()) : latest.get(member.id());
        NodeView former = disk == null ? null : beforeLoss.get(disk.disk().incarnation());
        return (disk != null && disk.keeps(id)) || (former != null && former.keeps(id));
    }
}
