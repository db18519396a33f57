package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.States.commit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mapdb.DB;
import org.mapdb.Serializer;
import org.mapdb.Store;
import org.mapdb.StoreDirect;
import org.mapdb.volume.ByteArrayVol;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/** A state has the format of its cluster's feature level. */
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

    /** Reads a snapshot as earlier releases do: as the pages of MapDB's own store. */
    private static Map<Integer, byte[]> readByMapDb(byte[] snapshot) throws IOException {
        assertThat(format(snapshot)).isEqualTo("RKS1");
        Volume volume = new ByteArrayVol();
        DataInputStream source = new DataInputStream(new ByteArrayInputStream(snapshot, 4, snapshot.length));
        for (long page = source.readLong(); page >= 0; page = source.readLong()) {
            volume.ensureAvailable((page + 1) * 4096);
            volume.putData(page * 4096, source.readNBytes(4096), 0, 4096);
        }
        StoreDirect store = StoreDirect.Companion.make(
                null,
                VolumeFactory.wrap(volume, true),
                0,
                false,
                true,
                0,
                1 << 20,
                0,
                false,
                false,
                false,
                false,
                false);
        return new DB(store, true, true, StateFormatTest.class.getClassLoader(), 0)
                .treeMap("map", Serializer.INTEGER, Serializer.BYTE_ARRAY)
                .open();
    }

    @Test
    void atLevelOneEarlierReleasesReadAStateThatWasCreatedReopenedOrCleared() throws IOException {
        for (int start = 0; start < 3; start++) {
            try (MapDbState state = open(directory)) {
                if (start == 2) {
                    state.clear();
                }
                fill(state, 50, 5_000 + start);
                commit(state, 1);
                map(state).put(50, new byte[5_000 + start]);
                commit(state, 1);

                int length = 5_000 + start;
                assertThat(readByMapDb(States.snapshot(state)).values())
                        .hasSize(51)
                        .allMatch(value -> value.length == length);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, RKS1", "2, RKS2"})
    void aStateLearnsTheLevelFromItsNode(int features, String format) throws IOException {
        try (TestCluster<Words> cluster = TestCluster.builder(1, id -> new Words(open(directory)))
                .configure((id, node) -> node.newestFeatures(features))
                .start()) {
            cluster.leader().propose(Bytes.utf8("a b")).join();
            cluster.leader().snapshot().join();
            cluster.await(
                    "the commit, which ends beside the snapshot",
                    () -> cluster.leader().status().snapshotIndex() > 0);
        }
        try (MapDbState state = open(directory)) {
            state.commit(state.position()).finish();
            assertThat(format(States.snapshot(state))).isEqualTo(format);
        }
    }

    @Test
    void aMapThatIsNotOpenCannotBeConvertedForLevelOne() throws IOException {
        try (MapDbState state = open(directory)) {
            fill(state, 10, 5_000);
            commit(state);
        }
        try (MapDbState state = open(directory)) {
            assertThatThrownBy(() -> commit(state, 1)).hasMessageContaining("Open all its sorted maps");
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
            commit(state, 2);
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
