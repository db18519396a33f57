package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Ends the wait of a server whose last write was corrupt. */
@Command(
        name = "accept-loss",
        description = {
            "Lets a server vote although its last write was corrupt. That write may have been acknowledged.",
            "Run it only if the voters that the server waits for cannot return, or if it is the only voter.",
            "It works whether the server runs or not, and on a host for all groups."
        },
        footer = {"", "Example:", "  raftkit storage accept-loss --data data/1"})
final class AcceptLossCommand implements Callable<Integer> {
    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data directory of a server, or the directory of a log.")
    private Path data = Path.of("");

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Path log = LogOptions.logIn(data);
        if (!Files.exists(log.resolve("identity"))) {
            throw new IOException("there is no log in " + data + ": name the data directory of a server with --data");
        }
        Path marker = log.resolve("dropped-write");
        if (Files.exists(marker)) {
            DurableFiles.delete(marker);
            Output.of(spec).println("accepted: the server in " + data + " no longer waits for its corrupt write");
        } else {
            Output.of(spec)
                    .println("nothing was changed: the log in " + data
                            + " has no open loss. A server finds a corrupt write only when it starts");
        }
        return 0;
    }
}
