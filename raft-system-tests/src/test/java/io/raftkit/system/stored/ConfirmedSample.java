package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import java.nio.file.Path;

/** A log with the confirmation of a held version. Without schemas, no snapshot replaces that entry. */
final class ConfirmedSample implements Sample {

    @Override
    public void write(Path directory) throws Exception {
        try (RaftServer first = server(directory, 1).start()) {
            Nodes.awaitVersion(first.node(), 1);
        }
        RaftNode node = server(directory, 2).set("holdVersion", "true").start().node();
        Eventually.holds("a held version", node::awaitsConfirmation);
        node.confirmVersion(2).join();
        Nodes.awaitVersion(node, 2);
        node.propose(Bytes.utf8("a")).join();
    }

    @Override
    public void check(Path directory) throws Exception {
        try (RaftServer server = server(directory, 2).set("holdVersion", "true").start()) {
            RaftNode node = Nodes.serving(server.node());
            assertThat(node.status().configuration().levels().application()).isEqualTo(2);
            assertThat(node.awaitsConfirmation()).isFalse();
            node.propose(Bytes.utf8("b")).join();
            assertThat(node.query(Bytes.EMPTY).join().toUtf8()).isEqualTo("ab");
        }
    }

    private static RaftServerBuilder server(Path directory, int version) {
        return Nodes.server(directory)
                .set("applicationVersion", Integer.toString(version))
                .stateMachine(new Text());
    }
}
