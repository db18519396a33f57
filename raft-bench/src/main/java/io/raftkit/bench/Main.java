package io.raftkit.bench;

import io.raftkit.bench.compare.CompareCommand;
import io.raftkit.bench.compare.FailoverCommand;
import io.raftkit.bench.compare.GapsCommand;
import io.raftkit.bench.compare.GroupsCommand;
import io.raftkit.bench.compare.JmhRun;
import io.raftkit.bench.compare.LatencyCommand;
import io.raftkit.bench.compare.Parser;
import io.raftkit.bench.compare.PerformanceCommand;
import io.raftkit.bench.compare.ReportCommand;
import io.raftkit.bench.compare.RestartCommand;
import io.raftkit.bench.compare.ServersCommand;
import io.raftkit.bench.compare.SummaryCommand;
import io.raftkit.bench.scenario.AppendCommand;
import io.raftkit.bench.scenario.CatchUpCommand;
import io.raftkit.bench.scenario.ChecksumsCommand;
import io.raftkit.bench.scenario.CompressionCommand;
import io.raftkit.bench.scenario.DeclaredStateCommand;
import io.raftkit.bench.scenario.JoinCommand;
import io.raftkit.bench.scenario.OverloadCommand;
import io.raftkit.bench.scenario.SessionsCommand;
import io.raftkit.bench.scenario.SnapshotUnderLoadCommand;
import io.raftkit.bench.scenario.StartOnDiskCommand;
import io.raftkit.bench.scenario.StateCommand;
import io.raftkit.bench.scenario.TransportCommand;
import io.raftkit.bench.scenario.VisibilityCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Main class of the jar. JMH gets a command line unless it is empty, or begins with a subcommand or {@code --help}. */
@Command(
        name = "java -jar raft-bench.jar",
        subcommands = {
            CompareCommand.class,
            LatencyCommand.class,
            FailoverCommand.class,
            GapsCommand.class,
            RestartCommand.class,
            GroupsCommand.class,
            ServersCommand.class,
            AppendCommand.class,
            CatchUpCommand.class,
            ChecksumsCommand.class,
            CompressionCommand.class,
            DeclaredStateCommand.class,
            JoinCommand.class,
            VisibilityCommand.class,
            OverloadCommand.class,
            SessionsCommand.class,
            SnapshotUnderLoadCommand.class,
            StartOnDiskCommand.class,
            StateCommand.class,
            TransportCommand.class,
            PerformanceCommand.class,
            ReportCommand.class,
            SummaryCommand.class
        },
        footer = {
            "",
            "COMMAND --help lists the options. All other arguments go to JMH: -l lists its benchmarks, -h its",
            "options. docs/guides/BENCHMARKS.md explains what is measured."
        })
public final class Main {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Shows this help.")
    boolean help;

    private Main() {}

    /** Runs a command with its options, or JMH with its own. */
    public static void main(String[] arguments) throws Exception {
        CommandLine line = commandLine();
        if (arguments.length == 0 || arguments[0].equals("--help")) {
            line.usage(System.out);
        } else if (line.getSubcommands().containsKey(arguments[0])) {
            System.exit(line.execute(arguments));
        } else {
            System.exit(JmhRun.run(arguments));
        }
    }

    static CommandLine commandLine() {
        CommandLine line = Parser.of(new Main());
        line.getSubcommands()
                .values()
                .forEach(command -> command.getCommandSpec()
                        .usageMessage()
                        .showDefaultValues(true)
                        .sortOptions(false)
                        .abbreviateSynopsis(true));
        return line;
    }
}
