package io.raftkit.bench.cluster;

import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import java.util.random.RandomGenerator;

/** The tutorial's bank, with texts as results. In place of its deposits, one command opens many accounts. */
public final class Bank extends DeclaredStateMachine<Bank.Command, String, String, Bank.State> {
    public static final Protocol<Command, String, String> PROTOCOL =
            new Protocol<>(JsonCodec.of(Command.class), Codec.TEXT, Codec.TEXT);

    /** Large enough that no transfer of a benchmark is refused. */
    public static final long OPENING_BALANCE = 1_000_000;

    public record State(PersistentMap<String, Long> balances) {}

    public sealed interface Command {
        /** Pays the opening balance into {@code count} accounts, beginning with the number {@code first}. */
        record Open(int first, int count) implements Command {}

        record Transfer(String from, String to, int amount) implements Command {
            public Transfer {
                if (from == null || to == null || amount <= 0) {
                    throw new IllegalArgumentException("a command needs its accounts and a positive amount");
                }
            }
        }
    }

    public Bank() {
        super(new State(PersistentMap.empty()));
    }

    /** The name of the account with this number. */
    public static String account(long number) {
        return "account" + number;
    }

    /** A transfer between two random accounts with numbers below {@code accounts}. */
    public static Command transfer(RandomGenerator random, int accounts) {
        return new Command.Transfer(account(random.nextInt(accounts)), account(random.nextInt(accounts)), 1);
    }

    @Override
    public String apply(ApplyContext context, Command command) {
        if (command instanceof Command.Open open) {
            for (int number = open.first(); number < open.first() + open.count(); number++) {
                add(account(number), OPENING_BALANCE);
            }
            return "opened";
        }
        Command.Transfer transfer = (Command.Transfer) command;
        if (balance(transfer.from()) < transfer.amount()) {
            return "refused: " + query(transfer.from());
        }
        add(transfer.from(), -transfer.amount());
        add(transfer.to(), transfer.amount());
        return query(transfer.from()) + ", " + query(transfer.to());
    }

    private void add(String account, long amount) {
        setState(new State(state().balances().with(account, balance(account) + amount)));
    }

    private long balance(String account) {
        return state().balances().getOrDefault(account, 0L);
    }

    @Override
    public String query(String account) {
        return account + " has " + balance(account);
    }
}
