package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.ManualLoop;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/** The log on a file system that does not delete an open file, like that of Windows. */
class OpenSegmentsTest {
    private static final String READER = "reader of a segment";

    private final Path directory = CrashFileSystem.likeWindows().directory("log");
    private final ManualLoop loop = new ManualLoop();
    private final CompletableFuture<Void> isReading = new CompletableFuture<>();
    private final CompletableFuture<Void> mayRead = new CompletableFuture<>();

    @Test
    void aSegmentThatIsBeingReadIsDeletedWhenTheReadHasEnded() throws Exception {
        MapDbOptions options =
                MapDbOptions.defaults().withSegmentBytes(Harness.SEGMENT_BYTES).withVolumes(new HeldVolumes());
        try (LogStore store = MapDbLogStore.open(directory, options)) {
            store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, loop));
            for (long index = 1; index <= 200; index++) {
                append(store, index);
            }
            FutureTask<List<LogEntry>> read = new FutureTask<>(() -> store.read(0, 1, Long.MAX_VALUE));
            new Thread(read, READER).start();
            isReading.join();

            store.compact(new LogId(1, 199));
            Thread disk = new Thread(loop::runAll);
            disk.start();
            while (disk.isAlive() && disk.getState() != Thread.State.WAITING) {
                disk.join(1);
            }
            mayRead.complete(null);
            disk.join();

            assertThat(read.get()).containsExactly(Harness.entry(1, 1));
            append(store, 201);
            assertThat(Files.exists(directory.resolve("00000000000000000001.seg")))
                    .isFalse();
        }
    }

    private void append(LogStore store, long index) {
        CompletionStage<Void> durable = store.write(LogWrite.append(Harness.entries(1, index, index)));
        loop.runAll();
        assertThat(durable).isCompleted();
    }

    /** Holds the reader within its read. */
    private final class HeldVolumes extends VolumeFactory {
        private final PathVolumes volumes = new PathVolumes(directory);

        @Override
        public Volume makeVolume(String file, boolean readOnly, long lockWait, int shift, long size, boolean fixed) {
            return new ForwardingVolume(volumes.makeVolume(file, readOnly, lockWait, shift, size, fixed)) {
                @Override
                public void getData(long offset, byte[] bytes, int from, int count) {
                    if (Thread.currentThread().getName().equals(READER)) {
                        isReading.complete(null);
                        mayRead.join();
                    }
                    super.getData(offset, bytes, from, count);
                }
            };
        }

        @Override
        public boolean exists(@Nullable String file) {
            return volumes.exists(file);
        }

        @Override
        public boolean handlesReadonly() {
            return true;
        }
    }
}
