package io.raftkit.system.swarm;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One pass through the runbook "Replicas differ", while clients write: the operator reads each member's data, accepts
 * the correct states, and rebuilds the others. The operator knows only what the members answer.
 */
final class DataComparison {
    private static final int WRITES_PER_ROUND = 4;

    /** Long enough for an accepted member to be compared again. */
    private static final int ROUNDS_AFTER_ACCEPT = 8;

    private final Swarm swarm;
    private final Group group;
    private final Map<Replica, Boolean> isCorrect = new LinkedHashMap<>();
    private final List<BooleanSupplier> open = new ArrayList<>();
    private final List<Runnable> steps = new ArrayList<>(List.of(this::read, this::accept));

    DataComparison(Swarm swarm, Group group) {
        this.swarm = swarm;
        this.group = group;
    }

    /** Takes the next step if the last one has ended. Returns false when all have. */
    boolean step() {
        open.removeIf(BooleanSupplier::getAsBoolean);
        if (open.isEmpty() && steps.isEmpty()) {
            return false;
        }
        if (open.isEmpty()) {
            steps.remove(0).run();
        }
        for (int i = 0; i < WRITES_PER_ROUND && !swarm.hasFaults(); i++) {
            swarm.write(group);
        }
        return true;
    }

    private void ask(Replica member, Function<RaftNode, CompletableFuture<?>> request) {
        member.node().ifPresent(node -> {
            CompletableFuture<?> answer = request.apply(node);
            open.add(() -> hasEnded(member, node, answer));
        });
    }

    private static boolean hasEnded(Replica member, RaftNode asked, CompletableFuture<?> answer) {
        return answer.isDone() || member.node().filter(asked::equals).isEmpty();
    }

    /** A member that lags may not have reached the wrong command, so each must have applied what is committed. */
    private void read() {
        Consistency fresh = Consistency.atLeast(swarm.members(group).stream()
                .flatMap(member -> member.node().stream())
                .mapToLong(node -> node.status().lastApplied())
                .max()
                .orElse(0));
        for (Replica member : swarm.members(group)) {
            ask(
                    member,
                    node -> node.query(Bytes.utf8(Ledger.AUDIT), fresh)
                            .thenAccept(answer -> isCorrect.put(
                                    member,
                                    ObservedStateMachine.content(answer)
                                            .toUtf8()
                                            .endsWith("true"))));
        }
        // A machine that stays paused after the faults never answers, so the operator's requests time out.
        long until =
                swarm.time().now() + 2 * swarm.world().config().requestTimeout().toNanos();
        open.replaceAll(request -> () ->
                request.getAsBoolean() || (!swarm.hasFaults() && swarm.time().now() >= until));
    }

    private List<Replica> members(boolean areCorrect) {
        return isCorrect.entrySet().stream()
                .filter(each -> each.getValue() == areCorrect)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** An outvoted leader that withholds the snapshot which its quorum needs may never answer. Its health says so. */
    private void releaseSnapshotsOfSilentMembers() {
        for (Replica member : swarm.members(group)) {
            boolean isAdvised = member.node()
                    .filter(node -> node.health().reason().contains("release the snapshot with"))
                    .isPresent();
            if (isAdvised && !isCorrect.containsKey(member) && !swarm.hasFaults()) {
                acceptState(member);
            }
        }
    }

    private void accept() {
        releaseSnapshotsOfSilentMembers();
        swarm.world()
                .note("the operator compares the data: correct are " + members(true) + ", wrong " + members(false));
        if (members(true).isEmpty() || members(false).isEmpty()) {
            if (members(false).isEmpty() || !swarm.hasFaults()) { // a silent member may have the correct state
                Runnable acceptAll = () -> isCorrect.keySet().forEach(this::acceptState);
                steps.addAll(List.of(acceptAll, acceptAll));
            }
            return;
        }
        for (Replica member : members(true)) {
            if (member.node().filter(DataComparison::isReported).isPresent()) {
                acceptState(member);
                long until = swarm.time().now() + ROUNDS_AFTER_ACCEPT * swarm.timeout();
                open.add(() -> swarm.time().now() >= until);
            }
        }
        members(false).forEach(wrong -> steps.add(() -> ask(wrong, node -> rebuild(wrong, node))));
    }

    static boolean isReported(RaftNode node) {
        return node.gauges().differences().stream().anyMatch(each -> each.node().equals(node.id()));
    }

    private void acceptState(Replica member) {
        ask(member, node -> node.acceptState().thenRun(member::forgetResults));
    }

    private CompletableFuture<?> rebuild(Replica wrong, RaftNode node) {
        Replica source = members(true).get(0);
        if (node.health().reason().contains("roll a member with correct data back")) {
            swarm.operator.versions.install(source.id(), swarm.application.latest - 1);
        }
        swarm.world().note("the operator rebuilds " + wrong + " from " + source);
        boolean isAlone = DivergenceRepair.isOutvoted(node)
                && members(true).size() == group.members().size() - 1
                && swarm.application.releaseOn(source.id()) == swarm.application.releaseOn(wrong.id());
        CompletableFuture<Long> rebuilt = isAlone ? node.rebuildState() : node.rebuildState(source.id());
        wrong.copies.advisedWhile(() -> !hasEnded(wrong, node, rebuilt));
        return rebuilt.whenComplete((index, failure) -> {
            if (failure == null) {
                swarm.coverage.add(FeatureKind.DIVERGENCE);
                group.expect(
                        !DivergenceRepair.isOutvoted(node),
                        Operator.NO_DEAD_END,
                        () -> wrong + " is still outvoted after its rebuild");
            } else if (failure.toString().contains("raftkit snapshot take")) {
                swarm.later(
                        0,
                        () -> source.node().ifPresent(other -> {
                            var _ = swarm.operator.versions.takeSnapshot(group, other);
                        }));
            }
        });
    }
}
