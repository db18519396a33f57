package io.raftkit.examples.maelstrom;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a node for Maelstrom's {@code lin-kv} workload. */
@Command(
        name = "maelstrom",
        description = {
            "Runs one node for Maelstrom's lin-kv workload.",
            "It exchanges JSON messages on standard input and output: Raft messages, and the requests init, read,",
            "write and cas. Maelstrom starts one process for each node. Logs go to standard error. The process ends",
            "when standard input ends."
        },
        sortOptions = false,
        footerHeading = "%nExample, with a script node.sh that runs this command:%n",
        footer = {
            "  maelstrom test -w lin-kv --bin node.sh --node-count 3 --concurrency 2n --time-limit 60 --rate 100 \\",
            "      --nemesis partition",
            "See docs/guides/TESTING.md."
        })
public final class MaelstromCommand implements Callable<Integer> {
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(3);

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Parent of the nodes' data directories. Default: data is kept in memory.")
    private @Nullable Path data;

    @Override
    public Integer call() {
        MaelstromNode node = MaelstromNode.start(System.in, standardOutput(), data, REQUEST_LIMIT);
        try {
            node.awaitEnd();
        } finally {
            node.close();
        }
        return 0;
    }

    /** Closing this stream leaves {@code System.out} open. A closed one would count as lost output. */
    private static OutputStream standardOutput() {
        return new BufferedOutputStream(System.out) {
            @Override
            public void close() throws IOException {
                flush();
            }
        };
    }
}
