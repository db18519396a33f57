package io.raftkit.testkit.simulation.run;

import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The nodes that work again in the {@link LivenessPhase}, after the last fault. The others stay down, paused or
 * isolated. Every possible configuration keeps a majority in the core, so that the cluster must make progress.
 */
final class LivenessCore {
    private static final long FOREVER = Long.MAX_VALUE / 4;

    private final SimulatedCluster cluster;
    private final Set<NodeId> broken = new HashSet<>();

    private LivenessCore(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns a core of all nodes. */
    static LivenessCore all(SimulatedCluster cluster) {
        return new LivenessCore(cluster);
    }

    /** Breaks some nodes permanently, up to as many as the cluster tolerates, and returns the others as the core. */
    static LivenessCore some(SimulatedCluster cluster, SplittableRandom random) {
        LivenessCore core = new LivenessCore(cluster);
        List<NodeId> ids = new ArrayList<>();
        cluster.nodes().stream().map(SimulatedNode::id).forEach(ids::add);
        Collections.shuffle(ids, new Random(random.nextLong()));
        int max = random.nextInt(1, ids.size() + 1);
        Set<NodeId> chosen = new TreeSet<>();
        for (NodeId id : ids) {
            if (chosen.size() < max && cluster.bootstrap().isBootstrapped() && canRunWithout(cluster, chosen, id)) {
                chosen.add(id);
            }
        }
        chosen.forEach(id -> core.breakPermanently(id, random.nextInt(5)));
        cluster.counters().leftBroken += core.broken.size();
        return core;
    }

    private static boolean canRunWithout(SimulatedCluster cluster, Set<NodeId> some, NodeId another) {
        return cluster.faultBudget().canRunWithout(member -> member.id().equals(another) || some.contains(member.id()));
    }

    /** Whether the node belongs to the core. */
    boolean contains(NodeId id) {
        return !broken.contains(id);
    }

    /** Whether the member belongs to the core. */
    boolean contains(Member member) {
        return contains(member.id());
    }

    private void breakPermanently(NodeId id, int how) {
        switch (how) {
            case 0 -> breakPermanently(id, FaultKind.CRASH, "stays down", () -> cluster.crash(id));
            case 1 ->
                breakPermanently(id, FaultKind.PAUSE, "pauses permanently", () -> {
                    cluster.node(id).abandonRequests();
                    cluster.node(id).pause(FOREVER);
                });
            case 2 -> breakPermanently(id, FaultKind.CUT, "receives no messages any more", () -> blockIncoming(id));
            case 3 -> breakPermanently(id, FaultKind.CUT, "cannot send messages any more", () -> blockOutgoing(id));
            default ->
                breakPermanently(id, FaultKind.CUT, "is isolated permanently", () -> {
                    blockIncoming(id);
                    blockOutgoing(id);
                });
        }
    }

    private void breakPermanently(NodeId id, FaultKind kind, String what, Runnable action) {
        cluster.inject(kind, () -> id + " " + what, () -> {
            broken.add(id);
            cluster.adminRequests().abandon(cluster.node(id).process());
            action.run();
        });
    }

    private void blockIncoming(NodeId id) {
        cluster.nodes().forEach(other -> cluster.network().breakLink(other.id(), id));
    }

    private void blockOutgoing(NodeId id) {
        cluster.nodes().forEach(other -> cluster.network().breakLink(id, other.id()));
    }
}
