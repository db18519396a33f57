package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.Map;
import java.util.stream.Stream;

/** One replica applies one command wrongly. The members must notice that, and end with equal states. */
final class Divergence extends Feature {
    /** Members compare their results in runs of so many entries. */
    static final int RUN = 256;

    /** The members have hashed their declared states so long after the last command. */
    static final int HEARTBEATS_UNTIL_HASHED = 120;

    static final String IS_NOTICED = "Divergence Is Noticed";

    private static final int MAX_RUNS = 5;

    private boolean isInjected;

    Divergence(Swarm swarm) {
        super(swarm);
    }

    @Override
    void configure(RaftNodeBuilder builder) {
        if (outvotesByResults()) {
            builder.outvoteReplicas(true);
        }
    }

    @Override
    void configure(GroupBuilder builder) {
        if (outvotesByResults()) {
            builder.outvoteReplicas(true);
        }
    }

    private boolean outvotesByResults() {
        return swarm.seed % 2 == 0 && !swarm.has(FeatureKind.VARYING_RESULTS);
    }

    @Override
    void begin() {
        atMembers(3, FaultKind.REQUEST, "may apply its next command wrongly", (replica, node) -> {
            replica.failsNextCommand |= !isInjected;
            isInjected = true;
            swarm.operator.call();
        });
    }

    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        return risk == Risk.Kind.REPLICAS_DIFFER
                && swarm.historyOf(replica.group).hasDiverged();
    }

    /** Writes into a run that all members apply from its start, and gives them the time to compare it. */
    static void letMembersCompare(Swarm swarm, Group group, int timeouts) {
        swarm.commit(group, RUN - (int) (group.commitIndex() % RUN) + 2);
        swarm.pass(timeouts);
        swarm.operator.makeHealthy();
    }

    @Override
    void check() {
        Group group = swarm.world().groups().get(0);
        swarm.world()
                .groups()
                .forEach(each -> swarm.replicas(each).forEach(replica -> replica.failsNextCommand = false));
        requireEqualStates(swarm);
        if (swarm.members(group).size() > 1
                && swarm.members(group).stream().allMatch(Replica::isCorrect)
                && !swarm.exempts(Exemption.DELAYED_ALARM, swarm.has(FeatureKind.VARYING_RESULTS))) {
            PromisedAlarm.check(swarm, group, outvotesByResults());
        }
    }

    /** Whether the members compare their states as a routine. That pauses once they have declared different schemas. */
    static boolean isHashed(Swarm swarm) {
        Application application = swarm.application;
        return application.isDeclared
                && !application.isOnDisk
                && Stream.of(application.first, application.second, application.third)
                                .limit(application.latest)
                                .map(Release::initial)
                                .distinct()
                                .count()
                        == 1;
    }

    static boolean statesDiffer(Swarm swarm, Group group) {
        return swarm.members(group).stream().map(Replica::isCorrect).distinct().count() > 1;
    }

    /** Requires an alarm for each difference that ADR 0031 promises to find. The operator repairs the others too. */
    static void requireEqualStates(Swarm swarm) {
        swarm.operator.raiseFeatureLevel();
        for (Group group : swarm.world().groups()) {
            for (int runs = 0; statesDiffer(swarm, group); runs++) {
                if (runs == MAX_RUNS) {
                    throw group.failure(
                            IS_NOTICED,
                            "the states differ, but all members are healthy" + swarm.operator.describe(group));
                }
                if (swarm.exempts(
                        Exemption.UNSEEN_DIFFERENCE, !isHashed(swarm) && !showsInComparedResults(swarm, group))) {
                    swarm.operator.differences.compareData(group);
                    swarm.operator.makeHealthy();
                } else {
                    boolean isDelayed = swarm.exempts(Exemption.DELAYED_ALARM, swarm.has(FeatureKind.VARYING_RESULTS));
                    letMembersCompare(swarm, group, isDelayed || isHashed(swarm) ? 16 << runs : 8);
                }
            }
            if (swarm.members(group).stream().noneMatch(Replica::isCorrect)) {
                requireExcuseForAllWrong(swarm, group);
            }
        }
    }

    private static void requireExcuseForAllWrong(Swarm swarm, Group group) {
        boolean hasHadBadRelease = swarm.historyOf(group).hasHadBadRelease();
        boolean hasSpreadUnaided = swarm.replicas(group).stream().noneMatch(any -> any.wrongBy == StateOrigin.ADVICE);
        if (!swarm.exempts(Exemption.ALL_WRONG_BY_RELEASE, hasHadBadRelease)
                && !swarm.exempts(Exemption.ALL_WRONG_BY_SPREAD, hasSpreadUnaided)) {
            throw group.failure(
                    Operator.NO_HARMFUL_ADVICE,
                    "a rebuild has overwritten a correct state, and none is left" + swarm.operator.describe(group));
        }
    }

    /** The members begin their checksums anew at that entry. */
    private static long lastChangeOfLevels(Group group) {
        return group.configurations().entrySet().stream()
                .filter(each -> each.getValue().levels().equals(group.levels()))
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /** Whether the leader and a follower have, or will get, different results in a run that both have applied whole. */
    private static boolean showsInComparedResults(Swarm swarm, Group group) {
        Replica leader = swarm.replica(group, group.leader().orElseThrow().id());
        return !swarm.application.showsErrorOnce
                || swarm.members(group).stream().anyMatch(follower -> {
                    long index = Math.max(leader.lastWrongResult, follower.lastWrongResult);
                    return leader.isCorrect() != follower.isCorrect()
                            && index > lastChangeOfLevels(group)
                            && leader.hasWholeRunOf(index)
                            && follower.hasWholeRunOf(index);
                });
    }
}
