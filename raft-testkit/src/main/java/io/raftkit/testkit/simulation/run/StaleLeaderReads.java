package io.raftkit.testkit.simulation.run;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads to all leaders whenever two nodes consider themselves leaders; the outdated one must not answer. This
 * happens after acknowledged writes and, for lease reads, also after each election. A leader that has just made way
 * for another gets lease reads too, as long as its lease would have lasted.
 */
final class StaleLeaderReads implements Observer {
    /**
     * Limits the rounds of reads per election timeout, so that a burst of writes does not trigger one for each write.
     */
    private static final int READS_PER_TIMEOUT = 20;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private boolean stopped;
    private boolean isOnCaller;
    private @Nullable NodeId formerLeader;
    private long formerLeaseEnd;
    private long nextReads;

    /** Sends reads to the nodes of {@code cluster}. */
    StaleLeaderReads(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Stops sending reads. */
    void stop() {
        stopped = true;
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (after.isLeader() && !before.isLeader()) {
            readAtLeaders(this::readByLease);
        } else if (before.isLeader() && !after.isLeader() && after.term() > before.term()) {
            formerLeader = after.id();
            formerLeaseEnd = cluster.time().now()
                    + TimeUnit.MILLISECONDS.toNanos(before.configuration().leaseMillis());
        }
    }

    @Override
    public void completed(ClientRequest request) {
        if (request.isWrite()
                && request.outcome() == ClientRequest.Outcome.OK
                && cluster.time().now() >= nextReads) {
            nextReads = cluster.time().now() + cluster.settings().electionTimeout() / READS_PER_TIMEOUT;
            readAtLeaders(leader -> {
                ask(leader, ReadLevel.LINEARIZABLE);
                readByLease(leader);
            });
            readAtFormerLeader();
        }
    }

    private void readAtFormerLeader() {
        NodeId former = formerLeader;
        if (former != null && cluster.time().now() < formerLeaseEnd) {
            cluster.time().schedule(0, VirtualTime.Owner.SIMULATION, () -> {
                if (!stopped) {
                    readByLease(cluster.node(former));
                }
            });
        }
    }

    private void readAtLeaders(Consumer<SimulatedNode> question) {
        if (!stopped) {
            cluster.time().schedule(0, VirtualTime.Owner.SIMULATION, () -> {
                List<SimulatedNode> leaders = leading();
                if (!stopped && leaders.size() > 1) {
                    leaders.forEach(question);
                }
            });
        }
    }

    private List<SimulatedNode> leading() {
        return cluster.nodes().stream().filter(SimulatedNode::isLeading).toList();
    }

    private void readByLease(SimulatedNode leader) {
        boolean hasLease = leader.status()
                .filter(status -> status.configuration().leaseMillis() > 0)
                .isPresent();
        if (hasLease) {
            ask(leader, isOnCaller ? ReadLevel.LEASE.onCallingThread() : ReadLevel.LEASE);
            isOnCaller = !isOnCaller;
        }
    }

    private void ask(SimulatedNode leader, ReadLevel level) {
        if (leader.isUp()) {
            cluster.query(leader, cluster.systemUnderTest().queries().apply(random), level, done -> {});
        }
    }
}
