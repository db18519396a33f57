package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.Bank;
import io.raftkit.bench.cluster.Bank.Command;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateMachine.Checked;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Time to apply one transfer of the tutorial's {@link Bank}, without a node: decode the command, read and update two
 * accounts, and encode the result. The same bank on a mutable map shows the limit for a declared state.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@SuppressWarnings("NullAway.Init") // JMH calls the setup method
public class ApplyBenchmark {
    private static final int MAX_TRANSFERS = 1 << 20;

    @Param({"declared", "HashMap", "TreeMap"})
    public String map = "declared";

    @Param("100000")
    public int accounts;

    private final ApplyContext context = new ApplyContext(1, 1, 0, 0, 0, event -> {}, Levels.NEWEST, Checked.YES);
    private StateMachine machine;
    private Bytes[] transfers;
    private int next;

    /** Opens the accounts, and encodes transfers in advance. Too few would keep their accounts in the CPU's caches. */
    @Setup
    public void open() {
        machine = Bank.PROTOCOL.stateMachine(bank());
        machine.apply(context, Bank.PROTOCOL.command(new Command.Open(0, accounts)));
        SplittableRandom random = new SplittableRandom(1);
        transfers = new Bytes[Math.min(accounts, MAX_TRANSFERS)];
        Arrays.setAll(transfers, i -> Bank.PROTOCOL.command(Bank.transfer(random, accounts)));
    }

    private TypedStateMachine<Command, String, String> bank() {
        return switch (map) {
            case "declared" -> new Bank();
            case "HashMap" -> new MutableBank(new HashMap<>());
            case "TreeMap" -> new MutableBank(new TreeMap<>());
            default -> throw new IllegalArgumentException("map must be declared, HashMap or TreeMap, but is " + map);
        };
    }

    /** Applies a transfer between two random accounts. */
    @Benchmark
    public Bytes transfer() {
        next = (next + 1) % transfers.length;
        return machine.apply(context, transfers[next]);
    }

    /** Reads and updates the same accounts as {@link Bank}, but in place. */
    private record MutableBank(Map<String, Long> balances) implements TypedStateMachine<Command, String, String> {
        @Override
        public String apply(ApplyContext context, Command command) {
            if (command instanceof Command.Open open) {
                for (int number = open.first(); number < open.first() + open.count(); number++) {
                    add(Bank.account(number), Bank.OPENING_BALANCE);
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
            balances.put(account, balance(account) + amount);
        }

        private long balance(String account) {
            return balances.getOrDefault(account, 0L);
        }

        @Override
        public String query(String account) {
            return account + " has " + balance(account);
        }

        @Override
        public Capture capture() {
            throw new UnsupportedOperationException("this benchmark takes no snapshots");
        }

        @Override
        public void restore(InputStream source) {
            throw new UnsupportedOperationException("this benchmark takes no snapshots");
        }
    }
}
