package io.raftkit.testkit.simulation.host;

import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.oracle.LastingRisks;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of hosts, in five phases:
 *
 * <ol>
 *   <li>Clients write and read while faults occur, with periods without faults in between.
 *   <li>Faults and clients stop. Each group must elect a leader, and all operations must end.
 *   <li>Several times, the groups become idle, and a host or a node is lost. Its groups must elect leaders.
 *   <li>Each group must serve a write and a read. Right afterwards, while the leaders pause their heartbeats, a host or
 *       a node is lost once more.
 *   <li>Disk usage must be bounded. After all hosts have lost power, each group must serve a write and a read again.
 * </ol>
 */
public final class HostRun {
    private static final int WAITS_TO_ADVANCE = 30;
    private static final int QUIET_ROUNDS = 2;
    private static final int ATTEMPTS = 20;

    private final Deployment deployment;
    private final SplittableRandom random;
    private final Operator operator;
    private final HostFaults faults;
    private final GroupClients clients;
    private final LeaderInTime leaders;

    /** Prepares a run of hosts that have not started. */
    public HostRun(Deployment deployment, SplittableRandom random) {
        this.deployment = deployment;
        this.random = random;
        this.operator = new Operator(deployment, random.split());
        this.faults = new HostFaults(deployment, operator, random.split());
        this.clients = new GroupClients(deployment, random.split());
        this.leaders = new LeaderInTime(deployment);
    }

    /**
     * Runs all phases.
     *
     * @throws SimulationFailure if a property is violated
     */
    public void run() {
        deployment.perform(() -> {
            deployment
                    .extension()
                    .begin(
                            new HostMachines(deployment, operator),
                            deployment.plan().faultNanos());
            deployment.hosts().forEach(SimulatedHost::start);
            operator.start(faults::call);
            clients.start();
            faults.start();
            deployment
                    .plan()
                    .pace()
                    .alternate(deployment.time(), deployment.plan().faultNanos(), deployment::calm);
        });
        deployment.run(deployment.plan().faultNanos());
        endFaults();
        long drainedAt = deployment.network().drainedAt();
        deployment.extension().afterFaults(clients::stop);
        deployment.perform(clients::stop);
        requireRecovery();
        // A delayed message of a lost leader would count as a sign of life.
        deployment.run(Math.max(0, drainedAt - deployment.time().now()));
        for (int round = 0; round < QUIET_ROUNDS; round++) {
            deployment.run(random.nextLong(2, 8) * deployment.timeout());
            loseOneLeader();
            recover();
        }
        serve();
        loseOneLeader();
        recover();
        serve();
        requireBoundedDisks();
        deployment.perform(() -> deployment.hosts().forEach(SimulatedHost::crash));
        recover();
        serve();
        deployment.allGroups().forEach(SimulatedGroup::checkHistory);
        requireNoRisks();
        deployment.extension().finish();
    }

    private void requireNoRisks() {
        LastingRisks lasting = new LastingRisks(false);
        Supplier<Optional<String>> left = () -> lasting.among(deployment.hosts().stream()
                .map(SimulatedHost::raft)
                .filter(Objects::nonNull)
                .flatMap(host -> host.risks().stream())
                .filter(risk -> !deployment.extension().checks(risk.kind())));
        deployment.perform(() ->
                deployment.groups().forEach(group -> group.nodes().forEach(node -> lasting.repair(node.raft()))));
        deployment.run(deployment.waits(WAITS_TO_ADVANCE), () -> left.get().isEmpty());
        if (left.get().filter(LastingRisks::isOfOtherCluster).isPresent()) {
            deployment.run(LastingRisks.OTHER_CLUSTER_NANOS, () -> left.get().isEmpty());
        }
        if (left.get().isPresent()) {
            throw deployment.failure(null, "Honest Health", left.get().orElseThrow(), null);
        }
    }

    private void recover() {
        endFaults();
        requireRecovery();
    }

    private void endFaults() {
        deployment.perform(() -> {
            deployment.note("all faults end");
            faults.stop();
            deployment.heal();
            deployment.hosts().forEach(SimulatedHost::start);
        });
    }

    private void requireRecovery() {
        leaders.afterAllFaults(deployment.groups());
        require(group -> operator.unfinished(group).or(() -> lagging(group)));
    }

    private static Optional<String> lagging(SimulatedGroup group) {
        long committed = group.oracles().committedLog().lastIndex();
        List<ReplicaNode> nodes = group.nodes();
        if (nodes.size() < group.replicas().size()
                || nodes.stream().anyMatch(node -> node.raft().failure().isPresent())
                || group.leader().isEmpty()) {
            return Optional.of("it lacks a running node or a leader");
        }
        return nodes.stream()
                .filter(node -> node.status().lastApplied() < committed || node.hasOpenRequests())
                .map(node -> node.host().id() + " has not applied entry " + committed + " and answered all requests")
                .findFirst();
    }

    /**
     * Waits until no group has a problem, and otherwise reports a violation of liveness. The wait is extended a limited
     * number of times while lagging replicas make progress.
     */
    private void require(Function<SimulatedGroup, Optional<String>> problem) {
        BooleanSupplier isFine = () -> deployment.groups().stream()
                .allMatch(group -> problem.apply(group).isEmpty());
        for (int attempt = 1; ; attempt++) {
            long before = backlog();
            if (deployment.run(deployment.waits(WAITS_TO_ADVANCE), isFine)) {
                return;
            }
            if (backlog() == before || attempt == ATTEMPTS) {
                for (SimulatedGroup group : deployment.groups()) {
                    problem.apply(group).ifPresent(finding -> {
                        throw deployment.failure(group, "Liveness", "without faults, " + finding, null);
                    });
                }
            }
        }
    }

    /** A measure of progress: the value changes when a lagging replica applies entries, or a replica is removed. */
    private long backlog() {
        long backlog = deployment.hostCounters().removals;
        for (SimulatedGroup group : deployment.groups()) {
            for (ReplicaNode node : group.nodes()) {
                backlog += node.status().lastApplied()
                        - group.oracles().committedLog().lastIndex();
            }
        }
        return backlog;
    }

    private void loseOneLeader() {
        SimulatedGroup group =
                deployment.groups().get(random.nextInt(deployment.groups().size()));
        require(HostRun::lagging);
        ReplicaNode leader = group.leader().orElseThrow();
        SimulatedHost host = leader.host();
        long forever = deployment.waits(WAITS_TO_ADVANCE);
        Predicate<ReplicaNode> isOnHost = node -> node.host() == host;
        switch (random.nextInt(7)) {
            case 0, 1 -> leaders.after(host::crash, isOnHost);
            case 2 -> leaders.after(host::stop, isOnHost);
            case 3 -> leaders.after(() -> host.pause(forever), isOnHost);
            case 4 -> leaders.after(() -> isolate(host), isOnHost);
            case 5 -> leaders.after(() -> leader.close(forever), leader::equals);
            default -> {
                List<ReplicaNode> before = deployment.groups().stream()
                        .flatMap(each -> each.node(host.id()).stream())
                        .toList();
                leaders.after(() -> restart(host), before::contains);
            }
        }
    }

    private void isolate(SimulatedHost host) {
        deployment.note(host.id() + " is cut off from all hosts");
        for (SimulatedHost other : deployment.hosts()) {
            deployment.network().cut(host.id(), other.id());
            deployment.network().cut(other.id(), host.id());
        }
    }

    /**
     * Crashes a host and starts it at once. It is back before the other hosts notice its absence, but it no longer
     * leads any group.
     */
    private static void restart(SimulatedHost host) {
        host.crash();
        host.start();
    }

    /** Each group must acknowledge a write at its leader, and then a read at any node. */
    private void serve() {
        Set<SimulatedGroup> served = new HashSet<>();
        deployment.perform(() -> deployment.groups().forEach(group -> write(group, () -> served.add(group))));
        require(group -> served.contains(group) ? lagging(group) : Optional.of("it serves no write and read"));
    }

    private void write(SimulatedGroup group, Runnable whenServed) {
        Runnable again = () -> deployment.later(deployment.timeout(), () -> write(group, whenServed));
        List<ReplicaNode> nodes = group.nodes();
        if (nodes.isEmpty()) {
            again.run();
            return;
        }
        ReplicaNode reader = nodes.get(random.nextInt(nodes.size()));
        clients.write(group.leader().orElse(reader), write -> {
            if (write.outcome() == ClientRequest.Outcome.OK) {
                clients.read(reader, read -> (read.outcome() == ClientRequest.Outcome.OK ? whenServed : again).run());
            } else {
                again.run();
            }
        });
    }

    /**
     * Requires that each node takes the snapshots that are due, and that each host frees the space of compacted entries
     * and removed replicas.
     */
    private void requireBoundedDisks() {

        Function<SimulatedGroup, Optional<String>> overdue = group -> group.nodes().stream()
                .flatMap(node -> node.overdueSnapshot().stream())
                .findFirst();
        Supplier<Optional<SimulationFailure>> excess = () -> Stream.concat(
                        deployment.groups().stream()
                                .flatMap(group -> overdue.apply(group).stream().map(text -> unbounded(group, text))),
                        deployment.hosts().stream()
                                .flatMap(host ->
                                        host.excess().stream().map(text -> unbounded(null, host.id() + ": " + text))))
                .findFirst();
        if (!deployment.run(
                deployment.waits(WAITS_TO_ADVANCE), () -> excess.get().isEmpty())) {
            throw excess.get().orElseThrow();
        }
    }

    private SimulationFailure unbounded(@Nullable SimulatedGroup group, String finding) {
        return deployment.failure(group, "Bounded Disk", finding, null);
    }
}
