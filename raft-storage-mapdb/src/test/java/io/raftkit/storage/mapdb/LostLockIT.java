package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.Harness.content;
import static io.raftkit.storage.mapdb.Harness.entry;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A process loses the lock of its log when anything in it closes another channel of {@code raft.lock}. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX locks, which a copy of the file releases")
@Tag("full")
class LostLockIT {
    @TempDir
    Path parent;

    @Test
    void aStoreWhoseDirectoryAnotherProcessHasLockedWritesNothingMore() throws Exception {
        Harness log = new Harness(parent.resolve("log"));
        log.appendDurably(1, 1, 3);
        Files.copy(log.directory.resolve("raft.lock"), parent.resolve("backup"));
        Process other = lockedByAnotherProcess(log.directory.resolve("raft.lock"));
        try {
            Map<String, Bytes> before = content(log.directory);
            log.loop.spend(SECONDS.toNanos(1));
            CompletionStage<Void> refused = log.append(entry(1, 4));
            log.loop.runAll();
            assertThat(refused)
                    .failsWithin(0, SECONDS)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(StorageException.class)
                    .withMessageContaining("was locked by another process");
            assertThat(content(log.directory)).isEqualTo(before);
        } finally {
            other.destroyForcibly().waitFor();
            log.close();
        }
    }

    private static Process lockedByAnotherProcess(Path file) throws Exception {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherProcess.class.getName(),
                        file.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertThat(other.getInputStream().read())
                .as("the other process has locked the file")
                .isPositive();
        return other;
    }

    /** Locks the whole file, and keeps it until it is killed. */
    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] arguments) throws Exception {
            try (FileChannel channel = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
                System.out.println(channel.lock());
                Thread.sleep(60_000);
            }
        }
    }
}
