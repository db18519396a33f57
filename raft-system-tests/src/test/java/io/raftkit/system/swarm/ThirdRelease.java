package io.raftkit.system.swarm;

import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.system.swarm.Application.Logic;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.Machine;
import java.util.List;
import java.util.Set;

/**
 * Once version 2 is active, a further release changes the logic, and perhaps the types too. It is rolled out in a healthy
 * cluster, and perhaps rolled back once. Checks the three rules of VERSIONS.md, except in the cases that the page lists.
 */
final class ThirdRelease extends Feature {
    private static final String KEEPS_HISTORY = "History Is Not Rewritten";

    private final Logic logic = Draw.one(
            random, Logic.GUARDED, Logic.DELETES_OLD_GUARD, Logic.UNGUARDED, Logic.UNGUARDED, Logic.UNNUMBERED);
    private final boolean hasTraffic = random.nextBoolean();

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
        Group group = swarm.world().groups().get(0);
        boolean mayRemove =
                application.second.equals(Release.FIRST) || application.second.equals(Release.REMOVES_COMMAND);
        application.third = mayRemove
                ? Draw.one(random, application.second, Release.REMOVES_COMMAND, Release.REMOVES_FEATURE)
                : application.second;
        if (logic == Logic.UNNUMBERED) {
            application.third = application.second;
        }
        swarm.commit(group, 3);
        swarm.operator.makeHealthy();
        boolean savesState = application.isOnDisk || swarm.world().config().snapshotEntries() < Long.MAX_VALUE;
        boolean rulesApply = isCorrect(group)
                && savesState
                && group.levels().features() >= Levels.SHAPES
                && !(swarm.has(FeatureKind.VARYING_RESULTS)
                        && (application.isOnDisk || swarm.has(FeatureKind.TIMESTAMPED_CAPTURES)));

        application.latest = 3;
        application.logic = logic;
        Replica first = anyOf(swarm.members(group)).orElseThrow();
        boolean isAtOnce = logic == Logic.DELETES_OLD_GUARD && random.nextBoolean(); // no peer then has a state to give
        (isAtOnce ? swarm.world().machines().all() : List.of(first.machine)).forEach(machine -> deploy(machine, 3));
        if (hasTraffic) {
            swarm.commit(group, 2);
        }
        if (rulesApply && isProvablyWrong(first)) {
            swarm.await(
                    group,
                    "Unguarded Changes Stop the Rollout",
                    first + " is not outvoted",
                    () -> first.node()
                            .filter(node -> node.health().reason().contains("is outvoted"))
                            .isPresent());
            swarm.coverage.add(FeatureKind.THIRD_RELEASE);
        }
        swarm.operator.makeHealthy();
        if (!isAtOnce && random.nextInt(3) == 0) {
            deploy(first.machine, 2);
            swarm.operator.makeHealthy();
        }
        finishRollout(group);

        if (rulesApply && logic != Logic.UNNUMBERED && (logic != Logic.UNGUARDED || !hasTraffic)) {
            requireHistory(group);
        }
        if (logic != Logic.DELETES_OLD_GUARD) {
            swarm.operator.versions.addMissingGuards();
        }
        swarm.operator.makeHealthy();
        Divergence.requireEqualStates(swarm);
    }

    private void deploy(Machine machine, int release) {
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
    private void requireHistory(Group group) {
        Replica emptied = anyOf(swarm.members(group)).orElseThrow();
        if (isCorrect(group) && group.configuration().orElseThrow().voters().size() >= 3 && group.empty(emptied.id())) {
            swarm.operator.makeHealthy();
        }
        if (!isCorrect(group) || application.logic != logic) {
            throw group.failure(
                    KEEPS_HISTORY,
                    "a member has applied an old command with new logic" + swarm.operator.describe(group));
        }
        swarm.coverage.add(FeatureKind.THIRD_RELEASE);
    }

    private boolean isCorrect(Group group) {
        return swarm.members(group).stream().allMatch(Replica::isCorrect);
    }
}
