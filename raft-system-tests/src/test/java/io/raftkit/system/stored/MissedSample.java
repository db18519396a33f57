package io.raftkit.system.stored;

import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.server.RaftServer;
import java.nio.file.Path;

/** The snapshot of a server that lacked its second state machine, and has kept that state and its commands. */
final class MissedSample implements Sample {

    @Override
    public void write(Path directory) throws Exception {
        try (RaftServer server = startBoth(directory)) {
            RaftNode node = Nodes.serving(server.node());
            Ledger.send(node.machine("second"), 0, 10);
            node.snapshot().join();
            Ledger.send(node.machine("second"), 10, 20);
        }
        RaftNode node = Ledger.server(directory)
                .stateMachine(StateMachines.of("first", Ledger.machine()))
                .start()
                .node();
        Ledger.send(Nodes.ready(node), 0, 30);
        node.snapshot().join();
    }

    @Override
    public void check(Path directory) throws Exception {
        try (RaftServer server = startBoth(directory)) {
            Ledger.assertApplied(Nodes.serving(server.node()), 30);
            Ledger.assertApplied(server.node().machine("second"), 20);
        }
    }

    private static RaftServer startBoth(Path directory) {
        return Ledger.server(directory)
                .stateMachine(StateMachines.of("first", Ledger.machine()).and("second", Ledger.machine()))
                .start();
    }
}
