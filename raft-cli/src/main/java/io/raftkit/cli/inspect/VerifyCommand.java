package io.raftkit.cli.inspect;

import io.raftkit.cli.terminal.Output;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.storage.mapdb.LogReport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Checks every record of a log, and the snapshots and states beside it. */
@Command(
        name = "verify",
        description = "Checks log, snapshots and state, and prints the range of entries, terms, vote and any damage.",
        footer = {"", "Exit codes: 1 if data is corrupt or a node could not start from it, 2 on wrong usage, else 0."})
final class VerifyCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options = new LogOptions();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Output out = Output.of(spec);
        if (options.isWholeHost()) {
            HostLog host = HostLog.read(options.log());
            return host.print(
                    out,
                    options.isJson(),
                    false,
                    options.verifyBeside(host.groups().values()));
        }
        LogReport report = ServerDirectory.requireInUse(options.forEachBatch(batch -> {}));
        return options.print(report, options.verifyBeside(List.of(report)), out);
    }
}
