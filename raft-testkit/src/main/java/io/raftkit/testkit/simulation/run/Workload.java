package io.raftkit.testkit.simulation.run;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Clients that send commands and queries to running nodes: some by a session, the others one request at a time. If
 * there is at least one client, a {@link BurstClient} also runs.
 */
final class Workload {
    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final RunPlan plan;
    private final BurstClient bursts;
    private final double leaseReads;
    private final List<SessionClient> sessions = new ArrayList<>();
    private int pending;
    private boolean stopped;

    /** Starts the clients. */
    Workload(SimulatedCluster cluster, RunPlan plan, SplittableRandom random) {
        this.cluster = cluster;
        this.plan = plan;
        this.leaseReads = plan.leaseReads();
        this.random = random;
        SplittableRandom ofSessions = new SplittableRandom(~cluster.seed());
        for (int i = 0; i < plan.clients(); i++) {
            if (Draw.chance(ofSessions, plan.sessions().share())) {
                sessions.add(new SessionClient(cluster, plan, ofSessions.split()));
            } else {
                scheduleNext(new Backoff(cluster.settings().electionTimeout()));
            }
        }
        this.bursts = new BurstClient(
                cluster.time(), plan.pace(), cluster.settings().electionTimeout(), new Leaders(), random.split());
        if (plan.clients() > 0) {
            bursts.start();
        }
    }

    private final class Leaders implements BurstClient.Target {
        @Override
        public long committed() {
            return cluster.oracles().committedLog().lastIndex();
        }

        @Override
        public List<BurstClient.Leader> leaders() {
            return cluster.nodes().stream()
                    .filter(SimulatedNode::isLeading)
                    .<BurstClient.Leader>map(node -> (command, whenDone) -> cluster.propose(node, command, whenDone))
                    .toList();
        }

        @Override
        public Bytes command(RandomGenerator source) {
            return cluster.anyCommand(source);
        }
    }

    /**
     * The mean time between two requests of a client. It is at least half an election timeout in periods without
     * faults, and while more entries are committed than the {@link Pace} asks for: more requests would then slow the
     * run and rarely find a bug.
     */
    static long thinkNanos(SimulatedCluster cluster, RunPlan plan) {
        boolean isAhead = plan.pace()
                .isAhead(
                        cluster.oracles().committedLog().lastIndex(),
                        cluster.time().now());
        return cluster.isCalm() || isAhead
                ? Math.max(plan.thinkNanos(), cluster.settings().electionTimeout() / 2)
                : plan.thinkNanos();
    }

    /** Stops the clients after their current request. */
    void stop() {
        stopped = true;
        bursts.stop();
        sessions.forEach(SessionClient::stop);
    }

    /** The number of open requests. */
    int pending() {
        return pending
                + bursts.pending()
                + sessions.stream().mapToInt(SessionClient::pending).sum();
    }

    private void scheduleNext(Backoff backoff) {
        long delay = Draw.exponential(random, thinkNanos(cluster, plan) + backoff.nanos());
        cluster.time().schedule(delay, VirtualTime.Owner.SIMULATION, () -> sendRequest(backoff));
    }

    private void sendRequest(Backoff backoff) {
        if (stopped) {
            return;
        }
        List<SimulatedNode> up = new ArrayList<>(cluster.nodes());
        up.removeIf(node -> !node.isUp());
        if (up.isEmpty()) {
            scheduleNext(backoff);
            return;
        }
        SimulatedNode node = up.get(random.nextInt(up.size()));
        for (int i = 0; i < up.size() && isOutsider(node); i++) {
            node = up.get(random.nextInt(up.size()));
        }
        if (backoff.nanos() > 0) {
            node = redirected(node);
        }
        Consumer<ClientRequest> answered = request -> {
            pending--;
            backoff.answered(request);
            scheduleNext(backoff);
        };
        pending++;
        if (random.nextInt(3) > 0) {
            cluster.propose(node, cluster.anyCommand(random), answered);
        } else {
            Bytes query = cluster.systemUnderTest().queries().apply(random);
            boolean mayUseLease = Draw.chance(random, leaseReads);
            cluster.counters().leaseReads += mayUseLease ? 1 : 0;
            ReadLevel byLease =
                    cluster.counters().leaseReads % 2 == 0 ? ReadLevel.LEASE : ReadLevel.LEASE.onCallingThread();
            cluster.query(node, query, mayUseLease ? byLease : ReadLevel.LINEARIZABLE, answered);
        }
    }

    /** Whether a node knows that it is not a member. Clients mostly avoid such nodes. */
    private static boolean isOutsider(SimulatedNode node) {
        return node.status()
                .filter(status -> status.role() != ServerRole.NEWCOMER
                        && !status.configuration().concerns(node.id()))
                .isPresent();
    }

    /** The node that {@code node} considers the leader, if that one is up; otherwise {@code node} itself. */
    private SimulatedNode redirected(SimulatedNode node) {
        return node.status()
                .map(NodeStatus::leader)
                .map(cluster::node)
                .filter(SimulatedNode::isUp)
                .orElse(node);
    }
}
