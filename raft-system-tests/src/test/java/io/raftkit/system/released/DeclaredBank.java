package io.raftkit.system.released;

import io.raftkit.RaftNode;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.RaftServer;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * A server with accounts in a {@link PersistentMap}, which keeps writing and prints its health. Each result is a hash
 * of all accounts in their order. It uses only the API of 0.5.0.
 */
final class DeclaredBank extends DeclaredStateMachine<String, String, String, DeclaredBank.State> {
    static final String READY = "the bank is ready";
    static final String COMPACTED = "the bank has taken a snapshot";
    static final String RESTORED = "the bank is restored";
    static final String AUDIT = "the bank after entry ";

    record State(PersistentMap<String, Long> balances) {}

    private DeclaredBank() {
        super(new State(PersistentMap.empty()));
    }

    @Override
    public String apply(ApplyContext context, String command) {
        Random random = new Random(context.index());
        for (int i = 0; i < 200; i++) {
            String account = "account" + random.nextInt(2000);
            PersistentMap<String, Long> balances = state().balances();
            long balance = balances.getOrDefault(account, 0L) + i;
            setState(new State(i % 4 == 0 ? balances.without(account) : balances.with(account, balance)));
        }
        String hash = query("");
        System.out.println(AUDIT + context.index() + " is " + hash);
        return hash;
    }

    @Override
    public String query(String any) {
        return Integer.toHexString(state().balances().toString().hashCode());
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        System.out.println(RESTORED);
    }

    /** Takes the flags of the server. Each byte of standard input asks for a snapshot, which empties the log. */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        Protocol<String, String, String> protocol = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
        RaftServer server = RaftServer.builder()
                .config(RaftConfig.builder().trailingEntries(0).build())
                .arguments(arguments)
                .stateMachine(protocol.stateMachine(new DeclaredBank()))
                .start();
        for (RaftNode node = server.node(); node.failure().isEmpty(); Thread.sleep(50)) {
            boolean isApplied = succeeds(node.propose(protocol.command("pay")));
            System.out.println(node.health().cause() + " " + node.health().reason() + " " + node.risks());
            if (isApplied && node.health().isReady()) {
                System.out.println(READY);
            }
            if (System.in.available() > 0 && succeeds(node.snapshot()) && System.in.read() >= 0) {
                System.out.println(COMPACTED);
            }
        }
    }

    private static boolean succeeds(CompletableFuture<?> operation) {
        return operation.handle((result, failure) -> failure == null).join();
    }
}
