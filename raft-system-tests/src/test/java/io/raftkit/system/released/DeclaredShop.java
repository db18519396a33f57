package io.raftkit.system.released;

import io.raftkit.RaftNode;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.util.Arrays;

/**
 * A server with a declared state, which keeps writing and prints its health. Version 2 swaps the state's fields, and
 * raises a price. It uses only the API of 0.5.0.
 */
final class DeclaredShop<S extends DeclaredShop.Sales<S>> extends DeclaredStateMachine<String, String, String, S> {
    static final String CAPTURED = "the shop is captured";
    static final String READY = "the shop is ready at version ";

    enum Code {
        FIRST,
        GUARDED,
        UNGUARDED
    }

    interface Sales<S> {
        S plus(double price);
    }

    interface First {
        record State(long sold, double revenue) implements Sales<State> {
            @Override
            public State plus(double price) {
                return new State(sold + 1, revenue + price);
            }
        }
    }

    interface Second {
        record State(double revenue, long sold) implements Sales<State> {
            @Override
            public State plus(double price) {
                return new State(revenue + price, sold + 1);
            }
        }
    }

    private final Code code;

    private DeclaredShop(Code code, S initial) {
        super(initial);
        this.code = code;
    }

    @Override
    public String apply(ApplyContext context, String command) {
        setState(state().plus(code == Code.UNGUARDED || context.applicationVersion() >= 2 ? 11.9 : 9.9));
        return query("");
    }

    @Override
    public String query(String any) {
        return state().toString();
    }

    @Override
    public Capture capture() {
        System.out.println(CAPTURED);
        return super.capture();
    }

    /** Takes a {@link Code}, and then the flags of the server. */
    public static void main(String[] arguments) throws InterruptedException {
        Code code = Code.valueOf(arguments[0]);
        DeclaredShop<?> shop = code == Code.FIRST
                ? new DeclaredShop<>(code, new First.State(0, 0))
                : new DeclaredShop<>(code, new Second.State(0, 0));
        Protocol<String, String, String> protocol = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
        RaftServer server = RaftServer.builder()
                .arguments(Arrays.copyOfRange(arguments, 1, arguments.length))
                .stateMachine(protocol.stateMachine(shop))
                .node(node -> node.applicationVersion(code == Code.FIRST ? 1 : 2))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(server::close));
        for (RaftNode node = server.node(); node.failure().isEmpty(); Thread.sleep(50)) {
            boolean isSold = node.propose(protocol.command("seat"))
                    .handle((result, failure) -> failure == null)
                    .join();
            System.out.println(node.health().cause() + " " + node.health().reason() + " " + node.risks());
            if (isSold && node.health().isReady()) {
                System.out.println(
                        READY + node.status().configuration().levels().application());
            }
        }
    }
}
