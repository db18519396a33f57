package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Members rebuild their states from others without a need. Each rebuild ends, and its state is no older than before. */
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

    @Override
    void check() {
        swarm.await(
                swarm.world().groups().get(0),
                "Every Request Ends",
                "a rebuild has no outcome",
                () -> haveEnded.stream().allMatch(BooleanSupplier::getAsBoolean));
    }
}
