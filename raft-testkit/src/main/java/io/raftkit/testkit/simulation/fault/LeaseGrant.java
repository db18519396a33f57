package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.VirtualTime;

/** Asks leaders to enable the leader lease in the configuration, until such a configuration is committed. */
public final class LeaseGrant {
    private static final int TIMEOUTS_PER_ATTEMPT = 3;

    private final SimulatedCluster cluster;
    private final int leaseMillis;
    private boolean stopped;

    /** Schedules the first request, unless {@code leaseMillis} is 0. */
    public LeaseGrant(SimulatedCluster cluster, int leaseMillis) {
        this.cluster = cluster;
        this.leaseMillis = leaseMillis;
        if (leaseMillis > 0) {
            askLater();
        }
    }

    /** Stops requesting the lease. */
    public void stop() {
        stopped = true;
    }

    private void askLater() {
        cluster.time().schedule(TIMEOUTS_PER_ATTEMPT * cluster.timeout(), VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped && !isGranted()) {
                for (SimulatedNode node : cluster.nodes()) {
                    node.status().filter(NodeStatus::isLeader).ifPresent(status -> ask(node, status));
                }
                askLater();
            }
        });
    }

    private boolean isGranted() {
        return cluster.oracles().committedLog().configurations().values().stream()
                .anyMatch(each -> each.leaseMillis() == leaseMillis);
    }

    private void ask(SimulatedNode node, NodeStatus status) {
        Configuration target = status.configuration().withLeaseMillis(leaseMillis);
        if (!target.equals(status.configuration()) && cluster.faultBudget().hasIntactMajority(target)) {
            cluster.adminRequests().change(node, target, status.configurationIndex());
        }
    }
}
