package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.RaftNode;
import io.raftkit.model.Endpoint;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A restored cluster that has skipped indexes and applied further commands, and a restore that has failed. */
final class RestoredSample implements Sample {
    private static final Backups.Progress SILENT = (_, _) -> {};
    private static final long MIN_SKIPPED = 1_000_000_000_000L;

    @Override
    public void write(Path directory) throws IOException {
        Path backup = directory.resolve("backup.raft");
        Backups.create(Ledger.PROTOCOL.stateMachine(Ledger.after(15)), backup, SILENT);
        restore(backup, directory.resolve("restored"));
        RaftNode node = Ledger.server(directory.resolve("restored")).start().node();
        Ledger.send(Nodes.serving(node), 15, 25);
        Files.writeString(
                directory.resolve("index"), Long.toString(node.status().commitIndex()));

        Path garbage = Files.writeString(directory.resolve("garbage"), "no backup");
        assertThatIOException().isThrownBy(() -> restore(garbage, directory.resolve("failed")));
    }

    private static void restore(Path backup, Path directory) throws IOException {
        Backups.restore(backup, directory, Endpoint.parse(Nodes.SELF), SILENT);
    }

    @Override
    public void check(Path directory) throws IOException {
        long committed = Long.parseLong(Files.readString(directory.resolve("index")));
        assertThat(committed).isGreaterThan(MIN_SKIPPED);
        try (RaftServer server = Ledger.server(directory.resolve("restored")).start()) {
            Ledger.assertApplied(Nodes.serving(server.node()), 25);
            assertThat(server.node().status().commitIndex()).isBetween(committed + 1, committed + 100);
        }

        Path failed = directory.resolve("failed");
        Nodes.assertRefused(Ledger.server(failed), "a restore has failed");
        restore(directory.resolve("backup.raft"), failed);
        Ledger.assertServes(Ledger.server(failed), 15);
    }
}
