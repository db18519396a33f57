package io.raftkit.system.links;

import static io.raftkit.system.links.LinkChecks.SECOND;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.system.swarm.Group;
import io.raftkit.system.swarm.World;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The last phase of a {@link SlowLinkRun}. A session offers half the capacity of a link before, during and after a
 * {@link Disturbance}. 20 s after that has ended, the session's commands must cost about as much as before.
 */
final class RecoveryPhase {
    /** The latency that the links need. A round trip then outlasts two commands, so the pipeline never empties. */
    static final long LATENCY_NANOS = SECOND / 25;

    private static final int COMMANDS_PER_SECOND = 25;
    private static final long INTERVAL_NANOS = SECOND / COMMANDS_PER_SECOND;
    private static final long RECOVERY_NANOS = 20 * SECOND;
    private static final long MEASURED_NANOS = 4 * SECOND;
    private static final int RETRIES = 3;

    enum Disturbance {
        HANDOVER,
        OVERLOAD,
        LOST_CONNECTION
    }

    /** The cost of the session's commands in one measurement. */
    private record Cost(int successes, double entriesPerCommand, double medianMillis) {
        boolean isCloseTo(Cost earlier) {
            return successes >= 0.9 * earlier.successes
                    && entriesPerCommand <= 1.1 * earlier.entriesPerCommand
                    && medianMillis <= 1.5 * earlier.medianMillis;
        }
    }

    private final World world;
    private final VirtualTime time;
    private final LinkChecks checks;
    private final SplittableRandom random;
    private final Group group;
    private final Bytes command;

    /** Of the session's successes since the last measurement began. */
    private final List<Long> latencies = new ArrayList<>();

    RecoveryPhase(World world, LinkChecks checks, int bytesPerSecond, SplittableRandom random) {
        this.world = world;
        this.time = world.machines().time();
        this.checks = checks;
        this.random = random;
        this.group = anyOf(world.groups());
        this.command = Bytes.wrap(new byte[bytesPerSecond / 2 / COMMANDS_PER_SECOND]);
    }

    void run(Disturbance disturbance) {
        boolean isAtLeader = disturbance == Disturbance.OVERLOAD && random.nextInt(3) == 0;
        NodeId home = isAtLeader ? checks.leader(group).id() : anyOf(followers());
        // A session must not drop commands without a deadline, so their lag grows with the length of an overload.
        boolean hasDeadline = random.nextBoolean() || disturbance == Disturbance.OVERLOAD;
        checks.begin("recovery from " + disturbance + " of a session at " + home + (isAtLeader ? ", the leader," : "")
                + (hasDeadline ? " with" : " without") + " deadlines");
        world.groups().forEach(checks::pinLeader);
        Session session = open(home);
        keepProposing(home, hasDeadline ? bytes -> session.propose(bytes, Duration.ofSeconds(5)) : session::propose);
        checks.pass(SECOND);

        Cost before = measure();
        switch (disturbance) {
            case HANDOVER -> handOver(home);
            case OVERLOAD -> overload(home);
            case LOST_CONNECTION -> loseConnection(home, checks.leader(group).id());
        }
        checks.pass(RECOVERY_NANOS);
        Cost after = measure();
        if (!after.isCloseTo(before)) {
            throw checks.failure(group, "Cost Returns", before + " has become " + after);
        }
    }

    private Session open(NodeId home) {
        CompletableFuture<Session> opening = Session.open(group.node(home).orElseThrow());
        checks.await(group, "no session opens", any -> opening.isDone());
        if (opening.isCompletedExceptionally()) {
            throw checks.failure(group, "No Failed Write", "the session was refused");
        }
        return opening.join();
    }

    private void keepProposing(NodeId home, Function<Bytes, CompletableFuture<Bytes>> session) {
        long start = time.now();
        group.propose(home, command, session, request -> {
            if (request.outcome() == ClientRequest.Outcome.OK) {
                latencies.add(time.now() - start);
            }
        });
        time.schedule(INTERVAL_NANOS, VirtualTime.Owner.SIMULATION, () -> keepProposing(home, session));
    }

    private Cost measure() {
        latencies.clear();
        long firstIndex = checks.leader(group).status().lastIndex();
        checks.pass(MEASURED_NANOS);
        if (latencies.isEmpty()) {
            throw checks.failure(group, "Cost Returns", "no command of the session succeeds");
        }
        double entries = checks.leader(group).status().lastIndex() - firstIndex;
        latencies.sort(null);
        return new Cost(latencies.size(), entries / latencies.size(), latencies.get(latencies.size() / 2) / 1e6);
    }

    /** The session's node remains a follower, because a leader answers in half the time. */
    private void handOver(NodeId home) {
        NodeId successor =
                anyOf(followers().stream().filter(id -> !id.equals(home)).toList());
        long term = checks.leader(group).status().term();
        checks.unpinLeader(group);
        var _ = checks.leader(group).administration().transferLeadership(successor);
        checks.await(
                group,
                "the leader does not hand over",
                any -> group.leader()
                        .filter(node -> node.status().term() > term)
                        .isPresent());
        NodeStatus next = checks.leader(group).status();
        if (next.term() != term + 1 || !checks.leader(group).id().equals(successor)) {
            throw checks.failure(group, "Stable Leader", successor + " does not lead term " + (term + 1));
        }
        checks.pinLeader(group);
    }

    /**
     * Callers without a session raise the load to twice the capacity for 20 s, or to five times for 8 s. On hosts, they
     * use all groups whose leaders share the links of the session's leader.
     */
    private void overload(NodeId home) {
        NodeId leader = checks.leader(group).id();
        List<Group> neighbours = world.groups().stream()
                .filter(each -> checks.leader(each).id().equals(leader))
                .toList();
        List<NodeId> servers = random.nextBoolean() ? List.of(home) : group.servers();
        int load = random.nextBoolean() ? 2 : 5;
        long nanos = 40 * SECOND / load;
        for (long delay = 0; delay < nanos; delay += INTERVAL_NANOS / (2 * load - 1)) {
            callLater(delay, anyOf(neighbours), anyOf(servers), RETRIES);
        }
        checks.pass(nanos);
    }

    private void callLater(long delayNanos, Group target, NodeId server, int retries) {
        Runnable call = () -> target.propose(server, command, request -> {
            if (request.outcome() != ClientRequest.Outcome.OK && retries > 0) {
                callLater(SECOND, target, server, retries - 1);
            }
        });
        time.schedule(delayNanos, VirtualTime.Owner.SIMULATION, call);
    }

    /** Loses the messages in flight too. The longer outage also makes the follower forget its leader. */
    private void loseConnection(NodeId follower, NodeId leader) {
        SimulatedNetwork network = world.machines().network();
        network.sever(follower, leader);
        network.sever(leader, follower);
        network.disconnect(follower, leader, 0);
        network.disconnect(leader, follower, 0);
        checks.pass(random.nextBoolean() ? SECOND / 4 : 3 * SECOND);
        network.restoreLinks();
    }

    private List<NodeId> followers() {
        NodeId leader = checks.leader(group).id();
        return group.servers().stream().filter(id -> !id.equals(leader)).toList();
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
