package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Risk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What the {@link Operator} does when replicas are reported to differ: "Replicas differ" in OPERATIONS.md. */
final class DivergenceRepair {
    /** The members get so many rounds to decide by themselves, before the operator compares their data. */
    private static final int ROUNDS_UNTIL_COMPARED = 24;

    private final Swarm swarm;

    /** The nodes that are being rebuilt from a state that the operator has chosen. */
    private final Set<RaftNode> rebuilding = new HashSet<>();

    /** When faults or incomparable states have last kept an alarm from ending. */
    private long undecidableAt;

    DivergenceRepair(Swarm swarm) {
        this.swarm = swarm;
    }

    void afterFaults() {
        undecidableAt = swarm.time().now();
    }

    /** Whether an alarm may stay, because results vary and the product cannot see that the states are equal. */
    boolean cannotBeDecided(Group group) {
        long schemas = swarm.members(group).stream()
                .map(member -> swarm.application.typesOn(member.id()).initial())
                .distinct()
                .count();
        boolean areComparable = !swarm.application.isOnDisk
                && group.members().size() > 1
                && (swarm.application.isDeclared ? schemas == 1 : !swarm.has(FeatureKind.TIMESTAMPED_CAPTURES));
        if (!areComparable) {
            undecidableAt = swarm.time().now();
        }
        return swarm.has(FeatureKind.VARYING_RESULTS)
                && !areComparable
                && swarm.members(group).stream()
                                .map(Replica::isCorrect)
                                .distinct()
                                .count()
                        == 1;
    }

    /** Whether results vary, and a member cannot prove the states equal until its hung disk is repaired. */
    private boolean lacksHashOfHungMember(Group group, RaftNode node) {
        return swarm.has(FeatureKind.VARYING_RESULTS)
                && swarm.members(group).stream()
                        .filter(member -> member.machine.faults().hangsForGood())
                        .anyMatch(member -> node.health().reason().contains("no hash came from " + member.id()));
    }

    static boolean isOutvoted(RaftNode node) {
        return node.health().reason().contains("is outvoted");
    }

    /** Acts on a node that has reported the risk for {@code age} rounds. */
    void follow(Replica replica, RaftNode node, int age) {
        if (!replica.isMember() || node.risks().stream().noneMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER)) {
            return;
        }
        boolean isOutvoted = isOutvoted(node);
        if (!swarm.historyOf(replica.group).hasDiverged() && !Rebuilds.hasFallenBack(node)) {
            if (swarm.hasFaults() || cannotBeDecided(replica.group) || lacksHashOfHungMember(replica.group, node)) {
                undecidableAt = swarm.time().now();
            }
            long decidableRounds = (swarm.time().now() - undecidableAt) / swarm.timeout();
            boolean isTolerable = !isOutvoted && Math.min(age, decidableRounds) < ROUNDS_UNTIL_COMPARED;
            replica.group.expect(
                    isTolerable,
                    Operator.NO_FALSE_ALARM,
                    () -> "all states are equal, but " + replica + (isOutvoted ? " is outvoted: " : " reports ")
                            + node.risks() + swarm.operator.describe(replica.group));
        } else if (swarm.operator.versions.addMissingGuards()) {
            swarm.operator.call();
        } else if (age >= ROUNDS_UNTIL_COMPARED) {
            decideByData(replica, node);
        } else if (isOutvoted && !hasSpreadUnnoticed(replica, node)) {
            rebuildAsAdvised(replica, node);
        }
    }

    /**
     * Whether the wrong state had its majority before any mismatch was found. OPERATIONS.md lists that among the cases that
     * cannot be noticed, and the operator has to compare the data.
     */
    private boolean hasSpreadUnnoticed(Replica replica, RaftNode node) {
        long firstMismatch = node.gauges().differences().get(0).firstIndex();
        // A single voter may have outvoted this node before further voters were added.
        var then = replica.group
                .configurations()
                .floorEntry(node.gauges().differences().get(0).lastIndex());
        boolean hadOneVoter = then != null && then.getValue().voters().size() == 1;
        int needed = Math.min(
                hadOneVoter ? 1 : 2, node.status().configuration().voters().size());
        return replica.isCorrect() && swarm.historyOf(replica.group).wrongBefore(firstMismatch) >= needed;
    }

    private void rebuildAsAdvised(Replica replica, RaftNode node) {
        boolean wasCorrect = replica.isCorrect();
        swarm.world().note("the operator rebuilds " + replica + ", as its health advises");
        var unused = node.rebuildState().thenRun(() -> {
            replica.group.expect(
                    !isOutvoted(node),
                    Operator.NO_DEAD_END,
                    () -> replica + " is still outvoted after the advised rebuild");
            if (!wasCorrect) {
                swarm.coverage.add(FeatureKind.DIVERGENCE);
            }
            replica.group.expect(
                    !wasCorrect
                            || replica.isCorrect()
                            || swarm.members(replica.group).stream().anyMatch(Replica::isCorrect),
                    Operator.NO_HARMFUL_ADVICE,
                    () -> replica
                            + " had the last correct state, but was outvoted, and the advised rebuild has replaced it");
        });
    }

    /** Accepts a correct state, and rebuilds all wrong ones from it. If no correct state is up to date, accepts any. */
    private void decideByData(Replica replica, RaftNode node) {
        List<Replica> members = swarm.members(replica.group);
        long needed = node.status().snapshotIndex();
        Replica source = members.stream()
                .filter(Replica::isCorrect)
                .filter(member -> member.node()
                        .filter(other -> other.status().lastApplied() >= needed)
                        .isPresent())
                .findFirst()
                .orElse(replica);
        swarm.world().note("the operator compares the data, and chooses that of " + source);
        for (Replica member : members) {
            member.node().ifPresent(other -> {
                var unused =
                        member.isCorrect() || !source.isCorrect() ? other.acceptState() : rebuildFrom(source, other);
            });
        }
    }

    /** Whether writes must stay paused, because they could get the source of a rebuild outvoted again. */
    boolean isRebuilding(Group group) {
        return swarm.members(group).stream()
                .flatMap(member -> member.node().stream())
                .anyMatch(rebuilding::contains);
    }

    /** A rebuild that fails advises a snapshot at its source. */
    private CompletableFuture<Long> rebuildFrom(Replica source, RaftNode wrong) {
        rebuilding.add(wrong);
        return wrong.rebuildState(source.id()).whenComplete((index, failure) -> {
            rebuilding.remove(wrong);
            if (failure == null) {
                swarm.coverage.add(FeatureKind.DIVERGENCE);
            } else if (failure.toString().contains("raftkit snapshot take")) {
                swarm.later(
                        0,
                        () -> source.node().ifPresent(node -> {
                            var unused = swarm.operator.versions.takeSnapshot(source.group, node);
                        }));
            }
        });
    }
}
