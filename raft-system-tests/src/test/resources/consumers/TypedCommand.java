package demo;

import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.NodeId;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Callable;

/** Commits a record as JSON, by whichever Jackson the application has. */
public final class TypedCommand implements Callable<Void> {
    public sealed interface Command {}

    public record Deposit(String account, List<Long> amounts) implements Command {}

    public record Close(String account) implements Command {}

    @Override
    public Void call() throws Exception {
        commit(JsonCodec.of(Command.class));
        return null;
    }

    static void commit(Codec<Command> codec) throws Exception {
        Protocol<Command, Command, Command> protocol = new Protocol<>(codec, codec, codec);
        try (RaftNode node = RaftNode.builder()
                        .id(NodeId.of("n1"))
                        .members(Main.members(1))
                        .stateMachine(protocol.stateMachine(new Echo()))
                        .log(new MemoryLogStore())
                        .snapshots(new MemorySnapshotStore())
                        .transport(NettyTransport.create())
                        .build()
                        .start();
                var client = protocol.connect(node).get()) {
            Command deposit = new Deposit("a", List.of(1L, 2L));
            Main.check(client.propose(deposit).get(), deposit);
        }
    }

    private static final class Echo implements TypedStateMachine<Command, Command, Command> {
        @Override
        public Command apply(ApplyContext context, Command command) {
            return command;
        }

        @Override
        public Command query(Command query) {
            return query;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }
}
