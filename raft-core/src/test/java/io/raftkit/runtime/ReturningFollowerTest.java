package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The follower n3 misses commands of 5 ms each, and returns while a load goes on. In virtual time. */
class ReturningFollowerTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final long MILLI = 1_000_000;
    private static final long COMMAND_NANOS = 5 * MILLI;
    private static final long FREE_BYTES = 10L << 30;

    /** Larger than the log of any absence. */
    private static final byte[] PADDING = new byte[2 << 20];

    private final VirtualCluster cluster = new VirtualCluster();
    private final VirtualHosts hosts = new VirtualHosts();
    private final Map<String, RaftNode> nodes = new HashMap<>();
    private final Map<String, SlowCounter> counters = new HashMap<>();
    private final Map<String, LogStore> logs = new HashMap<>();
    private VirtualLoop loop = cluster.loop;
    private MemoryNetwork network = cluster.network;
    private Predicate<Message> isLost = message -> false;
    private boolean isOnHosts;
    private long restoreNanos;
    private int loadPercent;

    /** The time that the running task has spent. */
    private long workNanos;

    private final class SlowCounter implements StateMachine {
        private long count;
        private int restores;
        private long restoredAt;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            workNanos += COMMAND_NANOS;
            count++;
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Capture capture() {
            long captured = count;
            return target -> {
                new DataOutputStream(target).writeLong(captured);
                target.write(PADDING);
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            workNanos += restoreNanos;
            restores++;
            restoredAt = loop.nanoTime() + restoreNanos;
            count = new DataInputStream(source).readLong();
            source.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Runs no task until the time that its last one has spent is over. */
    private final class BusyLoop extends ForwardingLoop {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean isBusy;

        BusyLoop() {
            super(loop);
        }

        @Override
        public EventLoop open(String name) {
            return new BusyLoop();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (!isBusy) {
                isBusy = true;
                loop.execute(this::runNext);
            }
        }

        private void runNext() {
            isBusy = !tasks.isEmpty();
            if (isBusy) {
                tasks.remove().run();
                loop.schedule(workNanos, this::runNext);
                workNanos = 0;
            }
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            loop.schedule(workNanos + delayNanos, () -> execute(task));
        }

        @Override
        public long nanoTime() {
            return loop.nanoTime() + workNanos;
        }

        @Override
        public void await(CompletionStage<?> stage, Duration most) {
            loop.await(stage, most);
        }
    }

    private static final class Log extends OverridableLog {
        @Override
        public RecoveredLog recover(Context context) {
            context.listener().usable(FREE_BYTES);
            return super.recover(context);
        }
    }

    /** A node has measured a restore if it has restarted. The last column includes the time of the restore. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                          | hosts | restarts | missed s | load % | restore s | fetches | within s
            long replay under load          | false |    false |       60 |     80 |         1 |       1 |       25
            the same on hosts               |  true |    false |       60 |     80 |         1 |       1 |       25
            short replay, long under load   | false |     true |       25 |     80 |         1 |       1 |       25
            short replay                    | false |     true |       25 |      0 |         1 |       0 |       27
            long replay, fast restore       | false |     true |       60 |      0 |         1 |       1 |       15
            long replay, restore unknown    | false |    false |       60 |      0 |       100 |       0 |       62
            the log is kept on hosts too    |  true |    false |       60 |      0 |       100 |       0 |       62
            slow restore, known, under load | false |     true |       15 |     50 |        40 |       0 |      115
            slow restore, unknown           | false |    false |       40 |     80 |        60 |       1 |      320
            """)
    void aFollowerFetchesOneSnapshotIfItsReplayWouldTakeLong(
            String name,
            boolean onHosts,
            boolean restarts,
            int missedSeconds,
            int load,
            int restoreSeconds,
            int fetches,
            int withinSeconds) {
        begin(onHosts);
        restoreNanos = Duration.ofSeconds(restoreSeconds).toNanos();
        missCommands(missedSeconds, restarts);
        loadPercent = load;

        within(withinSeconds, this::hasCaughtUp);

        assertThat(counter("n3").restores - (restarts ? 1 : 0)).isEqualTo(fetches);
        loadPercent = 0;
        loop.pass(Duration.ofSeconds(2));
        assertThat(counter("n3").count).isEqualTo(counter("n1").count);
    }

    @Test
    void theReplayGoesOnWhileTheSnapshotDoesNotArrive() {
        int[] pieces = {0};
        isLost = message -> message instanceof Message.SnapshotPiece && ++pieces[0] > 0;
        begin(false);
        missCommands(60, true);

        within(62, this::hasCaughtUp);

        assertThat(pieces[0]).isPositive();
        assertThat(counter("n3").restores).isOne();
        assertThat(result(node("n3").snapshot()).index())
                .isEqualTo(node("n1").status().commitIndex());
    }

    @Test
    void aBacklogOfAllMembersCostsNoSnapshot() {
        begin(false);
        IDS.forEach(this::restart);
        lead();
        for (int i = 0; i < 12_000; i++) {
            var _ = node("n1").propose(Bytes.EMPTY);
        }
        loop.pass(Duration.ofSeconds(70));

        assertThat(counter("n3").count).isEqualTo(counter("n1").count).isGreaterThan(10_000);
        assertThat(counter("n3").restores).isOne();
    }

    private void begin(boolean onHosts) {
        isOnHosts = onHosts;
        if (onHosts) {
            loop = hosts.loop;
            network = hosts.network;
        }
        IDS.forEach(this::start);
        lead();
        result(node("n1").propose(Bytes.EMPTY));
        loop.pass(Duration.ofSeconds(1));
        IDS.forEach(id -> result(node(id).snapshot()));
        proposeSteadily();
    }

    private void lead() {
        within(60, () -> nodes.values().stream().anyMatch(node -> node.status().isLeader()));
        loop.pass(Duration.ofSeconds(2));
        nodes.values().stream()
                .filter(node -> node.status().isLeader() && !node.equals(node("n1")))
                .findAny()
                .ifPresent(leader -> result(leader.administration().transferLeadership(NodeId.of("n1"))));
        within(60, () -> node("n1").status().isLeader());
    }

    private void start(String id) {
        SlowCounter counter = new SlowCounter();
        counters.put(id, counter);
        if (isOnHosts) {
            hosts.start(hosts.builder(id)
                    .log(withFreeSpace(hosts.log(id)))
                    .loops(new BusyLoop())
                    .groups(group -> group.stateMachine(counter).snapshots(new MemorySnapshotStore())));
            nodes.put(
                    id,
                    hosts.host(id)
                            .group("g")
                            .members(VirtualHosts.endpoints("n1", "n2", "n3"))
                            .start());
            return;
        }
        nodes.put(
                id,
                cluster.start(
                        id,
                        builder -> builder.members(IDS.stream()
                                        .map(VirtualCluster::endpoint)
                                        .toList())
                                .stateMachine(counter)
                                .transport(cluster.losing(id, isLost))
                                .log(logs.computeIfAbsent(id, any -> new Log()))
                                .loops(new BusyLoop())));
    }

    private static SharedLog withFreeSpace(SharedLog log) {
        return (SharedLog) Proxy.newProxyInstance(
                SharedLog.class.getClassLoader(), new Class<?>[] {SharedLog.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(log, arguments);
                    return result instanceof LogStore replica ? withFreeSpace(replica) : result;
                });
    }

    private static LogStore withFreeSpace(LogStore log) {
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("recover")) {
                        ((LogStore.Context) arguments[0]).listener().usable(FREE_BYTES);
                    }
                    return method.invoke(log, arguments);
                });
    }

    private void restart(String id) {
        cluster.stop(id);
        start(id);
    }

    private void proposeSteadily() {
        for (int i = 0; i < loadPercent / 5; i++) {
            var _ = node("n1").propose(Bytes.EMPTY);
        }
        loop.schedule(20 * COMMAND_NANOS, this::proposeSteadily);
    }

    /** Keeps n3 away for so many seconds of commands, at whose end the leader takes a snapshot. */
    private void missCommands(int seconds, boolean restarts) {
        network.disconnect(NodeId.of("n3"));
        loadPercent = 100;
        loop.pass(Duration.ofSeconds(seconds));
        loadPercent = 0;
        result(node("n1").snapshot());
        network.connect(NodeId.of("n3"));
        if (restarts) {
            restart("n3");
        }
    }

    private boolean hasCaughtUp() {
        return loop.nanoTime() >= counter("n3").restoredAt
                && counter("n1").count - counter("n3").count < 50
                && node("n3").health().isReady();
    }

    private void within(int seconds, BooleanSupplier condition) {
        long end = loop.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        while (loop.nanoTime() < end && !condition.getAsBoolean()) {
            loop.runFor(50 * MILLI);
        }
        assertThat(condition.getAsBoolean()).as("within %d s", seconds).isTrue();
    }

    private <T> T result(CompletableFuture<T> future) {
        within(60, future::isDone);
        return future.join();
    }

    private RaftNode node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private SlowCounter counter(String id) {
        return Objects.requireNonNull(counters.get(id));
    }
}
