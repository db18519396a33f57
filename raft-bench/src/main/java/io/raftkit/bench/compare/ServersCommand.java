package io.raftkit.bench.compare;

import io.raftkit.bench.compare.process.ExampleServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** The command {@code servers}: {@code compare} with the options for the example server beside etcd. */
@Command(
        name = "servers",
        description = {
            "Measures RaftKit's example server beside etcd.",
            "Both have three processes on this machine, which sync every write to disk. The clients write, and then"
                    + " read linearizably. This is short for the following; further options of compare override these:",
            "compare " + ServersCommand.OPTIONS + " --clients N --outstanding N"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ServersCommand implements Callable<Integer> {
    static final String OPTIONS = "--contenders " + ExampleServer.NAME + ",etcd --workloads write,linearizable --spread"
            + " --fill --random-keys --heap 512m --warmup 90s --window 5s"
            + " --jvm-for workload --side-by-side --windows 3 --rounds 1";

    @Spec
    private CommandSpec spec;

    @Option(names = "--connections", paramLabel = "N", description = "Clients, spread over the three servers.")
    private int connections = 64;

    @Unmatched
    private List<String> further = new ArrayList<>();

    @Override
    public Integer call() {
        if (has("--etcd")) {
            throw new UsageException("--etcd was removed: put the program etcd on the PATH");
        }
        if (has("--jar")) {
            throw new UsageException("--jar was removed: name the jar in the variable " + ExampleServer.JAR_VARIABLE);
        }
        String chosen = "compare " + OPTIONS + " --clients " + connections + " --outstanding " + connections;
        return spec.root()
                .commandLine()
                .execute(Stream.concat(Stream.of(chosen.split(" ", -1)), further.stream())
                        .toArray(String[]::new));
    }

    private boolean has(String option) {
        return further.stream().anyMatch(each -> each.equals(option) || each.startsWith(option + "="));
    }
}
