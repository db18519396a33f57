package io.raftkit.system.swarm;

import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.system.swarm.Application.Logic;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.Machine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * Once version 2 is active, a further release changes the logic, and perhaps the types too. It is rolled out in a
 * healthy cluster, and perhaps rolled back once. Checks that old commands keep their effect, as VERSIONS.md says.
 */
final class ThirdRelease extends Feature {
    private static final String KEEPS_HISTORY = "History Is Not Rewritten";
    private static final String STOPS_ROLLOUT = "Unguarded Changes Stop the Rollout";
    private static final int TIMEOUTS_PER_RESTART = 8;

    private final Logic logic = Draw.one(
            random, Logic.GUARDED, Logic.DELETES_OLD_GUARD, Logic.UNGUARDED, Logic.UNGUARDED, Logic.UNNUMBERED);
    private final boolean hasTraffic = random.nextBoolean();

    private boolean hasStoppedWithAlarm;

    ThirdRelease(Swarm swarm) {
        super(swarm);
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        return risk == Risk.Kind.REPLICAS_DIFFER
                && swarm.historyOf(replica.group).hasDiverged();
    }

    @Override
    void check() {
        swarm.operator.raiseFeatureLevel();
        Group group = swarm.world().groups().get(0);
        // An only member has no peer that could give it a state, so VERSIONS.md requires that it has saved its own.
        boolean canSkipCommands = swarm.savesState()
                || swarm.world().groups().stream()
                        .allMatch(each -> each.members().size() > 1);
        boolean mayRemove = canSkipCommands
                && (application.second.equals(Release.FIRST) || application.second.equals(Release.REMOVES_COMMAND));
        application.third = mayRemove
                ? Draw.one(random, application.second, Release.REMOVES_COMMAND, Release.REMOVES_FEATURE)
                : application.second;
        if (logic == Logic.UNNUMBERED) {
            application.third = application.second;
        }
        swarm.commit(group, 3);
        swarm.operator.makeHealthy();
        boolean wasCorrect = isCorrect(group);
        long committed = group.commitIndex();
        Map<Replica, Long> formerMembers = lastAppliedOfFormerMembers(group);
        swarm.historyOf(group).withoutGuard.clear();
        application.latest = 3;
        application.logic = logic;
        Replica first = anyOf(swarm.members(group)).orElseThrow();
        // No peer then has a state to give, so VERSIONS.md requires a saved state to remove a command.
        boolean isAtOnce = logic == Logic.DELETES_OLD_GUARD
                && random.nextBoolean()
                && (swarm.savesState() || application.third.equals(application.second));
        (isAtOnce ? swarm.world().machines().all() : List.of(first.machine)).forEach(machine -> deploy(machine, 3));
        if (hasTraffic) {
            swarm.commit(group, 2);
        }
        if (wasCorrect && isProvablyWrong(first)) {
            swarm.operator.whileAway(() -> requireStoppedRollout(first));
        }
        swarm.operator.makeHealthy();
        if (!isAtOnce && random.nextInt(3) == 0) {
            deploy(first.machine, 2);
            swarm.operator.makeHealthy();
        }
        finishRollout(group);

        // A former member that has rejoined applies the entries that it has missed like new ones.
        requireHistory(group, replica -> formerMembers.getOrDefault(replica, committed));
        if (logic != Logic.DELETES_OLD_GUARD) {
            swarm.operator.versions.addMissingGuards();
        }
        swarm.operator.makeHealthy();
        Divergence.requireEqualStates(swarm);
    }

    private Map<Replica, Long> lastAppliedOfFormerMembers(Group group) {
        Map<Replica, Long> applied = new HashMap<>();
        for (Replica replica : swarm.replicas(group)) {
            replica.node()
                    .map(node -> node.status().lastApplied())
                    .filter(index -> index > 0 && !replica.isMember())
                    .ifPresent(index -> applied.put(replica, index));
        }
        return applied;
    }

    /** The version stays inactive even if the operator ignores the alarm, and upgrades the other members. */
    private void requireStoppedRollout(Replica first) {
        Group group = first.group;
        BooleanSupplier isOutvoted =
                () -> first.node().filter(DivergenceRepair::isOutvoted).isPresent();
        swarm.await(
                group,
                STOPS_ROLLOUT,
                first + " is not outvoted",
                () -> isOutvoted.getAsBoolean()
                        || hasSkippedTheTraffic(first)
                        || swarm.exempts(Exemption.ROLLOUT_WITHOUT_WITNESS, lacksWitness(first)));
        swarm.coverage.add(FeatureKind.THIRD_RELEASE);
        if (isOutvoted.getAsBoolean() && random.nextBoolean()) {
            for (Machine machine : swarm.world().machines().all()) {
                if (application.releaseOn(machine.id()) < 3) {
                    deploy(machine, 3);
                    swarm.pass(TIMEOUTS_PER_RESTART);
                }
            }
            if (isOutvoted.getAsBoolean() && group.levels().application() == 3) {
                throw group.failure(STOPS_ROLLOUT, "version 3 is active, although " + first + " is outvoted");
            }
        }
    }

    /** Whether another member's alarm shows that this one alone differs, and that a peer's state is only a copy. */
    private boolean lacksWitness(Replica upgraded) {
        return swarm.members(upgraded.group).stream()
                .filter(member -> !member.equals(upgraded))
                .flatMap(member -> member.node().stream())
                .map(node -> node.health().reason())
                .anyMatch(reason ->
                        reason.contains("[" + upgraded.id() + "]") && reason.contains("cannot confirm a state"));
    }

    private static boolean hasSkippedTheTraffic(Replica upgraded) {
        return upgraded.isCorrect()
                && upgraded.node()
                        .filter(node -> node.status().lastApplied() >= upgraded.group.commitIndex())
                        .isPresent();
    }

    private void deploy(Machine machine, int release) {
        Group group = swarm.world().groups().get(0);
        hasStoppedWithAlarm |=
                group.node(machine.id()).filter(DataComparison::isReported).isPresent();
        swarm.world()
                .note(machine.id() + " gets release " + release + " of " + application.logic
                        + (hasTraffic ? ", under traffic" : ""));
        application.install(machine.id(), release);
        swarm.restart(machine);
    }

    private boolean isProvablyWrong(Replica upgraded) {
        Set<NodeId> voters = upgraded.group.configuration().orElseThrow().voters();
        return logic == Logic.UNGUARDED
                && hasTraffic
                && application.isDeclared
                && !application.isOnDisk
                && application.third.initial().equals(application.second.initial())
                && (voters.size() >= 3 || !voters.contains(upgraded.id()));
    }

    private void finishRollout(Group group) {
        for (Machine machine : swarm.world().machines().all()) {
            if (application.releaseOn(machine.id()) < 3) {
                deploy(machine, 3);
                if (hasTraffic) {
                    swarm.commit(group, 1);
                }
                swarm.operator.makeHealthy();
            }
        }
        if (logic == Logic.UNNUMBERED) {
            swarm.operator.versions.addMissingGuards();
        }
        swarm.world().groups().forEach(swarm.operator::awaitActivation);
        swarm.operator.makeHealthy();
    }

    /** No member has replayed a command with the new logic, and neither does one that joins now. */
    private void requireHistory(Group group, ToLongFunction<Replica> lastOldEntry) {
        Replica emptied = anyOf(swarm.members(group)).orElseThrow();
        if (group.configuration().orElseThrow().voters().size() >= 3 && group.empty(emptied.id())) {
            swarm.operator.makeHealthy();
        }
        Optional<Map.Entry<Replica, Long>> rewritten = swarm.historyOf(group).withoutGuard.entrySet().stream()
                .filter(oldest -> oldest.getValue() <= lastOldEntry.applyAsLong(oldest.getKey()))
                .findFirst();
        if (rewritten.isPresent()
                && !swarm.exempts(Exemption.REPLAY_WITHOUT_CHECKPOINT, !swarm.savesState() || hasStoppedWithAlarm)) {
            throw group.failure(
                    KEEPS_HISTORY,
                    rewritten.get().getKey() + " has applied the old entry "
                            + rewritten.get().getValue() + " with new logic" + swarm.operator.describe(group));
        }
        swarm.coverage.add(FeatureKind.THIRD_RELEASE);
    }

    private boolean isCorrect(Group group) {
        return swarm.members(group).stream().allMatch(Replica::isCorrect);
    }
}
