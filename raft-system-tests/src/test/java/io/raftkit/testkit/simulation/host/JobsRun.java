package io.raftkit.testkit.simulation.host;

import io.raftkit.client.jobs.CleanHost;
import io.raftkit.client.jobs.CreateGroups;
import io.raftkit.client.jobs.DrainHost;
import io.raftkit.client.jobs.FillHost;
import io.raftkit.client.jobs.Goal;
import io.raftkit.client.jobs.Job;
import io.raftkit.client.jobs.ReplaceHosts;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Exemption;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run of five hosts that come and go. The operator runs each job during faults, and interrupts and repeats it. If
 * it has not succeeded when the faults end, one more attempt must succeed.
 */
final class JobsRun {
    /** What a run may contain. */
    enum Event {
        DEATH,
        RETURN,
        NEW_MACHINE,
        LOST_DISK,
        DRAIN,
        INTERRUPTION,
        SUCCESS_DURING_FAULTS
    }

    private static final int HOSTS = 5;
    private static final int REPLICAS = 3;
    private static final int CHANGES = 3;
    private static final int WAITS = 100;
    private static final int TINY_BATCH_BYTES = 150;
    private static final int TIMEOUTS_TO_HALVE_LAG = 30;
    private static final Set<HostPlan.Fault> OUTAGES = EnumSet.range(HostPlan.Fault.CRASH, HostPlan.Fault.FAIL);

    private final SplittableRandom random;
    private final Deployment deployment;
    private final GroupClients clients;
    private final JobPorts ports;
    private final Runnable countPause;
    private final Set<NodeId> dead = new TreeSet<>();
    private final List<Event> events = new ArrayList<>();

    /** For each group, the index of the last configuration that was checked. */
    private final Map<GroupId, Long> checked = new HashMap<>();

    /** The hosts that a job has named. No other may lose its vote, unless it gives it to one of these. */
    private final Set<NodeId> emptied = new TreeSet<>();

    private final Set<NodeId> filled = new TreeSet<>();

    JobsRun(long seed, String replay, Coverage coverage) {
        countPause = () -> coverage.exempt(Exemption.SATURATED_LINK, seed);
        random = new SplittableRandom(seed);
        HostPlan plan = withOutagesOnly(HostPlan.draw(random.split(), HOSTS, random.nextInt(2, 8)));
        deployment = new Deployment(
                seed, plan, new HostsUnderTest(SystemUnderTest.standard(), false, null, null), replay, random.split());
        clients = new GroupClients(deployment, random.split());
        ports = new JobPorts(deployment, random.split());
    }

    /** A corrupt disk beside a dead host would cost groups their majority. */
    private static HostPlan withOutagesOnly(HostPlan plan) {
        Map<HostPlan.Fault, Long> faults = new TreeMap<>(plan.faults());
        faults.keySet().retainAll(OUTAGES);
        HardwareFaults.Rates all = plan.hardware();
        HardwareFaults.Rates rates = new HardwareFaults.Rates(
                all.syncFailureNanos(),
                all.fullNanos(),
                0,
                all.clockNanos(),
                all.slowNanos(),
                all.snapshots(),
                all.halfOpen(),
                0,
                false,
                all.seed(),
                0);
        return new HostPlan(
                plan.settings(),
                plan.limits(),
                plan.groups(),
                REPLICAS,
                plan.faultNanos(),
                faults,
                rates,
                plan.pace(),
                false);
    }

    /**
     * With tiny batches, bursts can use a link's whole capacity, so that a new replica gains little or nothing, and the
     * leader is right not to promote it. As the manual says, the operator then reduces the load, until the next job.
     */
    private void reduceLoadIfSaturated(long lagBefore) {
        long lag = deployment.isCalm()
                ? deployment.groups().stream()
                        .mapToLong(JobsRun::lagOfNonVoters)
                        .sum()
                : 0;
        if (lagBefore > 0 && lag > lagBefore / 2) {
            deployment.note("bursts pause: the lag of new replicas went from " + lagBefore + " to " + lag);
            clients.allowBursts(false);
            countPause.run();
        }
        deployment.later(TIMEOUTS_TO_HALVE_LAG * deployment.timeout(), () -> reduceLoadIfSaturated(lag));
    }

    private static long lagOfNonVoters(SimulatedGroup group) {
        long committed = group.oracles().committedLog().lastIndex();
        return group.nodes().stream()
                .map(ReplicaNode::status)
                .filter(status -> group.configuration()
                        .filter(members -> members.concerns(status.id()) && !members.isVoter(status.id()))
                        .isPresent())
                .mapToLong(status -> committed - status.lastApplied())
                .sum();
    }

    List<Event> run() {
        List<GroupId> names = IntStream.range(0, deployment.plan().groups())
                .mapToObj(number -> GroupId.of("g-" + number))
                .toList();
        deployment.perform(() -> {
            names.forEach(deployment::newGroup);
            deployment.hosts().forEach(host -> host.replicas().inviteAll());
            deployment.hosts().forEach(SimulatedHost::start);
            keepNodesRunning();
            clients.start();
            if (deployment.settings().config().maxBatchBytes() <= TINY_BATCH_BYTES) {
                reduceLoadIfSaturated(0);
            }
        });
        complete(
                new CreateGroups(names, REPLICAS),
                group -> group.configuration().isPresent());
        for (int change = 0; change < CHANGES; change++) {
            require("its replicas are not its voters", this::isSettled);
            checkVoters(null);
            change(deployment.hosts().get(random.nextInt(HOSTS)));
        }
        deployment.perform(clients::stop);
        require("its replicas are not its voters", this::isSettled);
        deployment.perform(() -> deployment.hosts().forEach(SimulatedHost::crash));
        deployment.perform(() -> deployment.hosts().forEach(SimulatedHost::start));
        require("it has not applied all entries", group -> isSettled(group) && hasAppliedAll(group));
        checkVoters(null);
        return events;
    }

    long traceHash() {
        return deployment.traceHash();
    }

    private void change(SimulatedHost host) {
        if (!dead.isEmpty() && (dead.contains(host.id()) || HOSTS - dead.size() == REPLICAS || random.nextBoolean())) {
            bringBack(deployment.host(dead.iterator().next()));
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> loseDisk(host);
            case 1 -> drain(host);
            default -> replace(host);
        }
    }

    private void replace(SimulatedHost host) {
        events.add(Event.DEATH);
        retire(host);
        emptied.add(host.id());
        complete(
                new ReplaceHosts(List.of(host.id()), List.of()),
                group -> !committed(group).isVoter(host.id()));
    }

    private void drain(SimulatedHost host) {
        events.add(Event.DRAIN);
        emptied.add(host.id());
        complete(
                new DrainHost(host.id(), List.of()),
                group -> !committed(group).concerns(host.id())
                        && !group.replicas().containsKey(host.id()));
        retire(host);
        deployment.perform(host::wipe);
    }

    private void retire(SimulatedHost host) {
        dead.add(host.id());
        deployment.perform(host::die);
    }

    private void loseDisk(SimulatedHost host) {
        events.add(Event.LOST_DISK);
        deployment.perform(host::wipe);
        deployment.perform(host::start);
        complete(
                new ReplaceHosts(List.of(host.id()), List.of(host.id())),
                group -> committed(group).voters().size() == REPLICAS
                        && committed(group).members().stream().allMatch(group::hasReplicaOf));
        checkVoters(host.id());
    }

    private void bringBack(SimulatedHost host) {
        boolean isNew = random.nextInt(3) == 0 || host.replicas().all().isEmpty();
        events.add(isNew ? Event.NEW_MACHINE : Event.RETURN);
        dead.remove(host.id());
        if (isNew) {
            deployment.perform(host::wipe);
        }
        deployment.perform(host::revive);
        if (!isNew) {
            complete(new CleanHost(host.id()), group -> !group.replicas().containsKey(host.id()));
        }
        filled.add(host.id());
        complete(new FillHost(host.id()), group -> !host.replicas().all().isEmpty());
    }

    /** Runs a job until it succeeds. At that moment, its promise must hold for each group. */
    private void complete(Goal goal, Predicate<SimulatedGroup> promise) {
        HostFaults faults = new HostFaults(deployment, new Operator(deployment, random.split()), random.split());
        deployment.calm(false);
        clients.allowBursts(true);
        deployment.perform(faults::start);
        long end = deployment.time().now() + deployment.plan().faultNanos() / 2;
        boolean isDone = false;
        while (!isDone && deployment.time().now() < end) {
            isDone = attempt(goal, promise, 1 + random.nextLong(Draw.one(random, 1, 4, 20) * deployment.timeout()))
                    .isEmpty();
            deployment.run(random.nextLong(2 * deployment.timeout()));
        }
        deployment.perform(() -> {
            faults.stop();
            deployment.calm(true);
            deployment.heal();
            deployment.hosts().forEach(SimulatedHost::start);
        });
        if (isDone) {
            events.add(Event.SUCCESS_DURING_FAULTS);
            return;
        }
        deployment.run(deployment.waits(2));
        attempt(goal, promise, deployment.waits(WAITS)).ifPresent(reason -> {
            SimulatedGroup stuck = deployment.groups().stream()
                    .filter(group -> reason.contains(group.id().value()))
                    .findFirst()
                    .orElse(null);
            throw deployment.failure(stuck, "Liveness", "without faults, " + goal + " fails: " + reason, null);
        });
    }

    /** Returns why the job has not succeeded in this time. */
    private Optional<String> attempt(Goal goal, Predicate<SimulatedGroup> promise, long nanos) {
        deployment.note(goal + " begins");
        CompletableFuture<?> job = new Job(ports, goal, Set.copyOf(dead)).run(deployment::note);
        var _ = job.thenRun(() -> deployment.groups().stream()
                .filter(promise.negate())
                .forEach(group -> group.observers()
                        .report(new Violation(
                                "True Answers", goal + " has succeeded with the members " + group.configuration()))));
        if (!deployment.run(nanos, job::isDone)) {
            events.add(Event.INTERRUPTION);
            job.cancel(false);
        }
        return job.handle((warnings, failure) -> Optional.ofNullable(failure).map(Throwable::toString))
                .join();
    }

    /** The application starts closed nodes again. */
    private void keepNodesRunning() {
        deployment.later(deployment.timeout() / 2, this::keepNodesRunning);

        deployment.hosts().forEach(SimulatedHost::startClosed);
    }

    /**
     * Checks the configurations that were committed since the last call.
     *
     * @param withoutDisk a host that has no vote until it has its data again
     */
    private void checkVoters(@Nullable NodeId withoutDisk) {
        for (SimulatedGroup group : deployment.groups()) {
            var all = group.oracles().committedLog().configurations();
            Set<NodeId> before = Set.of();
            for (Configuration next :
                    all.tailMap(checked.getOrDefault(group.id(), 0L), true).values()) {
                Set<NodeId> voters = next.members().stream()
                        .filter(member -> member.isVoter() || member.id().equals(withoutDisk))
                        .map(Member::id)
                        .collect(Collectors.toCollection(TreeSet::new));
                if (voters.size() != REPLICAS) {
                    throw deployment.failure(group, "Number Of Voters", "it has committed " + next, null);
                }
                if (!emptied.containsAll(without(before, voters)) && !filled.containsAll(without(voters, before))) {
                    throw deployment.failure(group, "No Needless Swap", before + " have become " + voters, null);
                }
                before = voters;
            }
            checked.put(group.id(), all.lastKey());
        }
    }

    private static List<NodeId> without(Set<NodeId> all, Set<NodeId> others) {
        return all.stream().filter(id -> !others.contains(id)).toList();
    }

    private static Configuration committed(SimulatedGroup group) {
        return group.configuration().orElseThrow();
    }

    /** No observer and no stray replica is left, except on dead hosts. */
    private boolean isSettled(SimulatedGroup group) {
        Configuration members = committed(group);
        return !members.isJoint()
                && without(group.replicas().keySet(), dead).size() == REPLICAS
                && members.members().stream().allMatch(member -> member.isVoter() && group.hasReplicaOf(member))
                && group.nodes().stream()
                                .filter(node -> node.replica().knows(members))
                                .count()
                        == REPLICAS;
    }

    private static boolean hasAppliedAll(SimulatedGroup group) {
        long committed = group.oracles().committedLog().lastIndex();
        return group.leader().isPresent()
                && group.nodes().stream().allMatch(node -> node.status().lastApplied() >= committed);
    }

    private void require(String otherwise, Predicate<SimulatedGroup> condition) {
        if (!deployment.run(
                deployment.waits(WAITS), () -> deployment.groups().stream().allMatch(condition))) {
            SimulatedGroup group = deployment.groups().stream()
                    .filter(condition.negate())
                    .findFirst()
                    .orElseThrow();
            throw deployment.failure(group, "Liveness", "without faults, " + otherwise, null);
        }
    }
}
