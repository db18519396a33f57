package io.raftkit.testkit.simulation.fault;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Provokes elections while a leader's lease lasts. That takes several faults in a certain order within one lease, which
 * independent faults almost never achieve. Each episode ends with the leader isolated, so that it misses the election.
 *
 * <p>An episode comes between a calm period and the other faults, which would mostly end the lease too early. It
 * displaces some of them, so only two of five seeds have episodes.
 */
public final class LeaseFaults implements Observer {
    private static final int TIMEOUTS_PER_EPISODE = 3;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private @Nullable Observer episode;
    private boolean stopped;

    /** Injects nothing until a {@linkplain #calm calm period} ends. */
    public LeaseFaults(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Like {@link SimulatedCluster#calm}, but runs an episode before the period ends, if the leader has a lease. */
    public void calm(boolean begins) {
        episode = begins
                ? null
                : cluster.nodes().stream()
                        .filter(SimulatedNode::isLeading)
                        .findFirst()
                        .map(this::beginEpisode)
                        .orElse(null);
        if (episode == null) {
            cluster.calm(begins);
        } else {
            later(TIMEOUTS_PER_EPISODE * cluster.timeout(), () -> {
                episode = null;
                cluster.calm(false);
            });
        }
    }

    /** Stops injecting faults. */
    public void stop() {
        stopped = true;
        episode = null;
    }

    private void later(long nanos, Runnable task) {
        cluster.time().schedule(nanos, VirtualTime.Owner.SIMULATION, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private @Nullable Observer beginEpisode(SimulatedNode leader) {
        Configuration members = leader.status().orElseThrow().configuration();
        List<SimulatedNode> followers = cluster.nodes().stream()
                .filter(node -> node.isUp() && !node.isLeading() && members.isVoter(node.id()))
                .toList();
        boolean hasEpisodes = Math.floorMod(cluster.seed(), 5) >= 3;
        if (!hasEpisodes || members.leaseMillis() == 0 || followers.size() < 2) {
            return null;
        }
        return random.nextBoolean() ? new LateTransfer(leader) : new RestartedVoters(leader.id(), followers);
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (episode != null) {
            episode.sent(node, to, message);
        }
    }

    @Override
    public void received(NodeView node, NodeId from, Message message) {
        if (episode != null) {
            episode.received(node, from, message);
        }
    }

    private void delayLast(long nanos) {
        Object sent = cluster.network().last();
        if (sent != null) {
            cluster.injectEvenIfCalm(
                    FaultKind.LATE,
                    () -> sent + " is delayed",
                    () -> cluster.network().delayLast(nanos));
        }
    }

    private void separate(NodeId leader, List<NodeId> others, long nanos) {
        cluster.injectEvenIfCalm(FaultKind.CUT, () -> leader + " is cut off from " + others, () -> {
            for (NodeId other : others) {
                cluster.network().sever(leader, other);
                cluster.network().sever(other, leader);
            }
            later(nanos, () -> cluster.restoreLinks(leader));
        });
    }

    private void endByIsolating(NodeId leader) {
        episode = null;
        List<NodeId> others = cluster.nodes().stream()
                .map(SimulatedNode::id)
                .filter(id -> !id.equals(leader))
                .toList();
        separate(leader, others, cluster.timeout());
    }

    /** TimeoutNow arrives after the leader has given up the transfer. */
    private final class LateTransfer implements Observer {
        LateTransfer(SimulatedNode leader) {
            cluster.adminRequests().transfer(leader, null);
        }

        @Override
        public void sent(NodeView node, NodeId to, Message message) {
            if (message instanceof Message.TimeoutNow) {
                delayLast(random.nextLong(cluster.timeout(), 2 * cluster.timeout()));
            }
        }

        @Override
        public void received(NodeView node, NodeId from, Message message) {
            if (message instanceof Message.TimeoutNow) {
                endByIsolating(from);
            }
        }
    }

    /**
     * One follower loses the leader, and the others restart just when it asks for their votes. Until then, only the
     * leader's heartbeats arrive in time, so that the lease is renewed and that follower's log stays up to date.
     */
    private final class RestartedVoters implements Observer {
        private final NodeId leader;
        private final List<SimulatedNode> followers;

        RestartedVoters(NodeId leader, List<SimulatedNode> followers) {
            this.leader = leader;
            this.followers = followers;
            later(
                    cluster.timeout() / 4,
                    () -> followers.stream()
                            .max(Comparator.comparing(node -> node.view().log().last()))
                            .ifPresent(node ->
                                    separate(leader, List.of(node.id()), TIMEOUTS_PER_EPISODE * cluster.timeout())));
        }

        @Override
        public void sent(NodeView node, NodeId to, Message message) {
            if (message instanceof Message.AppendEntries request
                    && !request.entries().isEmpty()) {
                delayLast(TIMEOUTS_PER_EPISODE * cluster.timeout());
            } else if (message instanceof Message.RequestPreVote) {
                endByIsolating(leader);
                followers.stream()
                        .filter(other -> other.isUp() && !other.id().equals(node.id()))
                        .forEach(this::reboot);
            }
        }

        private void reboot(SimulatedNode node) {
            cluster.injectEvenIfCalm(FaultKind.CRASH, () -> node.id() + " crashes", () -> {
                cluster.crash(node.id());
                later(0, node::start);
            });
        }
    }
}
