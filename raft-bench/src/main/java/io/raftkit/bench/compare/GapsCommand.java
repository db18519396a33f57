package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.process.EtcdLibrary;
import io.raftkit.bench.compare.process.Network;
import io.raftkit.bench.compare.process.ServedCluster;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import io.raftkit.bench.compare.report.TextTable;
import io.raftkit.client.RaftClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code gaps}: the longest time between two successful writes of a remote client, when the leader changes.
 * The client sends 100 writes a second. A stopped server is started again at once, so the next leader is often one
 * whose code is not compiled yet, as in a rolling restart.
 */
@Command(name = "gaps", description = "Measures the longest gap between a client's writes when the leader changes.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class GapsCommand implements Callable<Integer> {
    private static final int SERVERS = 3;
    private static final int KEYS = 1000;
    private static final long INTERVAL_NANOS = 10_000_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final byte[] COMMAND = KeyValueMap.command(1, new byte[16]);

    /** The writes that must succeed after a change has begun, before its gap is known. */
    private static final int WRITES_AFTER = 50;

    private enum Change {
        SIGKILL,
        SIGTERM,
        TRANSFER
    }

    @Option(names = "--contenders", paramLabel = "NAMES", defaultValue = "raftkit-bank", description = "Also etcd.")
    private Names contenders;

    @Option(names = "--repeats", paramLabel = "N", description = "Changes of each kind.")
    private int repeats = 7;

    @Option(names = "--settle", paramLabel = "TIME", defaultValue = "2s", description = "Load before each change.")
    private Duration settle;

    @Mixin
    private JvmOptions jvms;

    @Override
    public Integer call() throws Exception {
        System.out.println("\n" + measure());
        return 0;
    }

    TextTable measure() throws Exception {
        if (repeats < 1 || !List.of("raftkit-bank", "etcd").containsAll(contenders.all())) {
            throw new UsageException("--repeats must be more than 0, and --contenders raftkit-bank or etcd");
        }
        TextTable table = new TextTable().row("longest gap in ms after", "SIGKILL", "SIGTERM", "a transfer");
        Setup setup = Setup.PLAIN.withClients(1);
        Scenario scenario = new Scenario("", "write", SERVERS, 1, 0, 0, COMMAND.length, KEYS, 0, 0, setup);
        for (String name : contenders.all()) {
            RemoteLibrary library = (RemoteLibrary) RaftLibrary.named(name);
            try (ScratchDirectory scratch = ScratchDirectory.in(jvms.dir.toString());
                    Network network = new Network(scenario, scratch.path());
                    ServedCluster cluster = new ServedCluster(
                            library, network.members(), setup, jvms.launcher().options());
                    Writer writer =
                            library instanceof EtcdLibrary ? new EtcdWriter(cluster) : new BankWriter(cluster)) {
                ReportTables.conditions(Machine.inspect(scratch.path()))
                        .forEach((key, value) -> System.out.println("- " + key + ": " + value));
                table.row(Stream.concat(Stream.of("`" + name + "`"), gaps(cluster, writer))
                        .toList());
            }
        }
        return table;
    }

    private Stream<String> gaps(ServedCluster cluster, Writer writer) throws Exception {
        double[][] millis = new double[Change.values().length][repeats];
        for (int round = 0; round < repeats; round++) {
            int column = 0;
            for (Change change : Change.values()) {
                double gap = gap(cluster, writer, change) / 1e6;
                System.out.println(ReportTables.format("%s: %.0f ms", change, gap));
                millis[column++][round] = gap;
            }
        }
        return Stream.of(millis).map(each -> ReportTables.format("%.0f", Spread.of(each)));
    }

    private long gap(ServedCluster cluster, Writer writer, Change change) throws Exception {
        int leader = cluster.awaitLeader();
        ProcessHandle process = cluster.process(leader);
        writer.prepare(leader);
        Successes successes = new Successes();
        long settled = System.nanoTime() + settle.toNanos();
        writeUntil(writer, successes, () -> System.nanoTime() - settled > 0 && successes.count.get() > 0);
        successes.reset();
        FutureTask<Boolean> changing = new FutureTask<>(() -> switch (change) {
            case SIGKILL -> process.destroyForcibly();
            case SIGTERM -> process.destroy();
            case TRANSFER -> writer.transfer(leader);
        });
        new Thread(changing, "change").start();
        writeUntil(writer, successes, () -> changing.isDone() && successes.count.get() >= WRITES_AFTER);
        if (!changing.get()) {
            throw new IllegalStateException(change + " has failed, so there is no valid result");
        }
        long gap = successes.longestGap();
        if (change != Change.TRANSFER) {
            process.onExit().get(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
            cluster.restart(leader);
        }
        return gap;
    }

    private static void writeUntil(Writer writer, Successes successes, Callable<Boolean> isDone) throws Exception {
        long begun = System.nanoTime();
        for (long due = begun; !isDone.call(); due += INTERVAL_NANOS) {
            if (due - begun > TIMEOUT_NANOS) {
                throw new IllegalStateException("the cluster commits no writes, so there is no valid result");
            }
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            writer.write(successes::add);
        }
    }

    private static final class Successes {
        final AtomicLong count = new AtomicLong();
        private long last = System.nanoTime();
        private long longestGap;

        synchronized void add() {
            long now = System.nanoTime();
            longestGap = Math.max(longestGap, now - last);
            last = now;
            count.incrementAndGet();
        }

        synchronized void reset() {
            count.set(0);
            longestGap = 0;
        }

        synchronized long longestGap() {
            return longestGap;
        }
    }

    private interface Writer extends AutoCloseable {
        void prepare(int leader) throws Exception;

        void write(Runnable onSuccess) throws Exception;

        /** Returns whether another server has taken over. */
        boolean transfer(int leader) throws Exception;

        @Override
        void close();
    }

    /** One client with a session, which knows all servers and follows the leader. */
    private static final class BankWriter implements Writer {
        private final RaftClient client;
        private final Requester bank;

        BankWriter(ServedCluster cluster) throws InterruptedException {
            var _ = cluster.awaitLeader();
            client = RaftClient.connect(IntStream.range(0, SERVERS)
                    .mapToObj(server -> RaftKitLibrary.id(server) + "=" + cluster.clientAddress(server))
                    .toArray(String[]::new));
            bank = new BankApplication().requester(client, client::close);
        }

        @Override
        public void prepare(int leader) {
            bank.prepare(KEYS);
        }

        @Override
        public void write(Runnable onSuccess) {
            bank.submit(COMMAND, failure -> {
                if (failure == null) {
                    onSuccess.run();
                }
            });
        }

        @Override
        public boolean transfer(int leader) {
            client.administration().transferLeadership().join();
            return true;
        }

        @Override
        public void close() {
            bank.close();
        }
    }

    /** Writes through a follower, so it needs no failover of its own. Connects again after a refused write. */
    private static final class EtcdWriter implements Writer {
        private final ServedCluster cluster;
        private final List<Requester> connections = new ArrayList<>();
        private AtomicBoolean hasFailed = new AtomicBoolean();
        private int follower;

        EtcdWriter(ServedCluster cluster) {
            this.cluster = cluster;
        }

        @Override
        public void prepare(int leader) {
            close();
            follower = (leader + 1) % SERVERS;
        }

        @Override
        public void write(Runnable onSuccess) throws Exception {
            if (connections.isEmpty() || hasFailed.get()) {
                hasFailed = new AtomicBoolean();
                connections.add(cluster.connectTo(follower));
            }
            AtomicBoolean ofConnection = hasFailed;
            connections.getLast().submit(COMMAND, failure -> {
                if (failure == null) {
                    onSuccess.run();
                } else {
                    ofConnection.set(true);
                }
            });
        }

        @Override
        public boolean transfer(int leader) throws Exception {
            return EtcdLibrary.transfer(cluster.clientAddress(leader), cluster.clientAddress((leader + 2) % SERVERS));
        }

        @Override
        public void close() {
            connections.forEach(Requester::close);
            connections.clear();
        }
    }
}
