package io.raftkit.storage.mapdb;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store on btrfs, where a full disk takes no writes at all, not even to space that a file has already. Skipped if
 * this process may not mount a file system, or there is no btrfs.
 */
@Timeout(600)
@Tag("full")
class CopyOnWriteIT {
    private static final int LIMIT_SECONDS = 120;
    private static final long DISK_BYTES = 128 << 20;
    private static final MapDbOptions OPTIONS = MapDbOptions.defaults().withSegmentBytes(1 << 20);

    @TempDir
    Path directory;

    private Path disk;
    private final List<LogEntry> written = new ArrayList<>();
    private final CompletableFuture<Void> full = new CompletableFuture<>();
    private boolean isMounted;

    @BeforeEach
    void mount() throws Exception {
        Path image = directory.resolve("image");
        disk = Files.createDirectory(directory.resolve("disk"));
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(DISK_BYTES);
        }
        isMounted = FullDiskIT.run("mkfs.btrfs", "--mixed", image.toString())
                && FullDiskIT.run("mount", "-o", "loop", image.toString(), disk.toString());
        assumeTrue(isMounted, "this process may not mount btrfs");
    }

    @AfterEach
    void unmount() throws Exception {
        assertThat(!isMounted || FullDiskIT.run("umount", "--lazy", disk.toString()))
                .isTrue();
    }

    private CompletableFuture<Void> write(LogStore store) {
        LogEntry next = Harness.entry(1, written.size() + 1, "x".repeat(2000));
        written.add(next);
        return store.write(LogWrite.append(List.of(next))).toCompletableFuture();
    }

    private static void fill(Path ballast) throws IOException {
        byte[] bytes = new byte[1 << 16];
        try (OutputStream target = Files.newOutputStream(ballast)) {
            while (true) {
                target.write(bytes);
            }
        } catch (IOException e) {
            assertThat(Files.size(ballast)).as("bytes that fit on the disk").isGreaterThan(DISK_BYTES / 2);
        }
    }

    private MapDbLogStore open(ThreadEventLoops loops) {
        MapDbLogStore store = MapDbLogStore.open(disk.resolve("log"), OPTIONS);
        store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, loops.open("disk"), new DiskListener() {
            @Override
            public void full() {
                full.complete(null);
            }
        }));
        return store;
    }

    @Test
    void writesWaitWhileTheDiskIsFullAndThenGoOn() throws Exception {
        ThreadEventLoops loops = new ThreadEventLoops();
        MapDbLogStore store = open(loops);
        write(store).get(LIMIT_SECONDS, SECONDS);

        Path ballast = disk.resolve("ballast");
        fill(ballast);
        CompletableFuture<Void> waiting = write(store);
        CompletableFuture.anyOf(full, waiting).get(LIMIT_SECONDS, SECONDS);
        assertThat(waiting).as("a write on a full disk").isNotDone();

        Files.delete(ballast);
        FullDiskIT.run("sync", "--file-system", disk.toString()); // otherwise btrfs frees the space after 30 s
        waiting.get(LIMIT_SECONDS, SECONDS);
        write(store).get(LIMIT_SECONDS, SECONDS);
        store.close();
        try (MapDbLogStore again = open(loops)) {
            assertThat(again.read(0, Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(written);
        }
        loops.close();
    }
}
