package io.raftkit.system.stored;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Three servers. The third has a snapshot of a wrong state, and the note that it is outvoted. */
final class OutvotedSample implements Sample {

    @Override
    public void write(Path directory) throws Exception {
        outvoteThird(directory).snapshot().join();
    }

    /** Returns the third node once it has applied 30 commands wrongly, and has stored the verdict. */
    static RaftNode outvoteThird(Path directory) {
        List<RaftServerBuilder> builders = Nodes.three(directory, Ledger::server);
        builders.get(2).stateMachine(Ledger.PROTOCOL.stateMachine(new Ledger("wrong")));
        List<RaftNode> nodes =
                builders.stream().map(each -> each.start().node()).toList();
        Ledger.send(Nodes.serving(nodes.get(0)), 0, 30);
        Path note = directory.resolve("n3/snapshots/note.txt");
        Eventually.holds(
                "the note", () -> Files.exists(note) && Files.readString(note).startsWith("outvoted"));
        long last = nodes.get(0).status().lastIndex();
        Eventually.holds("all entries at n3", () -> nodes.get(2).status().lastApplied() >= last);
        return nodes.get(2);
    }

    @Override
    public void check(Path directory) throws Exception {
        try (RaftServer wrong = Nodes.three(directory, Ledger::server).get(2).start()) {
            // Without peers, only the note can tell.
            Eventually.holds(
                    "the stored verdict", () -> wrong.node().health().reason().contains("rebuild"));
        }
        // The third starts last: if it won the first election, results would come from its state until it hands over.
        List<RaftServerBuilder> builders = Nodes.three(directory, Ledger::server);
        try (RaftServer first = builders.get(0).start();
                RaftServer second = builders.get(1).start()) {
            Ledger.assertApplied(Nodes.serving(first.node()), 30);
            Ledger.assertApplied(Nodes.serving(second.node()), 31);
            try (RaftServer wrong = builders.get(2).start()) {
                wrong.node().rebuildState().join();
                Ledger.assertApplied(Nodes.serving(wrong.node()), 32);
            }
        }
    }
}
