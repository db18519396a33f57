package io.raftkit.storage.mapdb;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.RaftNode;
import io.raftkit.error.DiskFullException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.mapdb.volume.MappedFileVol;
import org.mapdb.volume.VolumeFactory;

/** A store on a real file system of 2 MiB that gets full. Skipped if this process may not mount a file system. */
@Tag("full")
class FullDiskIT {
    private static final int LIMIT_SECONDS = 120;

    @TempDir
    Path mountPoint;

    private final List<LogEntry> written = new ArrayList<>();
    private final List<CompletableFuture<Void>> writes = new ArrayList<>();
    private final Semaphore full = new Semaphore(0);
    private final Semaphore room = new Semaphore(0);
    private boolean isMounted;

    @BeforeEach
    void mount() throws Exception {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", mountPoint.toString());
        assumeTrue(isMounted, "this process may not mount a file system");
    }

    @AfterEach
    void unmount() throws Exception {
        assertThat(!isMounted || run("umount", "--lazy", mountPoint.toString())).isTrue();
    }

    /** Whether the command could be run, and has succeeded. */
    static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false; // the command does not exist
        }
    }

    private final class Listener implements DiskListener {
        @Override
        public void full() {
            full.release();
        }

        @Override
        public void hasRoom() {
            room.release();
        }
    }

    private void write(LogStore store) {
        LogEntry next = Harness.entry(1, written.size() + 1, "x".repeat(2000));
        written.add(next);
        writes.add(store.write(LogWrite.append(List.of(next))).toCompletableFuture());
    }

    /**
     * Waits for the last write. It waits for space if it is not durable after two more reports of a full disk: the
     * store had tried to write it before the second one.
     */
    private boolean isLastWriteDurable() throws Exception {
        CompletableFuture<Void> last = writes.get(writes.size() - 1);
        full.drainPermits();
        Eventually.holds(
                "a write is durable or reported to wait for space",
                Duration.ofSeconds(LIMIT_SECONDS),
                () -> last.isDone() || full.availablePermits() >= 2);
        return last.isDone();
    }

    /** On a full disk, a write to a file throws an exception, and a write to mapped memory causes a fault. */
    static List<VolumeFactory> volumes() {
        return List.of(MapDbOptions.defaults().volumes(), MappedFileVol.FACTORY);
    }

    @ParameterizedTest
    @MethodSource("volumes")
    void aDiskThatFillsUpLosesNothingAndGoesOnWhenThereIsSpace(VolumeFactory volumes) throws Exception {
        MapDbOptions options = MapDbOptions.defaults().withSegmentBytes(1 << 18).withVolumes(volumes);
        Path ballast = mountPoint.resolve("ballast");
        Files.write(ballast, new byte[1 << 20]);
        ThreadEventLoops loops = new ThreadEventLoops();
        MapDbLogStore store = MapDbLogStore.open(mountPoint.resolve("log"), options);
        store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, loops.open("disk"), new Listener()));
        while (!full.tryAcquire()) {
            write(store);
            writes.get(writes.size() - 1).get(LIMIT_SECONDS, SECONDS);
        }
        // The store reports a full disk when it cannot prepare the next segment: half of the last one is left.
        int refusedFrom = written.size();
        while (isLastWriteDurable()) {
            write(store);
        }
        assertThat(written.size() - refusedFrom).isGreaterThan(20);
        assertThat(full.tryAcquire(LIMIT_SECONDS, SECONDS)).isTrue();
        assertThat(store.read(0, Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(written);
        assertThat(LogInspection.of(mountPoint.resolve("log")).isSound()).isTrue();

        Files.delete(ballast);
        for (CompletableFuture<Void> each : writes) {
            each.get(LIMIT_SECONDS, SECONDS);
        }
        assertThat(room.tryAcquire(LIMIT_SECONDS, SECONDS)).isTrue();
        loops.close();
        store.close();
        assertReopens(options);
    }

    /** A mapping would hold the space of a deleted file until a garbage collection. */
    @ParameterizedTest
    @MethodSource("volumes")
    void compactionFreesSpaceAtOnce(VolumeFactory volumes) throws Exception {
        MapDbOptions options = MapDbOptions.defaults().withSegmentBytes(1 << 18).withVolumes(volumes);
        ThreadEventLoops loops = new ThreadEventLoops();
        try (MapDbLogStore store = MapDbLogStore.open(mountPoint.resolve("log"), options)) {
            store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, loops.open("disk"), new Listener()));
            for (int i = 0; i < 3000; i++) { // three times as much as the disk can hold
                write(store);
                writes.get(i).get(LIMIT_SECONDS, SECONDS);
                if (i % 100 == 99) {
                    store.compact(written.get(i).id());
                }
            }
        }
        loops.close();
        assertThat(full.availablePermits()).as("reports of a full disk").isZero();
    }

    /** No snapshot is due by the default limits before the disk is full. */
    @Test
    void aNodeWhoseOwnLogFillsTheDiskCompactsItAndGoesOn() throws Exception {
        Bytes command = Bytes.wrap(new byte[2000]);
        try (TestCluster<Echo> cluster = TestCluster.builder(1, id -> new Echo())
                .log(id -> MapDbLogStore.open(
                        mountPoint.resolve("log"), MapDbOptions.defaults().withSegmentBytes(1 << 18)))
                .start()) {
            RaftNode node = cluster.leader();
            long end = System.nanoTime() + SECONDS.toNanos(LIMIT_SECONDS);
            for (int done = 0; done < 3000; ) { // three times as much as the disk can hold
                assertThat(System.nanoTime())
                        .as("only " + done + " commands were accepted")
                        .isLessThan(end);
                try {
                    node.propose(command).get(LIMIT_SECONDS, SECONDS);
                    done++;
                } catch (ExecutionException e) { // the disk is full until the snapshot is taken
                    assertThat(e.getCause()).isInstanceOf(DiskFullException.class);
                    Thread.sleep(1);
                }
            }
        }
    }

    private void assertReopens(MapDbOptions options) {
        try (MapDbLogStore store = MapDbLogStore.open(mountPoint.resolve("log"), options)) {
            store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, new ManualLoop()));
            assertThat(store.read(0, Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(written);
        }
    }
}
