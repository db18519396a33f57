package io.raftkit.bench;

import io.raftkit.bench.compare.CompareCommand;
import io.raftkit.bench.compare.FailoverCommand;
import io.raftkit.bench.compare.HelpRequest;
import io.raftkit.bench.compare.LatencyCommand;
import io.raftkit.bench.compare.ReportCommand;
import io.raftkit.bench.compare.ServersCommand;
import io.raftkit.bench.compare.SummaryCommand;
import io.raftkit.bench.compare.UsageException;
import java.util.List;

/**
 * Main class of the jar. Its commands are {@code compare}, {@code latency}, {@code failover}, {@code servers},
 * {@code report} and {@code summary}; JMH gets all other arguments, and lists its benchmarks with {@code -l}.
 * {@code docs/BENCHMARKS.md} explains all of them.
 */
public final class Main {
    private static final String HELP = """
        Usage: java -jar raft-bench.jar COMMAND [OPTIONS]

          compare    throughput, latency and cost of whole clusters
          latency    latency at fixed request rates
          failover   time until another leader commits
          servers    the example server beside etcd
          report     a page of results
          summary    one table of several comparisons with other libraries

        COMMAND --help lists the options. All other arguments go to JMH: -l lists its benchmarks, -h its options,
        and .* runs them all, which takes hours. docs/BENCHMARKS.md explains what is measured.\
        """;

    private Main() {}

    /** Runs a command with its options, or JMH with its own. */
    public static void main(String[] arguments) throws Exception {
        try {
            run(arguments);
        } catch (HelpRequest e) {
            System.out.println(e.getMessage());
        } catch (UsageException e) {
            System.err.println("error: " + e.getMessage() + "; see '--help'");
            System.exit(2);
        }
    }

    private static void run(String[] arguments) throws Exception {
        List<String> all = List.of(arguments);
        String command = all.isEmpty() ? "--help" : all.get(0);
        switch (command) {
            case "compare" -> CompareCommand.run(all.subList(1, all.size()));
            case "latency" -> LatencyCommand.run(all.subList(1, all.size()));
            case "failover" -> FailoverCommand.run(all.subList(1, all.size()));
            case "servers" -> ServersCommand.run(all.subList(1, all.size()));
            case "report" -> ReportCommand.run(all.subList(1, all.size()));
            case "summary" -> SummaryCommand.run(all.subList(1, all.size()));
            case "--help" -> System.out.println(HELP);
            default -> org.openjdk.jmh.Main.main(arguments);
        }
    }
}
