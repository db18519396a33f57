package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.system.consumers.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stores with native code name the JVM's option if the JVM denies them that code. */
@Tag("full")
class DeniedNativeAccessIT {
    /** Opens each store twice, because a library fails differently once its initialization has failed. */
    static void main() {
        List<Runnable> stores = List.of(
                () -> FileSnapshotStore.open(Path.of("snapshots"), 2, SnapshotCompression.ZSTD)
                        .close(),
                () -> RocksDbState.open(Path.of("state")).close());
        for (int attempt = 0; attempt < 2; attempt++) {
            for (Runnable open : stores) {
                try {
                    open.run();
                } catch (IllegalStateException e) {
                    IO.println("refused: " + e.getMessage());
                }
            }
        }
    }

    @Test
    void refusalsNameTheOption(@TempDir Path directory) throws Exception {
        List<String> command = Jvm.command(DeniedNativeAccessIT.class, "--illegal-native-access=deny");

        Outcome outcome =
                Outcome.of(new ProcessBuilder(command).directory(directory.toFile()), directory.resolve("output"));

        assertThat(outcome.printed().lines().filter(line -> line.startsWith("refused: ")))
                .as(outcome.printed())
                .hasSize(4)
                .allMatch(line -> line.endsWith("--enable-native-access=ALL-UNNAMED"));
    }
}
