package io.raftkit.examples.server;

import io.raftkit.fixtures.Eventually;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Several threads that write until the stream is closed, and record the acknowledged writes. */
final class WriteStream implements AutoCloseable {
    private static final int WRITERS = 4;

    private final ServerCluster cluster;
    private final List<Integer> servers;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    private final CompletableFuture<?> writers;
    private volatile boolean closed;

    /** Starts to write to the servers in turn, each time with a new key. */
    WriteStream(ServerCluster cluster, List<Integer> servers) {
        this.cluster = cluster;
        this.servers = servers;
        this.writers = CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(this::write, threads))
                .limit(WRITERS)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Waits for {@code count} further acknowledgements. */
    void awaitMore(int count) {
        int goal = acknowledged.size() + count;
        Eventually.holds(goal + " acknowledged writes", () -> acknowledged.size() >= goal);
    }

    /** The keys of all acknowledged writes; each value equals its key. */
    List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    /** Stops the threads, and waits for the answers to their last writes. */
    @Override
    public void close() {
        closed = true;
        threads.shutdown();
        writers.orTimeout(180, TimeUnit.SECONDS).join();
    }

    private void write() {
        while (!closed) {
            int number = cluster.nextNumber();
            String key = "key-" + number;
            if (cluster.tryPut(servers.get(number % servers.size()), key, key)) {
                acknowledged.add(key);
            }
        }
    }
}
