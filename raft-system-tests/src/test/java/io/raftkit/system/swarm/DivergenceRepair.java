package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the {@link Operator} does when replicas are reported to differ: "Replicas differ" in OPERATIONS.md. */
final class DivergenceRepair {
    /** The members get so many rounds to decide by themselves, before the operator compares their data. */
    private static final int ROUNDS_UNTIL_COMPARED = 24;

    private static final int LONGEST_BURST = 32;

    private static final String GIVE_UP_STATE = "To give up that state without a copy";
    private static final String INJECTED_ERROR = "InjectedIOException";
    private static final Pattern SAVED_COPY = Pattern.compile("then delete the backup (\\S+\\.backup)");

    private final Swarm swarm;

    private final Map<Group, DataComparison> comparisons = new HashMap<>();
    private final Map<Group, Long> copiedBefore = new HashMap<>();

    long steps;

    /** When faults or incomparable states have last kept an alarm from ending. */
    private long undecidableAt;

    /** When a member was last seen to catch up during an alarm. */
    private long catchingUpAt;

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
        Application application = swarm.application;
        boolean areComparableOnHeap =
                application.isDeclared ? schemas == 1 : !swarm.has(FeatureKind.TIMESTAMPED_CAPTURES);
        boolean areComparable =
                group.members().size() > 1 && (application.isOnDisk ? application.hasRows : areComparableOnHeap);
        if (!areComparable) {
            undecidableAt = swarm.time().now();
        }
        return swarm.exempts(
                Exemption.UNDECIDABLE_ALARM,
                swarm.has(FeatureKind.VARYING_RESULTS) && !areComparable && !Divergence.statesDiffer(swarm, group));
    }

    /** Whether results vary, and a member cannot prove the states equal until its hung disk is repaired. */
    private boolean lacksHashOfHungMember(Group group, RaftNode node) {
        return swarm.has(FeatureKind.VARYING_RESULTS)
                && swarm.members(group).stream()
                        .filter(member -> member.machine.faults().hangsForGood())
                        .anyMatch(member -> node.health().reason().contains("no hash came from " + member.id()));
    }

    /** A member that lags, or skips entries by a snapshot, cannot hash its state at the same entry as the others. */
    private boolean isAnyCatchingUp(Group group) {
        long copied = swarm.members(group).stream()
                .mapToLong(member -> member.copiedAt)
                .sum();
        return !Long.valueOf(copied).equals(copiedBefore.put(group, copied))
                || swarm.members(group).stream()
                        .flatMap(member -> member.node().stream())
                        .anyMatch(node -> node.status().lastApplied() < group.commitIndex() - LONGEST_BURST);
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
            if (!swarm.hasFaults() && isAnyCatchingUp(replica.group)) {
                catchingUpAt = swarm.time().now();
            }
            if (swarm.hasFaults() || cannotBeDecided(replica.group) || lacksHashOfHungMember(replica.group, node)) {
                undecidableAt = swarm.time().now();
            }
            boolean isTolerable = !isOutvoted
                    && (age < ROUNDS_UNTIL_COMPARED
                            || isRecent(undecidableAt)
                            || swarm.exempts(Exemption.ALARM_DURING_CATCH_UP, isRecent(catchingUpAt)));
            replica.group.expect(
                    isTolerable,
                    Operator.NO_FALSE_ALARM,
                    () -> "all states are equal, but " + replica + (isOutvoted ? " is outvoted: " : " reports ")
                            + node.risks() + swarm.operator.describe(replica.group));
        } else if (swarm.operator.versions.addMissingGuards()) {
            steps++;
            swarm.operator.call();
        } else if (isOutvoted || age >= ROUNDS_UNTIL_COMPARED) {
            if (isOutvoted && !swarm.historyOf(replica.group).wasWrong(replica) && !Rebuilds.hasFallenBack(node)) {
                replica.group.expect(
                        swarm.exempts(Exemption.WRONG_MAJORITY, hadWrongMajority(replica, node)),
                        Operator.NO_FALSE_ALARM,
                        () -> replica + " is outvoted by copies of a suspect" + swarm.operator.describe(replica.group));
            }
            compareData(replica.group);
        }
    }

    /** Without a directory for the copy of its disputed state, a node takes no snapshot. See {@link StateCopies}. */
    static boolean cannotSaveState(Replica replica) {
        return replica.node()
                .filter(node -> node.risks().toString().contains(GIVE_UP_STATE))
                .isPresent();
    }

    void giveUpStateIfAdvised(Replica replica, RaftNode node) {
        NodeId leader = node.status().leader();
        if (leader != null && cannotSaveState(replica)) {
            swarm.world().note("the operator lets " + replica + " take the snapshot of " + leader);
            steps++;
            var _ = node.rebuildState(leader);
        }
    }

    private boolean isRecent(long time) {
        return swarm.time().now() - time < ROUNDS_UNTIL_COMPARED * swarm.timeout();
    }

    void compareData(Group group) {
        comparisons.computeIfAbsent(group, any -> new DataComparison(swarm, group));
    }

    /** Continues the repair of a group, once in each election timeout. */
    void round(Group group) {
        swarm.replicas(group).forEach(this::deleteCopiesAsAdvised);
        DataComparison open = comparisons.get(group);
        steps += open == null ? 0 : 1;
        if (open != null && !open.step()) {
            comparisons.remove(group);
        }
    }

    /** A node that has a directory must also be able to save its state, unless its files were corrupt or failed. */
    private void deleteCopiesAsAdvised(Replica replica) {
        if (!swarm.savesStateCopies) {
            return;
        }
        String risks = replica.node().map(node -> node.risks().toString()).orElse("");
        boolean hasFailedByItself = replica.node().stream()
                .flatMap(node -> node.risks().stream())
                .map(Risk::description)
                .anyMatch(risk -> risk.contains(GIVE_UP_STATE) && !risk.contains(INJECTED_ERROR));
        replica.group.expect(
                !hasFailedByItself || replica.ofState.wasPresent() || replica.ofSnapshot.wasPresent(),
                "Disputed State Is Saved",
                () -> replica + " has a directory for its state, but reports " + risks);
        for (Matcher copy = SAVED_COPY.matcher(risks); copy.find(); ) {
            swarm.world().note("the operator deletes " + copy.group(1) + " of " + replica);
            replica.ofSnapshot.delete(replica.ofSnapshot.directory().resolve(copy.group(1)));
            swarm.coverage.add(FeatureKind.STATE_COPIES);
        }
    }

    boolean isRepairing(Group group) {
        return comparisons.containsKey(group);
    }

    /** Whether the wrong state had its majority before any mismatch was found. */
    private boolean hadWrongMajority(Replica replica, RaftNode node) {
        ReplicaDifference mismatch = node.gauges().differences().get(0);
        // A single voter is a majority, and may have outvoted this member at any time since the mismatch.
        var configurations = replica.group.configurations();
        long since = Objects.requireNonNullElse(configurations.floorKey(mismatch.lastIndex()), 0L);
        boolean hadOneVoter = configurations.tailMap(since, true).values().stream()
                .anyMatch(each -> each.voters().size() == 1 && each.concerns(replica.id()));
        int needed = Math.min(
                hadOneVoter ? 1 : 2, node.status().configuration().voters().size());
        return swarm.historyOf(replica.group).wrongBefore(mismatch.firstIndex()) >= needed;
    }
}
