package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DoubleValue;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.raftkit.RaftNode;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.typed.Codec;
import io.raftkit.typed.ProtobufCodec;
import io.raftkit.typed.Protocol;
import java.nio.file.Path;

/** A snapshot with the schema of protobuf commands. No command is stored, so only the schema can refuse a change. */
final class ProtobufSample implements Sample {
    private static final Protocol<StringValue, String, String> TEXTS = protocol(StringValue.getDefaultInstance());

    @Override
    public void write(Path directory) throws Exception {
        RaftNode node = Nodes.serving(server(directory, TEXTS).start().node());
        Nodes.awaitVersion(node, 1);
        node.snapshot().join();
    }

    @Override
    public void check(Path directory) throws Exception {
        Nodes.assertRefused(server(directory, protocol(DoubleValue.getDefaultInstance())), "DoubleValue");
        try (RaftServer server = server(directory, TEXTS).start();
                var client = TEXTS.client(Nodes.serving(server.node()))) {
            assertThat(client.propose(StringValue.of("new")).join()).isEqualTo("applied");
        }
    }

    private static <C extends Message> Protocol<C, String, String> protocol(C prototype) {
        return new Protocol<>(ProtobufCodec.of(prototype), Codec.TEXT, Codec.TEXT);
    }

    private static <C> RaftServerBuilder server(Path directory, Protocol<C, String, String> protocol) {
        return Nodes.server(directory)
                .set("applicationVersion", "1")
                .stateMachine(protocol.stateMachine(new DeclaredSample.Unchanging<>()));
    }
}
