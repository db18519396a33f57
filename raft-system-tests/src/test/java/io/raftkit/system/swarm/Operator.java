package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.Extension;
import io.raftkit.testkit.simulation.host.HostWorld;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the health and the risks of all nodes once in each election timeout, and does what OPERATIONS.md and the
 * messages advise for those that last. Checks three invariants:
 *
 * <ul>
 *   <li>No false alarm: each alarm has a cause, and harmless variation is none.
 *   <li>No dead end: once the faults have ended and the advice is followed, each group becomes healthy.
 *   <li>No harmful advice: following it never destroys the last correct state. The oracles find lost writes.
 * </ul>
 */
final class Operator {
    static final String NO_FALSE_ALARM = "No False Alarm";
    static final String NO_DEAD_END = "No Dead End";
    static final String NO_HARMFUL_ADVICE = "No Harmful Advice";

    /** The operator acts on a problem whenever it has lasted for so many further rounds. */
    private static final int ROUNDS_UNTIL_ACTION = 4;

    /** A replica that is no member gets so many rounds to disappear by itself. */
    private static final int ROUNDS_TO_LEAVE = 24;

    private static final Pattern CLEAN_ADVICE =
            Pattern.compile("(?:failed move|other hosts), run 'raftkit host clean ([^']+)'");

    /** Longer than the 30 s for which a node remembers another cluster, on a slow clock. */
    private static final int MAX_TIMEOUTS_UNTIL_HEALTHY = 500;

    private static final int TIMEOUTS_UNTIL_SATURATED = 100;
    private static final int TINY_BATCH_BYTES = 150;
    private static final int TINY_TRANSFER_BYTES = 2_000;

    final VersionRepair versions;
    final DivergenceRepair differences;
    final DamageRepair damage;
    final ReplayRepair replays;
    private final Swarm swarm;

    /** For each replica, the number of rounds for which it has had each of its present causes and risks. */
    private final Map<Replica, Map<Enum<?>, Integer>> ages = new HashMap<>();

    private boolean acts;
    private boolean isNeeded;

    /** Whether clients write, so that members need not have applied the last entry to be healthy. */
    private boolean hasClients;

    /** Whether the operator leaves problems alone, so that a check can examine them. */
    private boolean isAway;

    /** Whether machines that are down are started. Otherwise a fault or a feature keeps them down. */
    private boolean startsMachines;

    Operator(Swarm swarm) {
        this.swarm = swarm;
        this.versions = new VersionRepair(swarm);
        this.differences = new DivergenceRepair(swarm);
        this.damage = new DamageRepair(swarm);
        this.replays = new ReplayRepair(swarm);
        this.acts = swarm.newRandom().nextBoolean();
    }

    /** Begins the rounds in the present world. */
    void watch() {
        swarm.later(swarm.timeout(), () -> {
            versions.forgetHealthyMembers();
            versions.finishRepairs();
            swarm.world().groups().forEach(group -> swarm.replicas(group).forEach(this::examine));
            swarm.world().groups().forEach(differences::round);
            if (startsMachines && swarm.world() instanceof HostWorld hosts) {
                hosts.startEmptyHosts(); // a new group may wait for one
            }
            watch();
        });
    }

    /** A feature has caused a problem that the cluster need not solve by itself. */
    void call() {
        isNeeded = true;
        acts |= !swarm.hasFaults() && !isAway;
    }

    void whileAway(Runnable check) {
        isAway = true;
        acts = false;
        check.run();
        isAway = false;
    }

    void afterFaults(Runnable stopClients) {
        differences.afterFaults();
        if (isNeeded) {
            hasClients = true;
            if (!becomesHealthy(TIMEOUTS_UNTIL_SATURATED) && !isSaturated()) {
                makeHealthy();
            }
            hasClients = false;
            stopClients.run();
            long before;
            do {
                before = backlog();
            } while (!becomesHealthy(TIMEOUTS_UNTIL_SATURATED) && backlog() < before);
            makeHealthy();
        }
        acts = false;
    }

    /** The committed entries that running members have yet to apply. */
    private long backlog() {
        return swarm.world().groups().stream()
                .flatMapToLong(group -> swarm.members(group).stream()
                        .flatMap(member -> member.node().stream())
                        .mapToLong(node -> group.commitIndex() - node.status().lastApplied()))
                .sum();
    }

    /** Whether a member lags, and the settings explain that. */
    private boolean isSaturated() {
        RaftConfig config = swarm.world().config();
        return backlog() > 0
                && (swarm.exempts(Exemption.SATURATED_LINK, config.maxBatchBytes() <= TINY_BATCH_BYTES)
                        || swarm.exempts(Exemption.OUTRUN_TRANSFER, config.transferLogBytes() <= TINY_TRANSFER_BYTES));
    }

    /** An alarm about a member that was down or cut off can end only from now on. */
    void afterRepairs() {
        differences.afterFaults();
    }

    /** Follows the advice until all members of all groups are healthy. */
    void makeHealthy() {
        if (!becomesHealthy(MAX_TIMEOUTS_UNTIL_HEALTHY)) {
            Group group = swarm.world().groups().stream()
                    .filter(each -> !isHealthy(each))
                    .findFirst()
                    .orElseThrow();
            throw group.failure(
                    NO_DEAD_END, "the advice was followed, but the members are not healthy" + describe(group));
        }
    }

    private boolean becomesHealthy(int timeouts) {
        acts = true;
        startsMachines = true;
        World world = swarm.world();
        boolean isHealthy = world.run(
                timeouts * swarm.timeout(), () -> world.groups().stream().allMatch(this::isHealthy));
        startsMachines = false;
        acts = false;
        return isHealthy;
    }

    /** Ends the rollout of RaftKit itself, because the members compare nothing at lower feature levels. */
    void raiseFeatureLevel() {
        for (Group group : swarm.world().groups()) {
            if (group.levels().features() < Levels.EVIDENCE) {
                for (Replica replica : swarm.replicas(group)) {
                    swarm.restart(replica.machine);
                    makeHealthy();
                }
                acts = true;
                swarm.await(
                        group,
                        NO_DEAD_END,
                        "the feature level does not rise",
                        () -> group.levels().features() >= Levels.EVIDENCE);
                makeHealthy();
            }
        }
    }

    /** Follows the advice until the latest release is active in a group, and confirms that release if it is held. */
    void awaitActivation(Group group) {
        int latest = swarm.application.latest;
        if (swarm.has(FeatureKind.HELD_VERSIONS) && group.levels().features() < Levels.SHAPES) {
            swarm.members(group).forEach(member -> swarm.restart(member.machine)); // without newestFeatures, as advised
        }
        acts = true;
        swarm.await(group, NO_DEAD_END, "version " + latest + " does not become active", () -> {
            group.leader().ifPresent(leader -> versions.confirm(group, leader));
            return group.levels().application() == latest;
        });
        acts = false;
    }

    private boolean isHealthy(Group group) {
        List<Replica> members = swarm.members(group);
        return group.leader().isPresent()
                && group.isSettled()
                && !differences.isRepairing(group)
                && swarm.application.repairBuilds.isEmpty()
                && !members.isEmpty()
                && members.size() == group.members().size()
                && members.stream().allMatch(this::isHealthy)
                && swarm.replicas(group).stream().noneMatch(Operator::mayReturnWithHungDisk);
    }

    /** A server that a spare has replaced joins again by itself, and is then a member that needs a repair. */
    private static boolean mayReturnWithHungDisk(Replica replica) {
        return replica.machine.faults().hangsForGood() && replica.node().isPresent() && !replica.isMember();
    }

    private boolean isHealthy(Replica replica) {
        RaftNode node = replica.node().orElse(null);
        if (node == null || !node.health().isReady() || replica.machine.faults().hangsForGood()) {
            return false;
        }
        return (hasClients || node.status().lastApplied() >= replica.group.commitIndex())
                && problemsOf(node).stream().allMatch(problem -> isHarmless(replica, problem));
    }

    private boolean isHarmless(Replica replica, Enum<?> problem) {
        if (problem == Cause.REPLICAS_DIFFER || problem == Risk.Kind.REPLICAS_DIFFER) {
            return differences.cannotBeDecided(replica.group);
        }
        return problem == Cause.NONE || (problem instanceof Risk.Kind risk && !risk.isAlarm());
    }

    private static Set<Enum<?>> problemsOf(RaftNode node) {
        Set<Enum<?>> problems = new LinkedHashSet<>(List.of(node.health().cause()));
        node.risks().forEach(risk -> problems.add(risk.kind()));
        return problems;
    }

    /** A line for each server of a group. */
    String describe(Group group) {
        return "; members " + group.members() + ", " + group.levels() + ", committed " + group.commitIndex()
                + swarm.replicas(group).stream()
                        .map(replica -> "\n    " + replica
                                + (replica.isCorrect() ? "" : " (wrong state: " + replica.wrongBy + ")") + ": "
                                + replica.node()
                                        .map(node -> node.status().role() + ", applied "
                                                + node.status().lastApplied() + ", "
                                                + node.health().cause() + " "
                                                + node.health().reason() + " " + node.risks())
                                        .orElse("down"))
                        .collect(Collectors.joining());
    }

    private void examine(Replica replica) {
        RaftNode node = replica.node().orElse(null);
        Map<Enum<?>, Integer> before = ages.getOrDefault(replica, Map.of());
        Map<Enum<?>, Integer> now = new LinkedHashMap<>();
        ages.put(replica, now);
        if (replica.failure != null && acts && (node == null || !postponesUpgrade(replica, replica.failure))) {
            repairStopped(replica, replica.failure);
        } else if (node == null && startsMachines && isWanted(replica)) {
            swarm.world().start(replica.id());
        } else if (node != null) {
            problemsOf(node).forEach(problem -> now.put(problem, before.getOrDefault(problem, 0) + 1));
            now.keySet().forEach(swarm.coverage::add);
            node.risks().forEach(risk -> requireCause(replica, risk));
            if (now.containsKey(Cause.REPLICAS_DIFFER)) {
                swarm.verdicts.whileReplicasDiffer(replica.group);
            }
            if (startsMachines && replica.machine.faults().hangsForGood() && now.containsKey(Cause.NONE)) {
                swarm.write(replica.group); // in an idle group, nothing reveals that a disk hangs
            }
            if (startsMachines && mayReturnWithHungDisk(replica)) {
                replaceDisk(replica);
                return;
            }
            boolean needsBackup = now.containsKey(Risk.Kind.DAMAGE) && damage.isBeyondRepair(replica);
            if (!swarm.hasFaults()
                    && (needsBackup
                            || DivergenceRepair.isOutvoted(node)
                            || DivergenceRepair.cannotSaveState(replica))) {
                call(); // damage or a difference may be found long after its cause
            }
            if (!swarm.hasFaults() || startsMachines) { // also if no feature has called the operator
                cleanIfAdvised(node, now.getOrDefault(Cause.NOT_A_MEMBER, now.getOrDefault(Cause.NO_LEADER, 0)));
            }
            now.forEach((problem, age) -> {
                if (acts
                        && age % ROUNDS_UNTIL_ACTION == 0
                        && replica.node().filter(node::equals).isPresent()) {
                    if (problem instanceof Cause cause) {
                        follow(cause, replica, node);
                    } else {
                        follow((Risk.Kind) problem, replica, node, age);
                    }
                }
            });
        }
    }

    private static boolean isWanted(Replica replica) {
        return replica.machine.hasEverStarted()
                || replica.group.servers().stream()
                        .flatMap(server -> replica.group.node(server).stream())
                        .anyMatch(node -> node.status().configuration().concerns(replica.id()));
    }

    private void requireCause(Replica replica, Risk risk) {
        replica.group.expect(
                !Swarm.RISKS_OF_FEATURES.contains(risk.kind()) || swarm.explains(replica, risk.kind()),
                NO_FALSE_ALARM,
                () -> replica + " reports a risk without a cause: " + risk);
    }

    private void follow(Cause cause, Replica replica, RaftNode node) {
        switch (cause) {
            case LOST_DATA -> {
                if (node.health().reason().contains("runs on an outdated disk")) {
                    replica.group.empty(replica.id());
                } else if (node.health().reason().contains(Extension.OLD_VERSION)) {
                    versions.upgrade(replica.id());
                } else if (startsMachines && replica.group.configuration().isEmpty()) {
                    swarm.restart(replica.machine); // it may list outdated addresses
                } else {
                    readmit(replica);
                }
            }
            case NOT_A_MEMBER -> {
                if (node.health().reason().contains(Extension.OLD_VERSION)) {
                    versions.upgrade(replica.id());
                } else if (startsMachines
                        && swarm.world() instanceof ClusterWorld) { // with the present list of members
                    swarm.restart(replica.machine);
                }
            }
            case LOG_DISK_HUNG -> replaceDisk(replica);
            case LOG_DISK_FULL -> { // a disk that hangs cannot report that it has space again
                if (!replica.machine.faults().isFull() && node.health().reason().contains("the disk may hang")) {
                    replaceDisk(replica);
                }
            }
            case REMOVED -> { // a member that was added again cannot learn that while its disk hangs
                if (replica.isMember() && node.health().reason().contains("the disk hangs")) {
                    replaceDisk(replica);
                }
            }
            // These end by themselves, or with the fault that has caused them.
            case NONE,
                    STATE_DISK_FULL,
                    STATE_DISK_HUNG,
                    STATE_MACHINE_HUNG,
                    RESTORING,
                    NO_LEADER,
                    NO_QUORUM,
                    BEHIND,
                    OTHER -> {}
            // The failure and the risk have the advice.
            case STOPPED, REPLICAS_DIFFER -> {}
        }
    }

    private void follow(Risk.Kind risk, Replica replica, RaftNode node, int age) {
        switch (risk) {
            case SNAPSHOTS_FAIL -> {
                differences.giveUpStateIfAdvised(replica, node);
                continueRolloutIfAdvised(replica, node);
                if (node.risks()
                        .toString()
                        .contains("raftkit snapshot take")) { // not for a transfer, which it restarts
                    var _ = node.snapshot();
                }
            }
            case DAMAGE -> {
                continueRolloutIfAdvised(replica, node);
                damage.follow(replica, node, age);
            }
            case REPLICAS_DIFFER -> differences.follow(replica, node, age);
            case STATE_IN_DOUBT -> {
                var _ = versions.takeSnapshot(replica.group, node)
                        .thenRun(() -> swarm.later(0, () -> swarm.restart(replica.machine)));
            }
            case UPGRADE_STUCK -> versions.continueRollout(replica.group);
            // Machines that are down are started anyway, and the others end by themselves or are no alarms.
            case VOTER_GONE, OTHER_CLUSTER, VERSION_HELD, SETUP, CREDENTIALS, OTHER -> {}
        }
    }

    private void continueRolloutIfAdvised(Replica replica, RaftNode node) {
        if (!node.risks().toString().contains(VersionRepair.PAUSED_SNAPSHOTS)) {
            return;
        }
        if (VersionRepair.isSourceOfSnapshots(replica.group, node) && versions.isDeadlocked(replica.group)) {
            versions.rollBack(replica);
        } else {
            versions.continueRollout(replica.group);
        }
    }

    /**
     * The target of a failed move keeps its replica if it can ask only former members (ADR 0060). The operator cannot
     * tell it from the target of a slow move, or from a member without a quorum, so the command must be harmless for
     * those. This also hides an empty target that fails to delete itself, which {@code PlacementTest} checks.
     */
    private void cleanIfAdvised(RaftNode node, int age) {
        if (age >= ROUNDS_TO_LEAVE && age % ROUNDS_UNTIL_ACTION == 0 && swarm.world() instanceof HostWorld hosts) {
            Matcher advice = CLEAN_ADVICE.matcher(node.health().reason());
            if (advice.find()) {
                hosts.clean(NodeId.of(advice.group(1)));
            }
        }
    }

    /** On hosts, their simulated owner does that. */
    private void readmit(Replica replica) {
        if (!(swarm.world() instanceof ClusterWorld standalone)) {
            return;
        }
        replica.group.leader().ifPresent(leader -> {
            NodeStatus status = leader.status();
            status.configuration()
                    .member(replica.id())
                    .filter(member -> !member.isOf(replica.disk.incarnation()))
                    .flatMap(member -> leader.newIncarnation(member.id()).map(member::with))
                    .map(member ->
                            status.configuration().with(member.isVoter() ? member.with(Suffrage.LEARNER) : member))
                    .filter(standalone.cluster.faultBudget()::hasIntactMajority)
                    .ifPresent(target -> standalone
                            .cluster
                            .adminRequests()
                            .change(standalone.cluster.node(leader.id()), target, status.configurationIndex()));
        });
    }

    /** Replaces the server if the others can do without it, and otherwise repairs its disk. */
    private void replaceDisk(Replica replica) {
        if (replica.machine.faults().hangsForGood()) {
            swarm.world().note("the operator repairs or replaces the disk of " + replica.id());
            swarm.world().machines().crash(replica.id());
            replica.machine.faults().hangForGood(false);
            if (hasIntactPeer(replica)) {
                swarm.world().machines().wipeIfTolerable(replica.id());
            }
            swarm.world().start(replica.id());
        }
    }

    private boolean hasIntactPeer(Replica replica) {
        return swarm.members(replica.group).stream()
                .anyMatch(peer -> !peer.equals(replica)
                        && !peer.isCorrupt()
                        && peer.isCorrect()
                        && peer.node()
                                .filter(node -> node.health().cause() == Cause.NONE)
                                .isPresent());
    }

    /** A fault may start the node meanwhile, and the election may then depend on a repair of that node. */
    private boolean postponesUpgrade(Replica replica, Throwable failure) {
        return VersionRepair.asksForUpgrade(failure) && versions.awaitsElection(replica.id());
    }

    /** A stopped node has no code, so its message decides. */
    private void repairStopped(Replica replica, Throwable failure) {
        if (postponesUpgrade(replica, failure)) {
            return;
        }
        replica.failure = null;
        String advice = String.valueOf(failure.getMessage());
        if (VersionRepair.asksForUpgrade(failure)) {
            versions.upgrade(replica.id());
        } else if (VersionRepair.asksForRepairBuild(failure)) {
            versions.installRepairBuild(replica);
        } else if (VersionRepair.asksForRollback(failure)) {
            if (replica.group.levels().application() < swarm.application.latest) {
                versions.install(replica.id(), swarm.application.latest - 1);
            }
        } else if (ReplayRepair.isAskedFor(failure)) {
            replays.follow(replica, failure);
        } else {
            damage.followStop(replica, advice);
        }
        swarm.world().start(replica.id());
    }
}
