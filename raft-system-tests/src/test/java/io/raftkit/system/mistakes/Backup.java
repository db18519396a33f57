package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A backup file, and the writes that it must have. */
final class Backup {
    private final Operator operator;
    private final Path file;
    private @Nullable Set<String> writes;

    Backup(Operator operator) {
        this.operator = operator;
        this.file = operator.site().newPath("backup");
    }

    Path file() {
        return file;
    }

    void take(Server server) {
        if (operator.ask(server, "backup", file)) {
            saved();
        }
    }

    /** Notes that the command which writes the file has exited with 0. */
    void saved() {
        writes = operator.oracle().acknowledged();
    }

    /** The operator decides to give up all later writes. */
    void choose() {
        operator.await("there is a backup", () -> writes != null);
        operator.oracle().goBackTo(Objects.requireNonNull(writes));
    }

    /** A copy that was interrupted. */
    Path truncated() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        return Files.write(operator.site().newPath("truncated"), Arrays.copyOf(bytes, bytes.length * 3 / 4));
    }

    /** A backup that exited with 0 restores whole, whatever slips came before. Tried on a machine of its own. */
    void requireWhole() throws IOException {
        if (writes == null) {
            return;
        }
        Site site = operator.site();
        Server trial = new Server(NodeId.of("trial"), site.newPath("trial"), site.setup());
        Exit exit = site.raftkit(
                "restore",
                file,
                "--id",
                trial,
                "--addr",
                trial.endpoint().address(),
                "--data",
                trial.disk().path());
        assertThat(exit.code()).as("raftkit restore: %s", exit.summary()).isZero();
        try {
            trial.start(Flags.alone(trial));
            Oracle.requireRows(trial, writes);
        } finally {
            trial.stop();
        }
    }
}
