package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * In a healthy group, one member or all others apply a command wrongly, in a run that all compare. Checks what ADR 0031
 * promises for that case, and that the runbook then leaves all members with the correct state.
 */
final class PromisedAlarm {
    private static final int TIMEOUTS_TO_COMPARE = 24;
    private static final String NOT_READ = "Wrong States Are Not Read";

    private final Swarm swarm;
    private final Group group;
    private final SplittableRandom random;
    private final Replica odd;
    private final List<Replica> others;
    private final long commonFrom;
    private final boolean isExact;
    private final boolean mustBeOutvoted;

    private PromisedAlarm(Swarm swarm, Group group, boolean outvotesByResults, long commonFrom) {
        this.commonFrom = commonFrom;
        this.swarm = swarm;
        this.group = group;
        this.random = swarm.newRandom();
        List<Replica> members = swarm.members(group);
        this.odd = members.get(random.nextInt(members.size()));
        this.others = members.stream().filter(member -> !member.equals(odd)).toList();
        Set<NodeId> voters = group.configuration().orElseThrow().voters();
        Application application = swarm.application;
        this.isExact = application.isOnDisk ? application.hasRows : application.isDeclared;
        boolean isRepeatable = !application.isOnDisk && !swarm.has(FeatureKind.TIMESTAMPED_CAPTURES);
        this.mustBeOutvoted =
                (isExact || isRepeatable || outvotesByResults) && (voters.size() >= 3 || !voters.contains(odd.id()));
    }

    static void check(Swarm swarm, Group group, boolean outvotesByResults) {
        swarm.operator.differences.compareData(group); // ends earlier decisions, as the runbook's last step does
        swarm.operator.makeHealthy();
        enterCommonRun(swarm, group); // a removed member may rejoin meanwhile
        long commonFrom = group.commitIndex();
        if (Divergence.isHashed(swarm)) { // a copied or accepted state is a witness only once all have agreed on it
            swarm.passHeartbeats(Divergence.HEARTBEATS_UNTIL_HASHED);
            swarm.operator.makeHealthy();
        }
        if (swarm.members(group).stream().allMatch(Replica::isCorrect)) {
            new PromisedAlarm(swarm, group, outvotesByResults, commonFrom).diverge();
        } else {
            Divergence.requireEqualStates(swarm); // a member has rejoined with a wrong state
        }
    }

    private void diverge() {
        boolean isMajorityWrong = mustBeOutvoted && random.nextBoolean();
        swarm.operator.whileAway(() -> {
            (isMajorityWrong ? others : List.of(odd)).forEach(member -> member.failsNextCommand = true);
            swarm.world().note((isMajorityWrong ? others : odd) + " will apply the next command wrongly");
            swarm.commit(group, 1);
            swarm.await(
                    group,
                    Divergence.IS_NOTICED,
                    odd + " is not reported or outvoted",
                    () -> (mustBeOutvoted && !lacksWitness())
                            ? DivergenceRepair.isOutvoted(node())
                            : isAnyReported() || (lacksWitness() && !Divergence.statesDiffer(swarm, group)));
            if (lacksWitness()) {
                return;
            }
            if (mustBeOutvoted) {
                requireContainment();
            }
            if (isMajorityWrong) {
                requireLastingDecision();
            }
        });
        List<Replica> correct =
                swarm.members(group).stream().filter(Replica::isCorrect).toList();
        swarm.operator.differences.compareData(group);
        swarm.operator.makeHealthy();
        Divergence.requireEqualStates(swarm);
        // Without faults, only the snapshot that a wrong leader offers may overwrite a correct member.
        boolean isExcused = correct.stream().allMatch(member -> member.wrongBy == StateOrigin.LEADER);
        if (!isExcused && !swarm.members(group).stream().allMatch(Replica::isCorrect)) {
            throw group.failure(
                    Operator.NO_HARMFUL_ADVICE,
                    "the repair has lost the correct state" + swarm.operator.describe(group));
        }
    }

    /** Writes in steps that all members follow, so that none skips entries by a snapshot. */
    private static void enterCommonRun(Swarm swarm, Group group) {
        long start = (group.commitIndex() / Divergence.RUN + 1) * Divergence.RUN + 1;
        while (group.commitIndex() < start) {
            swarm.commit(group, (int) Math.max(1, start - group.commitIndex() - 2));
            swarm.operator.makeHealthy();
        }
        if (swarm.members(group).stream().anyMatch(member -> member.copiedAt >= start)) {
            enterCommonRun(swarm, group); // timers have moved the log on while a member fetched a snapshot
        }
    }

    /** With few trailing entries, a healthy member may get the leader's snapshot at any time. */
    private boolean lacksWitness() {
        return swarm.exempts(
                Exemption.COPY_IS_NO_WITNESS,
                swarm.members(group).stream().anyMatch(member -> member.copiedAt >= commonFrom));
    }

    private boolean isAnyReported() {
        return swarm.members(group).stream()
                .flatMap(member -> member.node().stream())
                .anyMatch(DataComparison::isReported);
    }

    private RaftNode node() {
        return odd.node().orElseThrow();
    }

    private void requireContainment() {
        requireRefusal(
                "Outvoted States Do Not Spread",
                "its snapshot",
                others.get(0).node().orElseThrow().rebuildState(odd.id()));
        requireRefusal(
                "Outvoted States Do Not Spread",
                "a backup",
                node().administration().backup());
        requireRefusal(NOT_READ, "a linearizable read", node().query(Bytes.EMPTY));
    }

    private void requireRefusal(String property, String what, CompletableFuture<?> answer) {
        swarm.await(group, "Every Request Ends", "the request for " + what + " has no outcome", answer::isDone);
        if (!answer.isCompletedExceptionally()) {
            throw group.failure(property, odd + " is outvoted, but has served " + what);
        }
    }

    private void requireLastingDecision() {
        swarm.await(group, "Every Request Ends", odd + " is not accepted", node().acceptState()::isDone);
        odd.forgetResults();
        if (random.nextBoolean()) {
            swarm.restart(odd.machine);
        }
        for (int i = 0; i < TIMEOUTS_TO_COMPARE; i++) {
            swarm.commit(group, 1);
            swarm.pass(1);
        }
        if (DivergenceRepair.isOutvoted(node()) || (isExact && odd.isCorrect() && !DataComparison.isReported(node()))) {
            throw group.failure(
                    "Decisions Last",
                    odd + " was accepted, but is outvoted again, or hides the difference"
                            + swarm.operator.describe(group));
        }
    }
}
