package io.raftkit.snapshot;

import static io.raftkit.snapshot.FileStates.FIRST_FILE;
import static io.raftkit.snapshot.FileStates.LINKED_BYTES;
import static io.raftkit.snapshot.FileStates.linked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkedFilesTest {
    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path state = files.directory("state");
    private final Path directory = files.directory("snapshots");
    private final Path other = files.directory("other");
    private final Path restored = files.directory("restored");
    private final FileSnapshotStore store = FileSnapshotStore.open(directory, 1);
    private final FileSnapshotStore receiver = FileSnapshotStore.open(other);
    private Snapshot snapshot;
    private byte[] bytes;

    @BeforeEach
    void takeSnapshot() throws IOException {
        snapshot = FileStates.take(store, 7, FileStates.create(state));
        bytes = Snapshots.read(store, snapshot);
    }

    private static Path first(Path directory) throws IOException {
        return linked(directory).get(0).resolve("0");
    }

    @Test
    void largeFilesAreLinkedByTheSenderAndWrittenOnceByTheReceiver() throws IOException {
        assertThat(Files.isSameFile(state.resolve("1.sst"), first(directory))).isTrue();
        assertThat(files.used()).isBetween(snapshot.sizeBytes(), snapshot.sizeBytes() + 1000);

        FileStates.receive(receiver, snapshot, bytes);
        FileStates.restore(receiver, snapshot, restored);

        assertThat(Files.isSameFile(restored.resolve("1.sst"), first(other))).isTrue();
        assertThat(files.used()).isBetween(2 * snapshot.sizeBytes(), 2 * snapshot.sizeBytes() + 2000);
    }

    @Test
    void theLatestSnapshotIsDeletedWithItsLinksOnceItIsNotReadAnyMore() throws IOException {
        store.deleteBefore(7);
        try (InputStream backup = store.open(snapshot)) {
            store.deleteBefore(8);

            assertThat(store.latest()).isEmpty();
            assertThat(backup.readAllBytes()).isEqualTo(bytes);
        }
        assertThat(Snapshots.names(directory)).isEmpty();
    }

    @Test
    void realFilesAreLinkedTooAndArchivedAsOneFile(@TempDir Path real) throws IOException {
        Path snapshots = real.resolve("snapshots");
        try (FileSnapshotStore onDisk = FileSnapshotStore.open(snapshots)) {
            assertThat(FileStates.take(onDisk, 7, FileStates.create(real.resolve("state"))))
                    .isEqualTo(snapshot);
            FileStates.restore(onDisk, snapshot, real.resolve("restored"));
            FileStates.restore(onDisk, snapshot, restored); // on another file system
        }
        assertThat(Files.isSameFile(real.resolve("state/2.sst"), real.resolve("restored/2.sst")))
                .isEqualTo(real.getFileSystem().getSeparator().equals("/"));

        Path backup = other.resolve("backup");
        assertThat(SnapshotArchive.copy(SnapshotArchive.newest(snapshots).orElseThrow(), backup, done -> {}))
                .isEqualTo(snapshot);
        assertThat(Snapshots.names(other)).containsExactly("backup");
        assertThat(SnapshotArchive.verify(backup, done -> {})).isEqualTo(snapshot);
    }

    @Test
    void theBytesAndTheirChecksumAreThoseOfACopyFromEveryOffset() throws IOException {
        assertThat(snapshot.sizeBytes()).isEqualTo(bytes.length);
        assertThat(snapshot.crc32c()).isEqualTo(Crc32c.of(ByteBuffer.wrap(bytes)));
        int second = FIRST_FILE + 150_001;
        int after = FIRST_FILE + (int) LINKED_BYTES;
        for (int edge : List.of(1, FIRST_FILE, second, after, after + SnapshotFormat.CHUNK_BYTES, bytes.length - 1)) {
            for (int offset = edge - 1; offset <= edge + 1; offset++) {
                try (InputStream source = store.open(snapshot, offset)) {
                    assertThat(Bytes.wrap(source.readAllBytes()))
                            .isEqualTo(Bytes.wrap(bytes).slice(offset));
                }
            }
        }
        assertThat(files.openFiles()).isZero();
    }

    @Test
    void withoutHardLinksTheSameSnapshotIsCopied() throws IOException {
        CrashFileSystem windows = CrashFileSystem.likeWindows();
        FileSnapshotStore copying = FileSnapshotStore.open(windows.directory("a"), 1, SnapshotCompression.ZSTD);
        assertThat(FileStates.take(copying, 7, FileStates.create(windows.directory("state"))))
                .isEqualTo(snapshot);
        assertThat(Snapshots.names(windows.directory("a"))).hasSize(1);
        assertThat(FileStates.take(receiver, 7, windows.directory("state"))).isEqualTo(snapshot);

        try (SnapshotStore.Partial partial = copying.receive(snapshot)) {
            FileStates.append(partial, bytes, FIRST_FILE + 160_000);
        }
        FileStates.receive(copying, snapshot, bytes);
        FileStates.restore(copying, snapshot, windows.directory("restored"));
        assertThat(windows.openFiles()).isZero();
    }

    @Test
    void filesAreLinkedAtEveryFeatureLevel() throws IOException {
        store.deleteBefore(8);
        Snapshot old = FileStates.take(store, FileStates.metadata(8, Levels.SESSIONS), state);
        FileStates.receive(receiver, old, Snapshots.read(store, old));

        assertThat(Snapshots.read(receiver, old)).isEqualTo(bytes);
        assertThat(Files.isSameFile(state.resolve("1.sst"), first(directory))).isTrue();
        assertThat(linked(other)).hasSize(1);
        FileStates.restore(receiver, old, restored);
    }

    @Test
    void theFilesOfADeletedSnapshotStayUntilItsLastStreamIsClosed() throws IOException {
        try (InputStream source = store.open(snapshot)) {
            Snapshots.take(store, 8, new byte[1]);
            assertThat(store.list()).hasSize(1);
            assertThat(Bytes.wrap(source.readAllBytes())).isEqualTo(Bytes.wrap(bytes));
        }
        assertThat(linked(directory)).isEmpty();
        FileStates.assertHasFiles(state);
    }

    @Test
    void aDamagedFileIsNeitherSentNorRestoredAndItsSnapshotIsReplaced() throws IOException {
        FileStates.receive(receiver, snapshot, bytes);
        files.flip(first(other), 12_345);

        FileSnapshotStore restarted = FileSnapshotStore.open(other);
        assertThatIOException()
                .isThrownBy(() -> FileStates.restore(restarted, snapshot, restored))
                .withMessageContaining("wrong checksum of " + first(other));
        assertThatIOException().isThrownBy(() -> Snapshots.read(receiver, snapshot));
        assertThat(receiver.latest()).isEmpty();

        FileStates.receive(receiver, snapshot, bytes);
        assertThat(linked(other)).hasSize(1);
        FileStates.restore(receiver, snapshot, files.directory("again"));
    }

    @Test
    void snapshotsOfAStateWithADamagedFileDoNotPileUp() throws IOException {
        for (int index = 8; index < 14; index++) {
            Snapshot next = FileStates.take(receiver, index, state);
            files.flip(state.resolve("1.sst"), index);
            assertThatIOException().isThrownBy(() -> Snapshots.read(receiver, next));
        }
        assertThat(linked(other)).hasSize(3);
    }

    @Test
    void aSnapshotWithAMissingFileOrADamagedTableIsSkipped() throws IOException {
        Path file = Snapshots.file(directory, 7);
        long lastBitOfTable = 8 * (Files.size(file) - 28 - 8 * 4) - 1;
        for (long bit = lastBitOfTable; bit > lastBitOfTable - 8 * 56; bit -= 31) {
            files.flip(file, bit);
            assertThatIOException()
                    .isThrownBy(() -> SnapshotArchive.describe(file))
                    .withMessageContaining("its table of files is damaged");
            files.flip(file, bit);
        }
        Files.delete(first(directory));
        assertThatIOException().isThrownBy(() -> store.open(snapshot)).withMessageContaining("is missing");
        assertThat(store.latest()).isEmpty();
    }

    @Test
    void aTransferContinuesWithinAFile() throws IOException {
        for (int end : List.of(FIRST_FILE, FIRST_FILE + 9, FIRST_FILE + 150_001, FIRST_FILE + 200_000)) {
            try (SnapshotStore.Partial partial = FileSnapshotStore.open(other).receive(snapshot)) {
                FileStates.append(partial, bytes, end);
            }
            try (SnapshotStore.Partial partial = FileSnapshotStore.open(other).receive(snapshot)) {
                assertThat(partial.received()).isEqualTo(end);
            }
        }
        FileStates.receive(receiver, snapshot, bytes);
        FileStates.restore(receiver, snapshot, restored);
    }

    @Test
    void aFileThatWasDamagedDuringAPauseIsReceivedAgain() throws IOException {
        try (SnapshotStore.Partial partial = receiver.receive(snapshot)) {
            FileStates.append(partial, bytes, FIRST_FILE + 200_000);
        }
        files.flip(linked(other).get(0).resolve("1"), 5);
        assertThatIOException()
                .isThrownBy(() -> FileStates.receive(receiver, snapshot, bytes))
                .withMessageContaining("received again");
        try (SnapshotStore.Partial partial = receiver.receive(snapshot)) {
            assertThat(partial.received()).isEqualTo(FIRST_FILE + 150_001);
        }
        files.flip(first(other), 5);
        try (SnapshotStore.Partial partial = receiver.receive(snapshot)) {
            assertThat(partial.received()).isEqualTo(FIRST_FILE);
        }
        FileStates.receive(receiver, snapshot, bytes);
        FileStates.restore(receiver, snapshot, restored);
    }

    @Test
    void wrongBytesAndAbandonedTransfersLeaveNoFiles() throws IOException {
        byte[] wrong = bytes.clone();
        wrong[FIRST_FILE + 3] ^= 1;
        assertThatIOException().isThrownBy(() -> FileStates.receive(receiver, snapshot, wrong));
        assertThat(Snapshots.names(other)).isEmpty();

        FileStates.append(receiver.receive(snapshot), bytes, FIRST_FILE + 200_000);
        receiver.receive(FileStates.take(store, 8, state)).close();
        assertThat(linked(other)).isEmpty();
        assertThat(files.openFiles()).isZero();
    }

    @Test
    void aStateThatOnlyContainsAnIndexIsReceivedUnchanged() throws IOException {
        for (int length : List.of(FIRST_FILE, FIRST_FILE + 160_000, bytes.length)) {
            byte[] lookalike = Arrays.copyOf(Arrays.copyOf(bytes, FIRST_FILE), length);
            Snapshot taken = new Snapshot(
                    FileStates.metadata(length, Levels.REVISED_RULES), length, Crc32c.of(ByteBuffer.wrap(lookalike)));
            FileStates.receive(receiver, taken, lookalike);
            assertThat(Bytes.wrap(Snapshots.read(receiver, taken))).isEqualTo(Bytes.wrap(lookalike));
        }
    }
}
