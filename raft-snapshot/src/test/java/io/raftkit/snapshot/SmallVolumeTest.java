package io.raftkit.snapshot;

import static io.raftkit.snapshot.Snapshots.metadata;
import static io.raftkit.snapshot.Snapshots.state;
import static io.raftkit.snapshot.Snapshots.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A store with two snapshots, on a volume that has no room for a third. */
class SmallVolumeTest {
    private static final int SIZE = SnapshotFormat.CHUNK_BYTES + 100; // a transfer stores only whole chunks
    private static final byte[] STATE = state(SIZE);

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("snapshots");
    private final FileSnapshotStore store = FileSnapshotStore.open(directory);

    @BeforeEach
    void takeTwo() throws IOException {
        take(store, 1, STATE);
        take(store, 2, STATE);
        files.limit(files.used() + SIZE / 2);
    }

    private List<Long> indexes() throws IOException {
        return FileSnapshotStore.open(directory).list().stream()
                .map(Snapshot::index)
                .toList();
    }

    private SnapshotStore.Partial receive(long index) throws IOException {
        SnapshotStore.Partial partial = store.receive(
                new Snapshot(metadata(index), SIZE, store.latest().orElseThrow().crc32c()));
        partial.append(Bytes.wrap(STATE));
        return partial;
    }

    @Test
    void theFallbackMakesRoomForATakenOrReceivedSnapshot() throws IOException {
        take(store, 3, STATE);
        receive(4).commit();
        assertThat(indexes()).containsExactly(4L, 3L);
    }

    @Test
    void withEnoughSpaceTheFallbackStaysUntilTheNewSnapshotIsComplete() throws IOException {
        files.limit(files.used() + 3 * SIZE);
        store.begin(metadata(3)).close();
        assertThat(indexes()).containsExactly(2L, 1L);
    }

    @Test
    void theLatestSnapshotStaysEvenIfTheNextDoesNotFit() throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> take(store, 3, state(2 * SIZE))).isInstanceOf(IOException.class);
        }
        files.crashKeepingEverything();
        assertThat(indexes()).containsExactly(2L);
    }

    @Test
    void theFallbackOfADamagedSnapshotStays() throws IOException {
        Files.write(Snapshots.file(directory, 2), STATE);
        assertThatThrownBy(() -> take(store, 3, STATE)).isInstanceOf(IOException.class);
        assertThat(indexes()).containsExactly(1L);
    }

    @Test
    void aCheckpointDisplacesTheFallbackAndYieldsToTheNextSnapshot() throws IOException {
        store.saveCheckpoint(target -> target.write(STATE));
        assertThat(indexes()).containsExactly(2L);
        receive(3).commit();
        assertThat(store.openCheckpoint()).isEmpty();
    }

    @Test
    void aCheckpointDisplacesTheFallbackOnceLessThan32MiBAreFree() throws IOException {
        files.limit(Long.MAX_VALUE);
        take(store, 3, state(40 << 20));
        files.limit(files.used() + (35 << 20));
        store.saveCheckpoint(target -> {
            target.write(new byte[2 << 20]);
            assertThat(Snapshots.file(directory, 2)).exists();
            target.write(new byte[2 << 20]);
            assertThat(Snapshots.file(directory, 2)).doesNotExist();
        });
        assertThat(indexes()).containsExactly(3L);
    }

    @Test
    void aSmallStateKeepsItsFallbackOnASmallVolume() throws IOException {
        files.limit(files.used() + (25 << 20));
        store.saveCheckpoint(target -> target.write(STATE));
        assertThat(indexes()).containsExactly(2L, 1L);
    }

    @Test
    void aCheckpointThatHasGrownByHalfFitsWithoutTheFallback() throws IOException {
        files.limit(files.used() + SIZE * 6L / 10);
        byte[] grown = state(SIZE * 3 / 2);
        store.saveCheckpoint(target -> target.write(grown));
        assertCheckpointIs(grown);
    }

    @Test
    void aWriteThatFindsTheDiskFullGoesOnWithoutTheFallback() throws IOException {
        files.limit(Long.MAX_VALUE);
        store.saveCheckpoint(target -> {
            target.write(STATE, 0, 1000);
            files.limit(files.used() + 1234); // another program has filled the disk
            target.write(STATE, 1000, SIZE - 1000);
        });
        assertCheckpointIs(STATE);
        assertThat(indexes()).containsExactly(2L);
    }

    private void assertCheckpointIs(byte[] expected) throws IOException {
        try (InputStream saved = store.openCheckpoint().orElseThrow()) {
            assertThat(Arrays.mismatch(saved.readAllBytes(), expected)).isEqualTo(-1);
        }
    }

    @Test
    void theLatestSnapshotStaysEvenIfTheCheckpointDoesNotFit() throws IOException {
        assertThatThrownBy(() -> store.saveCheckpoint(target -> target.write(state(2 * SIZE))))
                .hasMessageContaining("No space");
        assertThat(indexes()).containsExactly(2L);
        assertThat(store.openCheckpoint()).isEmpty();
    }

    @Test
    void aCheckpointThatFailsForAnotherReasonLeavesTheFallback() throws IOException {
        files.limit(Long.MAX_VALUE);
        List<OutputStream> closed = new ArrayList<>();
        store.saveCheckpoint(closed::add);
        assertThatThrownBy(() -> closed.get(0).write(STATE)).isInstanceOf(ClosedChannelException.class);
        assertThat(indexes()).containsExactly(2L, 1L);
    }

    @Test
    void aCheckpointStaysIfTheFallbackMakesEnoughRoom() throws IOException {
        files.limit(Long.MAX_VALUE);
        store.saveCheckpoint(target -> target.write(STATE));
        files.limit(files.used() + SIZE);
        store.begin(metadata(3)).close();
        assertThat(directory.resolve("checkpoint")).exists();
    }

    @Test
    void aResumedTransferNeedsRoomOnlyForItsRest() throws IOException {
        files.limit(Long.MAX_VALUE);
        receive(3).close();
        store.saveCheckpoint(target -> target.write(STATE));
        files.limit(files.used() + SIZE / 4);
        store.receive(store.incomplete().orElseThrow()).close();
        assertThat(directory.resolve("checkpoint")).exists();
    }

    @Test
    void anOvertakenTransferYieldsItsSpace() throws IOException {
        receive(3).close();
        take(store, 4, STATE);
        assertThat(store.incomplete()).isEmpty();
    }

    @Test
    void theRoomCountsEveryFileThatCanBeDeleted() throws IOException {
        assertThat(store.room().orElseThrow().spareBytes()).isEqualTo(SIZE / 2);
        store.saveCheckpoint(target -> target.write(STATE));
        assertThat(store.room().orElseThrow().spareBytes()).isEqualTo(SIZE / 2);
        receive(3).close();
        assertThat(store.room().orElseThrow().spareBytes()).isEqualTo(SIZE / 2);
    }
}
