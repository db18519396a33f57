package io.raftkit.bench.compare;

import io.raftkit.RaftAccess;
import io.raftkit.bench.cluster.Bank;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.TypedClient;
import java.util.concurrent.ThreadLocalRandom;

/** The {@link Bank} with an account for each key. Each write is a transfer between two random accounts. */
final class BankApplication implements TypedApplication {
    private static final int ACCOUNTS_PER_COMMAND = 10_000;

    /** The number of open accounts. All clients of a cluster share this object, also after they reconnect. */
    private volatile int accounts;

    @Override
    public StateMachine stateMachine() {
        return Bank.PROTOCOL.stateMachine(new Bank());
    }

    @Override
    public Requester requester(RaftAccess access, Runnable onClose) {
        return new Customer(Bank.PROTOCOL.client(access), onClose);
    }

    private final class Customer implements Requester {
        private final TypedClient<Bank.Command, String, String> client;
        private final Runnable onClose;

        Customer(TypedClient<Bank.Command, String, String> client, Runnable onClose) {
            this.client = client;
            this.onClose = onClose;
        }

        @Override
        public void prepare(int keys) {
            for (int first = accounts; first < keys; first += ACCOUNTS_PER_COMMAND) {
                client.propose(new Bank.Command.Open(first, Math.min(ACCOUNTS_PER_COMMAND, keys - first)))
                        .join();
            }
            accounts = keys;
        }

        @Override
        public void submit(byte[] command, Completion completion) {
            // The command that tests a new connection comes before any account is open.
            Bank.Command transfer = Bank.transfer(ThreadLocalRandom.current(), Math.max(1, accounts));
            var _ = client.propose(transfer).whenComplete((result, failure) -> completion.done(failure));
        }

        @Override
        public void read(long key, Completion completion) {
            var _ = client.query(Bank.account(key)).whenComplete((result, failure) -> completion.done(failure));
        }

        @Override
        public void close() {
            client.close();
            onClose.run();
        }
    }
}
