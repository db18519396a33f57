package io.raftkit.bench.peers;

import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Counter;
import io.raftkit.coordination.FencedLock;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.test.TestingCluster;

/**
 * Uncontended locks and counters: {@code raft-coordination} beside ZooKeeper with Curator, in turns. Each has three
 * servers in this process, which sync every write to disk, and one client. Each thread has a lock and a counter of its
 * own, and waits for every answer.
 */
public final class CoordinationComparison {
    private static final int SERVERS = 3;
    private static final int ROUNDS = 3;
    private static final int WARM_UP_SECONDS = 2;
    private static final int SECONDS = 4;

    private CoordinationComparison() {}

    /** The operation that a thread repeats. */
    private interface Step {
        void run() throws Exception;
    }

    /** A system under test. */
    private interface Contender extends AutoCloseable {
        Step lock(int thread);

        Step counter(int thread);

        @Override
        void close() throws IOException;
    }

    /**
     * Measures and prints a line for each round, after a first one that only warms up the JVM. The arguments are
     * numbers of threads, by default 1 and 64.
     */
    public static void main(String[] arguments) throws Exception {
        String[] threads = arguments.length == 0 ? new String[] {"1", "64"} : arguments;
        System.out.println("system      threads  locks and unlocks/s  increments/s");
        for (int round = 0; round <= ROUNDS; round++) {
            try (Contender raftKit = new RaftKit()) {
                measure(round == 0 ? "(warm-up)" : "RaftKit", raftKit, threads);
            }
            try (Contender zooKeeper = new ZooKeeper()) {
                measure(round == 0 ? "(warm-up)" : "ZooKeeper", zooKeeper, threads);
            }
        }
        System.exit(0); // ZooKeeper leaves threads behind
    }

    private static void measure(String name, Contender contender, String[] threads) throws Exception {
        for (String each : threads) {
            int count = Integer.parseInt(each);
            List<Step> locks = new ArrayList<>();
            List<Step> counters = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                locks.add(contender.lock(i));
                counters.add(contender.counter(i));
            }
            perSecond(locks, WARM_UP_SECONDS);
            double ofLocks = perSecond(locks, SECONDS);
            perSecond(counters, WARM_UP_SECONDS);
            double ofCounters = perSecond(counters, SECONDS);
            System.out.printf(Locale.ROOT, "%-11s %7d %20.0f %13.0f%n", name, count, ofLocks, ofCounters);
        }
    }

    private static double perSecond(List<Step> steps, int seconds) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(steps.size());
        try {
            long start = System.nanoTime();
            long end = start + TimeUnit.SECONDS.toNanos(seconds);
            List<Future<Long>> counts = new ArrayList<>();
            for (Step step : steps) {
                counts.add(threads.submit(() -> {
                    long done = 0;
                    while (System.nanoTime() < end) {
                        step.run();
                        done++;
                    }
                    return done;
                }));
            }
            long sum = 0;
            for (Future<Long> count : counts) {
                sum += count.get();
            }
            return sum / ((System.nanoTime() - start) / 1e9);
        } finally {
            threads.shutdownNow();
        }
    }

    private static final class RaftKit implements Contender {
        private final List<Coordination> servers = new ArrayList<>();

        RaftKit() throws IOException {
            Path directory = Files.createTempDirectory("raftkit-coordination-");
            String[] members = new String[SERVERS];
            for (int i = 0; i < SERVERS; i++) {
                try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                    members[i] = "n" + i + "=127.0.0.1:" + free.getLocalPort();
                }
            }
            for (int i = 0; i < SERVERS; i++) {
                servers.add(Coordination.start(directory.resolve("n" + i), NettyTransport.create(), "n" + i, members));
            }
            servers.get(0).counter("ready").incrementAndGet();
        }

        @Override
        public Step lock(int thread) {
            FencedLock lock = servers.get(0).lock("lock" + thread);
            return () -> lock.acquire().release().get();
        }

        @Override
        public Step counter(int thread) {
            Counter counter = servers.get(0).counter("counter" + thread);
            return counter::incrementAndGet;
        }

        @Override
        public void close() {
            servers.forEach(Coordination::close);
        }
    }

    private static final class ZooKeeper implements Contender {
        private final TestingCluster servers = new TestingCluster(SERVERS);
        private final CuratorFramework client;

        ZooKeeper() throws Exception {
            servers.start();
            client = CuratorFrameworkFactory.newClient(servers.getConnectString(), new RetryForever(100));
            client.start();
            client.blockUntilConnected();
        }

        @Override
        public Step lock(int thread) {
            InterProcessMutex lock = new InterProcessMutex(client, "/lock" + thread);
            return () -> {
                lock.acquire();
                lock.release();
            };
        }

        @Override
        public Step counter(int thread) {
            DistributedAtomicLong counter = new DistributedAtomicLong(client, "/counter" + thread, new RetryForever(1));
            return counter::increment;
        }

        @Override
        public void close() throws IOException {
            client.close();
            servers.close();
        }
    }
}
