package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.io.IOException;
import java.nio.file.Path;

/** The checkpoint of a clean stop, which is ahead of the snapshot. A replay by version 2 would give another state. */
final class CheckpointSample implements Sample {
    /** The command that also publishes the state before it. */
    static final String EVENT = "!";

    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    @Override
    public void write(Path directory) {
        try (RaftServer server = start(Nodes.server(directory.resolve("server")), 1)) {
            append(server, "a");
            server.node().snapshot().join();
            assertThat(append(server, "b")).isEqualTo("a1b1");
        }
        assertThat(directory.resolve("server/snapshots/checkpoint")).isNotEmptyFile();
    }

    @Override
    public void check(Path directory) throws IOException {
        for (int version = 1; version <= 2; version++) {
            Path copy = directory.resolve("version-" + version);
            Nodes.copy(directory.resolve("server"), copy, "**");
            try (RaftServer server = start(Nodes.server(copy), version)) {
                assertThat(append(server, "c")).isEqualTo("a1b1c" + version);
            }
        }
    }

    static RaftServer start(RaftServerBuilder builder, int version) {
        RaftServer server = builder.set("applicationVersion", Integer.toString(version))
                .stateMachine(PROTOCOL.stateMachine(new Appender(version)))
                .start();
        Nodes.awaitVersion(Nodes.serving(server.node()), version);
        return server;
    }

    static String append(RaftServer server, String text) {
        return PROTOCOL.result(server.node().propose(PROTOCOL.command(text)).join());
    }

    private static final class Appender extends DeclaredStateMachine<String, String, String, String> {
        private final transient int version;

        Appender(int version) {
            super("");
            this.version = version;
        }

        @Override
        public String apply(ApplyContext context, String text) {
            if (text.equals(EVENT)) {
                context.publish(Bytes.utf8(state()));
            }
            setState(state() + text + version);
            return state();
        }

        @Override
        public String query(String all) {
            return state();
        }
    }
}
