package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import java.nio.file.Path;
import java.util.List;

/** Three servers. The third was outvoted, and has the note that an operator has accepted its state. */
final class AcceptedSample implements Sample {
    @Override
    public void write(Path directory) {
        RaftNode third = OutvotedSample.outvoteThird(directory);
        third.acceptState().join();
        third.snapshot().join();
        assertThat(directory.resolve("n3/snapshots/note.txt")).content().contains("[accepted at ");
    }

    @Override
    public void check(Path directory) {
        List<RaftServerBuilder> builders = Nodes.three(directory, Ledger::server);
        try (RaftServer first = builders.get(0).start();
                RaftServer second = builders.get(1).start()) {
            Ledger.assertApplied(Nodes.serving(first.node()), 30);
            Ledger.assertApplied(Nodes.serving(second.node()), 31);
            try (RaftServer accepted = builders.get(2).start()) {
                RaftNode node = Nodes.serving(accepted.node());
                Eventually.holds(
                        "the stored decision", () -> node.health().reason().contains("rebuild ID --from n3"));
                first.node().rebuildState(node.id()).join();
            }
        }
    }
}
