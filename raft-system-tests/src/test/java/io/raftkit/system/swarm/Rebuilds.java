package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Risk;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Members rebuild their states from others without a need. Each rebuild ends, and its state is no older than before.
 */
final class Rebuilds extends Feature {
    private final List<BooleanSupplier> haveEnded = new ArrayList<>();

    Rebuilds(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(
                6,
                FaultKind.REQUEST,
                "is asked to rebuild its state",
                (replica, node) -> anyOf(swarm.members(replica.group))
                        .filter(Replica::isCorrect)
                        .ifPresent(source -> rebuild(replica, node, source)));
    }

    private void rebuild(Replica replica, RaftNode node, Replica source) {
        long applied = node.status().lastApplied();
        CompletableFuture<Void> outcome = node.rebuildState(source.id()).thenAccept(index -> {
            swarm.coverage.add(FeatureKind.REBUILDS);
            replica.group.expect(
                    index >= applied,
                    "Rebuilds Lose Nothing",
                    () -> replica + " went back from entry " + applied + " to " + index);
        });
        haveEnded.add(
                () -> outcome.isDone() || replica.node().filter(node::equals).isEmpty());
    }

    /** Whether a node reports a member that has started from a snapshot of the state that a rebuild had discarded. */
    static boolean hasFallenBack(RaftNode node) {
        return node.risks().toString().contains("had this state before it was replaced");
    }

    /**
     * That is right if the member's later snapshot was corrupt: the product cannot know that the old state was correct.
     */
    @Override
    boolean explains(Replica replica, Risk.Kind risk) {
        boolean isRight = risk == Risk.Kind.REPLICAS_DIFFER
                && replica.node().filter(Rebuilds::hasFallenBack).isPresent()
                && swarm.replicas(replica.group).stream()
                        .anyMatch(any -> any.ofSnapshot.wasPresent()
                                || any.ofState.wasPresent()
                                || any.machine.faults().wasCorrupted());
        if (swarm.exempts(Exemption.DISCARDED_STATE, isRight)) {
            swarm.operator.call();
        }
        return isRight;
    }

    @Override
    void check() {
        swarm.await(
                swarm.world().groups().get(0),
                "Every Request Ends",
                "a rebuild has no outcome",
                () -> haveEnded.stream().allMatch(BooleanSupplier::getAsBoolean));
    }
}
