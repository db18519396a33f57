package io.raftkit.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Creates the first data directory of a new cluster from a backup. */
@Command(
        name = "restore",
        description = {
            "Creates the data directory of a server from a backup, for a new cluster.",
            "With --members, run it on each server. With --addr, run it on one only: that server is the only member,",
            "and others join it with empty directories.",
            "Stop the old cluster first, and do not start its servers again.",
            "To restore a group into running hosts, use 'raftkit group restore'."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit restore backup.raft --id n1 --addr host1:7000 --data data",
            "  raftkit restore backup.raft --id n1 --members n1=host1:7000,n2=host2:7000,n3=host3:7000 --data data",
            "",
            "Exit codes: 0 if the data is complete, 1 if not, 2 on wrong usage."
        })
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The backup, or any other snapshot file.")
    private Path file = Path.of("");

    @Mixin
    private FirstServer server = new FirstServer();

    @Override
    public Integer call() throws IOException {
        return server.restore(file);
    }
}
