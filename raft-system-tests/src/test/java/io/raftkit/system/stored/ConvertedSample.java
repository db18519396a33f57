package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.WholeStateBefore;
import java.nio.file.Path;

/** The snapshot of a state with {@link WholeStateBefore}, which marks that it is a record. */
final class ConvertedSample implements Sample {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    record State(@WholeStateBefore(2) String text, int commands) {}

    @Override
    public void write(Path directory) {
        RaftNode node = start(directory).node();
        assertThat(append(node, "a")).isEqualTo("a1");
        node.snapshot().join();
    }

    @Override
    public void check(Path directory) {
        try (RaftServer server = start(directory)) {
            assertThat(append(server.node(), "b")).isEqualTo("ab2");
        }
    }

    private static RaftServer start(Path directory) {
        return Nodes.server(directory)
                .set("applicationVersion", "2")
                .stateMachine(PROTOCOL.stateMachine(new Appender()))
                .start();
    }

    private static String append(RaftNode node, String text) {
        Nodes.awaitVersion(Nodes.serving(node), 2);
        return PROTOCOL.result(node.propose(PROTOCOL.command(text)).join());
    }

    private static final class Appender extends DeclaredStateMachine<String, String, String, State> {
        Appender() {
            super(new State("", 0));
        }

        @Override
        public String apply(ApplyContext context, String text) {
            setState(new State(state().text() + text, state().commands() + 1));
            return query("");
        }

        @Override
        public String query(String all) {
            return state().text() + state().commands();
        }
    }
}
