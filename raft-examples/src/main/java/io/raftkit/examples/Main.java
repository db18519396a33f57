package io.raftkit.examples;

import io.raftkit.cli.cluster.BenchCommand;
import io.raftkit.examples.demo.DemoCommand;
import io.raftkit.examples.election.ElectionCommand;
import io.raftkit.examples.kv.DiskKeyValueStore;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.RocksKeyValueStore;
import io.raftkit.examples.maelstrom.MaelstromCommand;
import io.raftkit.examples.server.ServerCommand;
import io.raftkit.examples.shards.ShardsCommand;
import io.raftkit.examples.simulate.SimulateCommand;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of the examples, which includes all commands of {@code raftkit}. */
@Command(
        name = "raft-examples",
        description = "A replicated key-value store on RaftKit, with tools to watch, test and inspect it.",
        mixinStandardHelpOptions = true,
        versionProvider = io.raftkit.cli.Main.Version.class,
        subcommands = {
            BenchCommand.class,
            DemoCommand.class,
            ElectionCommand.class,
            ServerCommand.class,
            ShardsCommand.class,
            SimulateCommand.class,
            MaelstromCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  java -jar raft-examples.jar demo                    run three nodes for a few seconds",
            "  java -jar raft-examples.jar election                three instances of a service elect a leader",
            "  java -jar raft-examples.jar shards                  shard the store by hash over five hosts",
            "  java -jar raft-examples.jar server --help           run a cluster, one process for each node",
            "  java -jar raft-examples.jar status                  show the members of a running cluster",
            "  java -jar raft-examples.jar member --help           add, remove and replace members",
            "  java -jar raft-examples.jar simulate --html out.html   simulate a cluster with faults in virtual time",
            "  java -jar raft-examples.jar maelstrom --help        serve Maelstrom's lin-kv workload",
            "  java -jar raft-examples.jar backup FILE             save every acknowledged write",
            "  java -jar raft-examples.jar storage verify --data DIR    check the log of a node",
            "  java -jar raft-examples.jar recover --data DIR    recover from the permanent loss of a majority",
            "",
            "Exit codes: 0 on success, 1 on failure, 2 on wrong usage, 74 if only the output was lost."
        })
public final class Main {
    private Main() {}

    /** Runs a command and exits with its code. */
    public static void main(String[] arguments) {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // scripts read the numbers
        System.exit(commandLine().execute(arguments));
    }

    /** The commands with their options and error handlers. */
    public static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new Main());
        commandLine.setCommandName(System.getProperty("raftkit.command", commandLine.getCommandName()));
        return io.raftkit.cli.Main.addTo(commandLine, Main::keyValueStoreOf);
    }

    /**
     * Returns a key-value state machine if the directory's owner file names one of this program's key-value stores;
     * otherwise empty.
     */
    private static Optional<StateMachine> keyValueStoreOf(Path data) {
        boolean isOwn =
                ServerDirectory.isOfOneOf(data, KeyValueStore.class, DiskKeyValueStore.class, RocksKeyValueStore.class);
        return isOwn ? Optional.of(new KeyValueStore()) : Optional.empty();
    }
}
