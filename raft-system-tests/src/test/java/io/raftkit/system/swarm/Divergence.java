package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;

/** One replica applies one command wrongly. The members must notice that, and end with equal states. */
final class Divergence extends Feature {
    /** Members compare their results in runs of so many entries. */
    static final int RUN = 256;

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
        requireEqualStates(swarm);
    }

    static void requireEqualStates(Swarm swarm) {
        for (Group group : swarm.world().groups()) {
            for (int runs = 0;
                    swarm.members(group).stream()
                                    .map(Replica::isCorrect)
                                    .distinct()
                                    .count()
                            > 1;
                    runs++) {
                if (runs == MAX_RUNS) {
                    throw group.failure(
                            "Divergence Is Noticed",
                            "the states differ, but all members are healthy" + swarm.operator.describe(group));
                }
                // After harmless variation, the members back off before they compare their states again.
                letMembersCompare(swarm, group, swarm.has(FeatureKind.VARYING_RESULTS) ? 16 << runs : 8);
            }
        }
    }
}
