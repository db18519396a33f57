package io.raftkit.testkit.simulation.run;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.oracle.CommittedLog;
import io.raftkit.testkit.simulation.oracle.LastingRisks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Checks liveness after the last fault. Within bounded time the {@linkplain LivenessCore core} must elect a leader,
 * answer all requests, and bring all members with intact disks to the same state.
 */
final class LivenessPhase {
    /** Longest election wait in election timeouts: nodes draw one to two timeouts, and slow clocks extend them. */
    private static final long TIMEOUTS_PER_WAIT = 3;

    private static final int WAITS_TO_ELECT = 10;
    private static final int WAITS_TO_AGREE = 30;
    private static final int WAITS_WITHOUT_CHANGE = 4;
    private static final int RETRIES = 10;
    private static final int COMPARED_QUERIES = 5;

    private final SimulatedCluster cluster;
    private final Workload workload;
    private final LivenessCore core;
    private final long begun;
    private final long tailNanos;
    private final SplittableRandom random;

    /**
     * Prepares the phase after all faults have ended.
     *
     * @param core nodes that recovered
     * @param tailNanos longest remaining time that a delayed message may be in flight
     */
    LivenessPhase(
            SimulatedCluster cluster, Workload workload, LivenessCore core, long tailNanos, SplittableRandom random) {
        this.cluster = cluster;
        this.begun = cluster.time().now();
        this.tailNanos = tailNanos;
        this.workload = workload;
        this.core = core;
        this.random = random;
    }

    /** Runs the cluster until it has met each liveness requirement in turn; throws if one is not met in time. */
    void run() {
        startAll();
        waitFor(WAITS_TO_ELECT, "a leader that all voters follow", this::hasLeader);
        workload.stop();
        cluster.nodes().stream().filter(node -> !core.contains(node.id())).forEach(SimulatedNode::abandonRequests);
        waitWhileProgressing("an answer to every client request", () -> workload.pending() == 0, workload::pending);
        waitWhileProgressing(
                "an answer to every admin request",
                () -> cluster.adminRequests().pending() == 0);
        succeeds(
                "a successful write",
                this::leader,
                node -> cluster.propose(node, cluster.anyCommand(random), done -> {}));
        waitWhileProgressing("equal state on all members", this::isConsistent);
        for (SimulatedNode node : intactMembers()) {
            succeeds(
                    "a successful read at " + node.id(),
                    () -> node,
                    up -> cluster.query(up, cluster.systemUnderTest().queries().apply(random), done -> {}));
        }
        cluster.run(begun + tailNanos, () -> SimulationRun.requireProgress(cluster));
        waitFor(WAITS_TO_AGREE, "a leader with the highest priority", this::isPreferred);
        leadershipStaysStable();
        waitWhileProgressing("equal state on all members", this::isConsistent);
        membersAnswerAlike();
        waitFor(WAITS_TO_ELECT, "health without a problem on all members", this::areHealthy);
        risksEnd();
    }

    private void risksEnd() {
        LastingRisks lasting =
                new LastingRisks(intactMembers().size() < members().members().size());
        List<RaftNode> nodes =
                intactMembers().stream().flatMap(node -> node.raft().stream()).toList();
        Supplier<Optional<String>> left = () -> lasting.among(nodes.stream()
                .flatMap(node -> node.risks().stream())
                .filter(risk -> !cluster.extension().checks(risk.kind())));
        nodes.forEach(lasting::repair);
        if (left.get().isPresent()
                && !run(WAITS_TO_AGREE, () -> left.get().isEmpty())
                && LastingRisks.isOfOtherCluster(left.get().orElseThrow())) {
            cluster.run(
                    cluster.time().now() + LastingRisks.OTHER_CLUSTER_NANOS,
                    () -> left.get().isEmpty());
        }
        if (left.get().isPresent()) {
            throw cluster.failure("Honest Health", left.get().orElseThrow(), null);
        }
    }

    /**
     * Whether all running members that have kept their disks, and are not left broken, are healthy. Ignores diverged
     * replicas, which another oracle reports.
     */
    private boolean areHealthy() {
        return intactMembers().stream()
                .flatMap(node -> node.raft().stream())
                .map(raft -> raft.health().cause())
                .allMatch(cause -> cause == NodeHealth.Cause.NONE || cause == NodeHealth.Cause.REPLICAS_DIFFER);
    }

    /**
     * Checks that members that have applied the same entries give the same answers to queries. Their states can differ
     * even though all commands had equal results.
     */
    private void membersAnswerAlike() {
        CommittedLog log = cluster.oracles().committedLog();
        long commands = log.commandsUpTo(log.lastIndex());
        for (int i = 0; i < COMPARED_QUERIES; i++) {
            Bytes query = cluster.systemUnderTest().queries().apply(random);
            Bytes expected = null;
            for (SimulatedNode node : intactMembers()) {
                Bytes answer = answer(node, query);
                if (log.commandsUpTo(log.lastIndex()) != commands) {
                    return; // a timer has fired between the answers
                }
                if (expected != null && !expected.equals(answer)) {
                    throw cluster.failure(
                            "Equal States",
                            "the state machines have applied the same entries, but answer the query " + query
                                    + " differently: " + expected + " at "
                                    + intactMembers().getFirst().id() + ", " + answer
                                    + " at " + node.id(),
                            null);
                }
                expected = answer;
            }
        }
    }

    private Bytes answer(SimulatedNode node, Bytes query) {
        CompletableFuture<Bytes> answer = node.raft()
                .orElseThrow()
                .query(query, Consistency.LOCAL)
                .exceptionally(failure -> Bytes.utf8(failure.toString()));
        waitFor(WAITS_TO_AGREE, "an answer of the state machine at " + node.id(), answer::isDone);
        return answer.join();
    }

    /**
     * Starts all nodes of the {@link LivenessCore} that ever ran or may be members. Nodes that still wait to join a
     * cluster ({@code NEWCOMER}) restart with a current list of members, because they may wait for a lost node.
     */
    private void startAll() {
        List<Configuration> possible = cluster.faultBudget().possibleConfigurations();
        for (SimulatedNode node : cluster.nodes()) {
            boolean isMember = possible.stream().anyMatch(each -> each.concerns(node.id()));
            boolean waits = node.status()
                    .filter(status -> status.role() == ServerRole.NEWCOMER)
                    .isPresent();
            if (!core.contains(node.id())) {
                continue;
            }
            if (waits) {
                node.stop();
            }
            if (isMember || node.hasEverStarted()) {
                node.start();
            }
        }
    }

    /**
     * Extends the wait as long as lagging nodes make progress: if the in-flight window is a single entry, catching up
     * can take long, and a membership change waits for it.
     */
    private void waitWhileProgressing(String what, BooleanSupplier condition) {
        waitWhileProgressing(what, condition, () -> (entriesBehind() << Integer.SIZE) - snapshotBytesReceived());
    }

    /**
     * Extends the wait while the remaining work decreases. If a node accepts a single request at a time, the commands
     * of a session need many attempts.
     */
    private void waitWhileProgressing(String what, BooleanSupplier condition, LongSupplier left) {
        long before = Long.MAX_VALUE;
        while (left.getAsLong() < before) {
            before = left.getAsLong();
            if (run(WAITS_TO_AGREE, condition)) {
                return;
            }
        }
        fail(what);
    }

    /** The number of committed entries not applied yet, summed over the running {@link #intactMembers()}. */
    private long entriesBehind() {
        long last = cluster.oracles().committedLog().lastIndex();
        return statuses().stream().mapToLong(each -> last - each.lastApplied()).sum();
    }

    /**
     * The bytes received so far of snapshots that are being transferred. They count as progress, because the transfer
     * of a large snapshot can take many election timeouts, during which the receiver applies nothing.
     */
    private long snapshotBytesReceived() {
        return intactMembers().stream()
                .mapToLong(node -> node.view().disk().incoming().state.length())
                .sum();
    }

    private void waitFor(int waits, String what, BooleanSupplier condition) {
        if (!run(waits, condition)) {
            fail(what);
        }
    }

    private void fail(String what) {
        StringBuilder states = new StringBuilder();
        for (SimulatedNode node : cluster.nodes()) {
            states.append(String.format("%n    "))
                    .append(node.id())
                    .append(' ')
                    .append(node.status().map(NodeStatus::toString).orElse("is down"));
        }
        throw cluster.failure(
                "Liveness",
                "after the last fault, the cluster did not reach in time: " + what + "; open client requests: "
                        + workload.pending() + ", open admin requests: "
                        + cluster.adminRequests().pending() + "; nodes:" + states,
                null);
    }

    private boolean run(int waits, BooleanSupplier condition) {
        long limit = waits * TIMEOUTS_PER_WAIT * cluster.settings().electionTimeout();
        return cluster.run(
                cluster.time().now() + limit,
                () -> !SimulationRun.requireProgress(cluster) && condition.getAsBoolean());
    }

    /**
     * Sends a request, and repeats it when it fails, until one succeeds. The node may be down for a moment: if a sync
     * failed before the end of the fault phase, but the node was paused, it stops and restarts only now.
     */
    private void succeeds(String what, Supplier<SimulatedNode> node, Function<SimulatedNode, ClientRequest> request) {
        List<ClientRequest> sent = new ArrayList<>();
        long[] next = {cluster.time().now()};
        waitFor(WAITS_TO_AGREE, what, () -> {
            boolean isPending = sent.stream().anyMatch(each -> each.outcome() == ClientRequest.Outcome.PENDING);
            if (!isPending && cluster.time().now() >= next[0] && node.get().isUp()) {
                sent.add(request.apply(node.get()));
                next[0] = cluster.time().now() + cluster.settings().electionTimeout() / RETRIES;
            }
            return sent.stream().anyMatch(each -> each.outcome() == ClientRequest.Outcome.OK);
        });
    }

    private boolean hasLeader() {
        List<NodeStatus> voters = statuses().stream()
                .filter(status -> members().isVoter(status.id()))
                .toList();
        return !voters.isEmpty()
                && voters.getFirst().leader() != null
                && voters.stream()
                        .allMatch(each -> each.term() == voters.getFirst().term()
                                && voters.getFirst().leader().equals(each.leader()));
    }

    private SimulatedNode leader() {
        for (SimulatedNode node : intactMembers()) {
            if (node.status().map(NodeStatus::isLeader).orElse(false)) {
                return node;
            }
        }
        return intactMembers().getFirst();
    }

    private boolean isConsistent() {
        long last = cluster.oracles().committedLog().lastIndex();
        Configuration members = members();
        boolean isSettled = !members.isJoint()
                && intactMembers(members).stream()
                        .noneMatch(member -> member.suffrage() == Suffrage.LEARNER
                                && !isWithoutIncarnation(member)
                                && !isSpare(member));
        return isSettled
                && hasLeader()
                && statuses().stream()
                        .allMatch(each -> each.lastApplied() == last
                                && each.lastIndex() == last
                                && each.configuration().equals(members));
    }

    private boolean isSpare(Member member) {
        return cluster.node(member.id()).raft().map(RaftNode::isSpare).orElse(false);
    }

    /**
     * Whether the configuration names no {@link Incarnation} (disk identity) for the member. This remains so if a node
     * that already has data was added without the incarnation of its disk; the leader never promotes such a learner.
     */
    private static boolean isWithoutIncarnation(Member member) {
        return member.incarnation().equals(Incarnation.UNKNOWN);
    }

    /** Whether the node should not lead, because it differs from a majority or rebuilds its state. */
    private boolean isUnfitToLead(SimulatedNode node) {
        return unfitness(node) != Unfitness.NONE;
    }

    private Unfitness unfitness(SimulatedNode node) {
        String reason = node.raft().map(raft -> raft.health().reason()).orElse("");
        return Unfitness.of(node.id(), reason, cluster.extension().isContradicted(node.id()));
    }

    /** Whether there is a leader, and no voter that is intact and fit to lead has a higher priority. */
    private boolean isPreferred() {
        int leads = members().member(leader().id()).map(Member::priority).orElse(-1);
        return hasLeader()
                && intactMembers(members()).stream()
                        .filter(Member::isVoter)
                        .allMatch(member -> member.priority() <= leads || isUnfitToLead(cluster.node(member.id())));
    }

    /**
     * Checks that no working member moves to a later term while no fault occurs. Not even a removed node or a node that
     * has lost its data may cause that. A leader that turns unfit meanwhile must transfer its leadership, so the check
     * then begins again with its successor. It also does so if an operator has repaired members meanwhile, or if a
     * spare with a higher priority has become a voter.
     */
    private void leadershipStaysStable() {
        SimulatedNode leader = leader();
        long repairs = cluster.extension().repairSteps();
        Configuration earlier = members();
        Unfitness before = unfitness(leader);
        boolean[] hasTurnedUnfit = {false};
        long term = leader.status().map(NodeStatus::term).orElse(0L);
        NodeId[] campaigning = {null};
        for (int wait = 0; wait < WAITS_WITHOUT_CHANGE && campaigning[0] == null; wait++) {
            run(1, () -> {
                hasTurnedUnfit[0] |= leader.status().map(NodeStatus::term).orElse(0L) > term
                        && unfitness(leader).exceeds(before);
                return false; // terms never decrease, so no election is missed
            });
            statuses().stream().filter(each -> each.term() > term).forEach(each -> campaigning[0] = each.id());
        }
        boolean mayHandOver = hasTurnedUnfit[0]
                || cluster.extension().repairSteps() > repairs
                || hasNewVoterAbove(leader.id(), earlier);
        if (campaigning[0] != null && mayHandOver) {
            waitFor(WAITS_TO_ELECT, "a successor of the leader", this::hasLeader);
            leadershipStaysStable();
        } else if (campaigning[0] != null) {
            throw cluster.failure(
                    "Stable Leadership",
                    campaigning[0] + " moved to a later term although term " + term
                            + " had a leader and no fault occurred",
                    null);
        }
    }

    private boolean hasNewVoterAbove(NodeId leader, Configuration earlier) {
        int priority = earlier.member(leader).map(Member::priority).orElse(Integer.MAX_VALUE);
        return members().members().stream()
                .anyMatch(each -> each.isVoter() && !earlier.isVoter(each.id()) && each.priority() > priority);
    }

    private List<NodeStatus> statuses() {
        return intactMembers().stream().flatMap(node -> node.status().stream()).toList();
    }

    /** The last committed configuration; the initial one if there is none. */
    private Configuration members() {
        Map.Entry<Long, Configuration> committed =
                cluster.oracles().committedLog().configurations().lastEntry();
        return committed == null ? cluster.bootstrap().first() : committed.getValue();
    }

    private List<Member> intactMembers(Configuration configuration) {
        return configuration.members().stream()
                .filter(member ->
                        core.contains(member) && !cluster.faultBudget().hasLostDisk(member))
                .toList();
    }

    private List<SimulatedNode> intactMembers() {
        List<SimulatedNode> nodes = new ArrayList<>();
        intactMembers(members()).forEach(member -> nodes.add(cluster.node(member.id())));
        return nodes;
    }
}
