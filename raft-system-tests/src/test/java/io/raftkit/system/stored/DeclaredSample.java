package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import java.nio.file.Path;

/** A snapshot with a declared state and the JSON schemas of version 1, and a log that declares a held version 2. */
final class DeclaredSample implements Sample {
    record Renamed(String key, int cents) {}

    @Override
    public void write(Path directory) throws Exception {
        try (RaftServer first =
                Ledger.server(directory).set("applicationVersion", "1").start()) {
            RaftNode node = Nodes.serving(first.node());
            Nodes.awaitVersion(node, 1);
            Ledger.send(node, 0, 40);
            node.snapshot().join();
        }
        RaftNode node = Nodes.serving(held(directory).start().node());
        Eventually.holds("a held version", node::awaitsConfirmation);
        Ledger.send(node, 40, 60);
    }

    @Override
    public void check(Path directory) throws Exception {
        var renamed = new Protocol<>(JsonCodec.of(Renamed.class), Codec.TEXT, Codec.TEXT);
        Nodes.assertRefused(held(directory).stateMachine(renamed.stateMachine(new Unchanging<>())), "cents");
        try (RaftServer server = held(directory).start()) {
            RaftNode node = Nodes.serving(server.node());
            Ledger.assertApplied(node, 60);
            assertThat(node.status().configuration().levels().application()).isOne();
            node.confirmVersion(2).join();
            Nodes.awaitVersion(node, 2);
        }
    }

    private static RaftServerBuilder held(Path directory) {
        return Ledger.server(directory).set("applicationVersion", "2").set("holdVersion", "true");
    }

    /** Has the state of a ledger, and commands of any type. */
    static final class Unchanging<C> extends DeclaredStateMachine<C, String, String, Ledger.State> {
        Unchanging() {
            super(Ledger.EMPTY);
        }

        @Override
        public String apply(ApplyContext context, C command) {
            return "applied";
        }

        @Override
        public String query(String all) {
            return "";
        }
    }
}
