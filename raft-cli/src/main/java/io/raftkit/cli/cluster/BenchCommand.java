package io.raftkit.cli.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** Measures the throughput and latency of key-value writes through a server's HTTP port. */
@Command(
        name = "bench",
        description = {
            "Writes to a running cluster for some seconds, and prints throughput and latency.",
            "It sets keys that begin with \"bench/\", and does not delete them."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit bench --connections 64 --seconds 10",
            "",
            "Exit codes: 0 on success, 1 if a write failed, 2 on wrong usage."
        })
public final class BenchCommand implements Callable<Integer> {
    private static final int KEYS = 1000;
    private static final double NANOS_PER_MILLI = 1e6;

    @Mixin
    private Cluster cluster = new Cluster();

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "16",
            description = "Clients that write at the same time. Default: ${DEFAULT-VALUE}.")
    private int connections;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            description = "How long they write. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(
            names = "--bytes",
            paramLabel = "N",
            defaultValue = "256",
            description = "The size of a value. Default: ${DEFAULT-VALUE}.")
    private int bytes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (connections < 1 || seconds < 1) {
            throw new IOException("--connections and --seconds must be at least 1");
        }
        HttpAccess server = cluster.http().keepingConnections();
        ExecutorService clients = Executors.newFixedThreadPool(connections);
        try {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            List<Future<List<Long>>> running = new ArrayList<>();
            for (int client = 0; client < connections; client++) {
                int first = client;
                running.add(clients.submit(() -> write(server, first, end)));
            }
            List<Long> all = new ArrayList<>();
            for (Future<List<Long>> each : running) {
                all.addAll(each.get());
            }
            Collections.sort(all);
            print(all);
            return 0;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException refused ? refused : new IOException(e.getCause());
        } finally {
            clients.shutdownNow();
        }
    }

    /** Writes until {@code end}, and returns the latency of each write. */
    private List<Long> write(HttpAccess server, int client, long end) throws IOException {
        String value = "x".repeat(bytes);
        List<Long> times = new ArrayList<>();
        for (int i = client; System.nanoTime() < end; i++) {
            long begun = System.nanoTime();
            server.send("PUT", "/kv/bench%2F" + i % KEYS, value);
            times.add(System.nanoTime() - begun);
        }
        return times;
    }

    private void print(List<Long> sorted) {
        ObjectNode result = Cluster.JSON.createObjectNode();
        result.put("writesPerSecond", sorted.size() / seconds);
        result.put("p50Millis", millis(sorted, 0.5));
        result.put("p99Millis", millis(sorted, 0.99));
        Table table = new Table("WRITES/S", "P50 MS", "P99 MS");
        table.add(
                result.get("writesPerSecond").asString(),
                result.get("p50Millis").asString(),
                result.get("p99Millis").asString());
        cluster.print(result, table);
    }

    private static double millis(List<Long> sorted, double part) {
        return sorted.isEmpty()
                ? 0
                : Math.round(sorted.get((int) (part * (sorted.size() - 1))) / NANOS_PER_MILLI * 100) / 100.0;
    }
}
