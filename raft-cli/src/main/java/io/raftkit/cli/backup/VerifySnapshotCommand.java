package io.raftkit.cli.backup;

import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.SnapshotArchive;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Checks the checksums of a snapshot file. */
@Command(
        name = "verify",
        description = "Checks every byte of a snapshot file, and prints its contents or the damage.",
        footer = {"", "Exit codes: 0 if the file is intact, 1 if not, 2 on wrong usage."})
final class VerifySnapshotCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The snapshot file.")
    private Path file = Path.of("");

    @Mixin
    private SnapshotWork work = new SnapshotWork();

    @Override
    public Integer call() throws IOException {
        Snapshot verified = SnapshotWork.withProgress(
                SnapshotArchive.describe(file), progress -> SnapshotArchive.verify(file, progress));
        return work.done(
                verified, file + " is whole: " + SnapshotWork.describe(verified) + SnapshotWork.group(file), List.of());
    }
}
