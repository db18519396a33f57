package io.raftkit.bench.scenario;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures the start of a node with its state on disk, in a new process. The first run fills a directory with a state
 * of key-value pairs and a log of commands, and ends as if it was killed. Each later run starts the node there and
 * prints the time until a local read.
 */
@Command(name = "start-on-disk", description = "Measures the start of a node with a large state on disk.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class StartOnDiskCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 100;
    private static final int OUTSTANDING = 1024;
    private static final int COMMANDS_BETWEEN_REPORTS = 2_000_000;
    private static final double NANOS = 1e9;

    @Parameters(index = "0", paramLabel = "DIR", description = "The first run creates it, later runs start there.")
    private Path directory;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PAIRS",
            converter = Positive.class,
            description = "Pairs of the state.")
    private int pairs = 1_000_000;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "COMMANDS",
            converter = Positive.class,
            description = "Commands, all of which the log keeps.")
    private int commands = 1_200_000;

    @Override
    public Integer call() throws Exception {
        if (Files.exists(directory)) {
            long begun = System.nanoTime();
            RaftNode node = start().nodes().get(0);
            Bytes value = node.query(PairsOnDisk.get(0), Consistency.LOCAL).join();
            System.out.printf(
                    Locale.ROOT,
                    "%.2f s until a local read (%d bytes), with entries %d to %d in the log%n",
                    (System.nanoTime() - begun) / NANOS,
                    value.length(),
                    node.status().firstIndex(),
                    node.status().lastIndex());
        } else {
            PairsOnDisk.create(directory.resolve("state"), pairs, VALUE_BYTES);
            RaftNode leader = start().leader();
            LoadGenerator.sendEach(Client.of(number -> propose(leader, number + 1)), commands, OUTSTANDING);
        }
        Runtime.getRuntime().halt(0);
        return 0;
    }

    private LocalCluster start() throws Exception {
        return LocalCluster.ofOne(
                directory,
                Adapters.named("mapdb", "memory", "memory", "counter").withState(PairsOnDisk::new),
                RaftConfig.builder().trailingBytes(Long.MAX_VALUE).build());
    }

    private CompletableFuture<Bytes> propose(RaftNode leader, long number) {
        if (number % COMMANDS_BETWEEN_REPORTS == 0) {
            System.out.printf("%d commands, %d MiB of heap%n", number, Heap.liveBytes() >> 20);
        }
        return leader.propose(PairsOnDisk.put(number % pairs, VALUE_BYTES));
    }
}
