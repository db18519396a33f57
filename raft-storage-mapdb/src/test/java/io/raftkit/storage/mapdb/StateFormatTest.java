package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.States.commit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mapdb.Serializer;
import org.mapdb.Store;

/** A state of the old format is read, and migrated at any feature level. */
class StateFormatTest {
    private static final int CACHE_BYTES = 1 << 18;

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("state");

    private static MapDbState open(Path directory) {
        return MapDbState.open(directory, CACHE_BYTES);
    }

    private static Map<Integer, byte[]> map(MapDbState state) {
        return state.map("map", Serializer.INTEGER, Serializer.BYTE_ARRAY);
    }

    private static void fill(MapDbState state, int count, int bytes) {
        IntStream.range(0, count).forEach(i -> map(state).put(i, new byte[bytes]));
    }

    private static String format(byte[] snapshot) {
        return Bytes.wrap(snapshot).slice(0, 4).toUtf8();
    }

    private static void assertHasRecordedEntries(MapDbState state) {
        assertThat(map(state)).containsOnlyKeys(4_999);
        Map<Integer, byte[]> hashed = state.hashMap("hashed", Serializer.INTEGER, Serializer.BYTE_ARRAY);
        assertThat(hashed.size()).isEqualTo(30);
        byte[] value = new byte[100_000];
        for (int key = 0; key < 30; key++) {
            Arrays.fill(value, (byte) key);
            assertThat(Arrays.mismatch(hashed.get(key), value)).isEqualTo(-1);
        }
    }

    @Test
    void anOldStateMigratesWhileItsPositionHasLevelOneAndEachStepCanBeRestored() throws IOException {
        List<String> formats = new ArrayList<>();
        try (MapDbState state = open(OldFormats.STATE.copyTo(directory));
                MapDbState receiver = open(files.directory("receiver"))) {
            Bytes position = state.position();
            for (int step = 0; step < 10; step++) {
                byte[] snapshot = States.snapshot(state);
                formats.add(format(snapshot));
                receiver.restore(new ByteArrayInputStream(snapshot));
                assertHasRecordedEntries(receiver);
                assertThat(receiver.position()).isEqualTo(position);
                assertHasRecordedEntries(state);
                state.commit(position).finish();
            }
        }
        assertThat(formats.stream().distinct()).containsExactly("RKS1", "RKS3", "RKS2");
    }

    @Test
    void anOldSnapshotIsRestoredAndMigrated() throws IOException {
        byte[] snapshot = Files.readAllBytes(
                OldFormats.SNAPSHOT.copyTo(files.directory("old")).resolve("snapshot"));
        assertThat(format(snapshot)).isEqualTo("RKS1");
        try (MapDbState state = open(directory)) {
            state.restore(new ByteArrayInputStream(snapshot));
            assertHasRecordedEntries(state);
            commit(state);
        }
        try (MapDbState state = open(directory)) {
            assertHasRecordedEntries(state);
            assertThat(format(States.snapshot(state))).isEqualTo("RKS3");
        }
    }

    @Test
    void aMigrationTakesStepsAndEndsWithTheSpaceOfTheLiveData() throws IOException {
        byte[] halfway;
        try (MapDbState state = open(OldFormats.STATE.copyTo(directory))) {
            Map<Integer, byte[]> hashed = state.hashMap("hashed", Serializer.INTEGER, Serializer.BYTE_ARRAY);
            assertThat(map(state)).containsOnlyKeys(4_999);
            commit(state);
            IntStream.range(1, 29).filter(i -> i % 2 == 0).forEach(hashed::remove);
            commit(state);
            halfway = States.snapshot(state);
            assertThat(format(halfway)).isEqualTo("RKS3");
        }
        try (MapDbState state = open(directory);
                MapDbState receiver = open(files.directory("receiver"))) {
            for (int step = 0; step < 4; step++) {
                commit(state);
            }
            assertThat(format(States.snapshot(state))).isEqualTo("RKS2");
            assertThat(Files.size(directory.resolve("pages"))).isLessThan(1_800_000);

            receiver.restore(new ByteArrayInputStream(halfway));
            for (MapDbState each : new MapDbState[] {state, receiver}) {
                assertThat(map(each)).containsOnlyKeys(4_999);
                assertThat(each.hashMap("hashed", Serializer.INTEGER, Serializer.BYTE_ARRAY)
                                .values())
                        .hasSize(16)
                        .allMatch(value -> value.length == 100_000);
            }
        }
    }

    /** MapDB's index has further blocks after 126,000 ids, and holds records of up to five bytes itself. */
    @Tag("full")
    @Tag("stores")
    @Test
    void aMigrationFindsRecordsInEachBlockOfTheIndex() throws IOException {
        long[] ids = new long[270_000];
        try (MapDbState state = MapDbState.open(OldFormats.EMPTY_STATE.copyTo(directory))) {
            Store store = state.db().getStore();
            Arrays.setAll(ids, i -> store.put(record(i), Serializer.BYTE_ARRAY_NOSIZE));
            commit(state);
            assertThat(format(States.snapshot(state))).isEqualTo("RKS2");
            assertThat(IntStream.range(0, ids.length)
                            .filter(i -> !Arrays.equals(store.get(ids[i], Serializer.BYTE_ARRAY_NOSIZE), record(i))))
                    .isEmpty();
        }
    }

    private static byte[] record(int number) {
        return Arrays.copyOf(Integer.toString(number).getBytes(UTF_8), number % 9);
    }

    /** The commits migrate an old state, add more than the heap may hold, and shorten it. */
    @Tag("full")
    @Tag("stores")
    @Test
    void eachPowerCutLeavesTheLastCommitOrTheOneBefore() throws IOException {
        int[] sizes = {0, 3, 4, 12, 1, 2};
        SplittableRandom random = new SplittableRandom(1);
        boolean hasCrashed = true;
        for (long change = 0; hasCrashed; change += 1 + random.nextInt(Integer.getInteger("raftkit.stride", 30))) {
            CrashFileSystem disk = CrashFileSystem.create();
            Path own = OldFormats.EMPTY_STATE.copyTo(disk.directory("state"));
            disk.crashKeepingEverything();
            int committed = 0;
            try (MapDbState state = open(own)) {
                disk.powerOffAfter(change);
                for (int step = 1; step < sizes.length; committed = step++) {
                    map(state).clear();
                    fill(state, sizes[step], 30_000);
                    commit(state);
                }
            } catch (IOException | UncheckedIOException | StorageException e) {
                assertThat(disk.isPoweredOff())
                        .as("the power is off after %s", e)
                        .isTrue();
            }
            hasCrashed = disk.isPoweredOff();
            disk.crash(random);
            disk.powerOffAfter(Long.MAX_VALUE / 2);
            try (MapDbState state = open(own)) {
                assertThat(map(state).size()).isIn(sizes[committed], sizes[Math.min(committed + 1, sizes.length - 1)]);
                assertThat(map(state).values()).allMatch(value -> value.length == 30_000);
                fill(state, 5, 30_001);
                commit(state);
            }
        }
    }
}
