package io.raftkit.system.stored;

import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import java.nio.file.Path;

/** Sessions, JSON and two named state machines, in a snapshot and in the log after it. */
final class TypedSample implements Sample {
    @Override
    public void write(Path directory) {
        RaftNode node = start(directory);
        Pairs.send(node, 0, 200);
        Pairs.send(node.machine("second"), 0, 20);
        node.snapshot().join();
        Pairs.send(node, 200, 230);
        Pairs.send(node.machine("second"), 20, 40);
    }

    @Override
    public void check(Path directory) {
        try (RaftNode node = start(directory)) {
            Pairs.assertApplied(node, 230);
            Pairs.assertApplied(node.machine("second"), 40);
        }
    }

    private static RaftNode start(Path directory) {
        return Nodes.start(directory, StateMachines.of("first", Pairs.onHeap()).and("second", Pairs.onHeap()));
    }
}
