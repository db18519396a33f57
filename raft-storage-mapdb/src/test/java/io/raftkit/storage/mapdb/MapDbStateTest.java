package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.Serializer;

@Tag("full")
@Tag("stores")
class MapDbStateTest {
    private static final int CACHE_BYTES = 1 << 18;
    private static final int FLIPS = 1_500;

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("state");

    private MapDbState open() {
        return MapDbState.open(directory, CACHE_BYTES);
    }

    private static SortedStateMap<String, String> words(MapDbState state) {
        return state.map("words", Serializer.STRING, Serializer.STRING);
    }

    private static void fill(MapDbState state, int from, int to, String text) throws IOException {
        SortedStateMap<String, String> words = words(state);
        for (int i = from; i < to; i++) {
            words.put("word " + i, text + i);
            if (state.isCommitDue()) {
                state.commit(Bytes.utf8("until " + i)).finish();
            }
        }
        state.commit(Bytes.utf8("until " + to)).finish();
    }

    @Test
    void theCacheMayHaveNoLimit() throws IOException {
        try (MapDbState state = MapDbState.open(directory, Long.MAX_VALUE)) {
            words(state).put("first", "a");
            assertThat(state.isCommitDue()).isFalse();
            fill(state, 0, 1_000, "a");
        }
        try (MapDbState state = MapDbState.open(directory, Long.MAX_VALUE)) {
            assertThat(words(state).get("word 999")).isEqualTo("a999");
        }
    }

    @Test
    void changesAfterTheLastCommitAreLost() throws IOException {
        try (MapDbState state = open()) {
            fill(state, 0, 10, "a");
            words(state).put("word 5", "changed");
        }
        try (MapDbState state = open()) {
            assertThat(words(state)).hasSize(10).containsEntry("word 5", "a5");
            assertThat(state.position()).isEqualTo(Bytes.utf8("until 10"));
        }
    }

    /** The state has 40 times the size of the cache. */
    @Test
    void aStateMayBeLargerThanItsCache() throws IOException {
        String text = "x".repeat(1000);
        try (MapDbState state = open()) {
            fill(state, 0, 5_000, text);
        }
        try (MapDbState state = open()) {
            assertThat(state.sizeBytes()).isGreaterThan(10L * CACHE_BYTES);
            for (int i = 0; i < 5_000; i++) {
                assertThat(words(state).get("word " + i)).isEqualTo(text + i);
            }
        }
    }

    @Test
    void aFrozenStateStaysWhileLaterCommitsReplaceItsPages() throws IOException {
        try (MapDbState state = open()) {
            fill(state, 0, 2_000, "a");
            Map<String, String> expected = new TreeMap<>(words(state));
            try (DB frozen = state.freeze()) {
                fill(state, 500, 3_000, "b");
                fill(state, 0, 1_000, "c");
                assertThat(frozen.treeMap("words", Serializer.STRING, Serializer.STRING)
                                .open())
                        .containsExactlyEntriesOf(expected);
                assertThatThrownBy(() -> frozen.treeMap("words", Serializer.STRING, Serializer.STRING)
                                .open()
                                .put("word 1", "d"))
                        .isInstanceOf(UnsupportedOperationException.class);
            }
            assertThat(words(state)).hasSize(3_000).containsEntry("word 1", "c1");
        }
        try (var left = Files.list(directory)) {
            assertThat(left.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("state.lock", "checksums", "pages", "journal");
        }
    }

    /** The state has more pages than one chunk of the index of copies. */
    @Test
    void aCaptureKeepsOnlyThePagesThatItHasNotWrittenYet() throws IOException {
        String text = "x".repeat(2000);
        int count = 4_000;
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (MapDbState state = open()) {
            Map<Integer, String> values = numbered(state);
            IntStream.range(0, count).forEach(i -> values.put(i, text + "a"));
            state.commit(Bytes.EMPTY).finish();
            long size = state.sizeBytes();
            long half = size / 2;
            try (Capture capture = state.capture()) {
                capture.writeTo(new OutputStream() {
                    @Override
                    public void write(int value) throws IOException {
                        snapshot.write(value);
                        if (snapshot.size() == half) {
                            IntStream.range(0, count + 1_000).forEach(i -> values.put(i, text + "b"));
                            state.commit(Bytes.EMPTY).finish();
                        }
                    }
                });
                try (var copies = Files.newDirectoryStream(directory, "*.frozen")) {
                    assertThat(Files.size(copies.iterator().next())).isBetween(1L, size - half);
                }
            }
            state.restore(new ByteArrayInputStream(snapshot.toByteArray()));
            assertThat(List.copyOf(numbered(state).values())).hasSize(count).containsOnly(text + "a");
        }
    }

    private static Map<Integer, String> numbered(MapDbState state) {
        return state.hashMap("numbered", Serializer.INTEGER, Serializer.STRING);
    }

    /** Pages that were read before their commit was written must not change with it either. */
    @Test
    void aFrozenStateStaysAlsoIfItIsReadBeforeItsCommitIsWritten() throws IOException {
        try (MapDbState state = open()) {
            fill(state, 0, 20, "a");
            words(state).put("word 1", "last");
            DurableStateMachine.Commit commit = state.commit(Bytes.utf8("last"));
            try (DB frozen = state.freeze()) {
                BTreeMap<String, String> words = frozen.treeMap("words", Serializer.STRING, Serializer.STRING)
                        .open();
                assertThat(words).hasSize(20).containsEntry("word 1", "last");
                commit.finish();
                fill(state, 0, 30, "b");
                assertThat(words).hasSize(20).containsEntry("word 1", "last");
            }
        }
    }

    @Test
    void aFlippedBitIsDetectedAndNamed() throws IOException {
        Map<String, String> expected;
        try (MapDbState state = open()) {
            fill(state, 0, 1_000, "a");
            expected = new TreeMap<>(words(state));
        }
        SplittableRandom random = new SplittableRandom(1);
        int detected = 0;
        for (String name : new String[] {"pages", "checksums", "journal"}) {
            Path file = directory.resolve(name);
            for (int i = 0; i < FLIPS / 3; i++) {
                long bit = random.nextLong(Files.size(file) * Byte.SIZE);
                files.flip(file, bit);
                detected += isDetected(name, expected) ? 1 : 0;
                files.flip(file, bit);
            }
        }
        assertThat(detected).isGreaterThan(50);
    }

    /** Whether reading fails. If not, the bit was in a part of the file that holds nothing. */
    private boolean isDetected(String file, Map<String, String> expected) {
        try (MapDbState state = open()) {
            assertThat(words(state)).as("with a flipped bit in " + file).containsExactlyEntriesOf(expected);
            return false;
        } catch (StorageException damage) {
            assertThat(damage)
                    .hasMessageMatching("the state is damaged: .* in /state/" + file + ", bytes \\d+ to \\d+.*");
            return true;
        }
    }

    /** It must not count as a torn write once pages are being replaced: they would belong to two commits. */
    @Test
    void damageToTheJournalIsNamedIfACrashHasMadeItNecessary() throws IOException {
        int named = 0;
        boolean hasCrashed = true;
        for (long change = 0; hasCrashed; change++) {
            Path own = files.directory("state" + change);
            hasCrashed = crashesInSecondCommit(own, change);
            files.flip(own.resolve("journal"), 1_000);

            MapDbState opened;
            try {
                opened = MapDbState.open(own, CACHE_BYTES);
            } catch (StorageException damage) {
                assertThat(damage).hasMessageContaining("the last commit in " + own + "/journal, bytes 0 to");
                named++;
                continue;
            }
            try (MapDbState state = opened) {
                String text = state.position().equals(Bytes.utf8("until 300")) ? "a" : "b";
                assertThat(words(state).values()).hasSize(300).allMatch(value -> value.startsWith(text));
            }
        }
        assertThat(named).isPositive();
    }

    private boolean crashesInSecondCommit(Path own, long changes) throws IOException {
        try (MapDbState state = MapDbState.open(own)) {
            fill(state, 0, 300, "a");
            IntStream.range(0, 300).forEach(i -> words(state).put("word " + i, "b" + i));
            files.powerOffAfter(changes);
            state.commit(Bytes.utf8("second")).finish();
        } catch (IOException | StorageException e) {
            assertThat(files.isPoweredOff()).as("the power is off after %s", e).isTrue();
        }
        boolean hasCrashed = files.isPoweredOff();
        files.crashKeepingEverything();
        return hasCrashed;
    }

    @Test
    void setsAreCommittedWithTheMaps() throws IOException {
        try (MapDbState state = open()) {
            sets(state).forEach(set -> set.add("committed"));
            fill(state, 0, 10, "a");
            sets(state).forEach(set -> set.add("lost"));
        }
        files.crashKeepingEverything();
        try (MapDbState state = open()) {
            assertThat(sets(state)).allSatisfy(set -> assertThat(set).containsExactly("committed"));
        }
    }

    private static List<Set<String>> sets(MapDbState state) {
        return List.of(
                state.db().treeSet("sorted", Serializer.STRING).createOrOpen(),
                state.db().hashSet("hashed", Serializer.STRING).createOrOpen());
    }

    @Test
    void theDirectoryOfARocksDbStateIsRefused() throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve("current"), "db-1");
        assertThatThrownBy(this::open).hasMessageContaining("it is a RocksDbState");
    }

    @Test
    void aDirectoryHasOneUser() {
        try (MapDbState first = open()) {
            assertThat(first.position()).isEqualTo(Bytes.EMPTY);
            assertThatThrownBy(this::open).hasMessageContaining("is already open in this process");
        }
    }

    /** No command need ever read that page, but no follower could receive the state. */
    @Test
    void damageThatASnapshotFindsFailsTheNextCommit() throws IOException {
        try (MapDbState state = open()) {
            fill(state, 0, 10, "a");
            files.flip(directory.resolve("pages"), 800);

            try (Capture capture = state.capture()) {
                assertThatThrownBy(() -> capture.writeTo(OutputStream.nullOutputStream()))
                        .hasMessageContaining("page 0 in /state/pages");
            }

            assertThatThrownBy(() -> state.commit(Bytes.EMPTY)).hasMessageContaining("page 0 in /state/pages");
        }
    }

    /** Otherwise a log on the same disk would wait for all of it. Each page goes to the journal and to its place. */
    @Test
    void aLargeCommitIsSyncedInSteps() throws IOException {
        try (MapDbState state = MapDbState.open(directory)) {
            IntStream.range(0, 8).forEach(i -> numbered(state).put(i, "x".repeat(1 << 20)));
            long before = files.syncs();

            state.commit(Bytes.EMPTY).finish();

            assertThat(files.syncs() - before).isGreaterThanOrEqualTo(16);
        }
    }

    /** Most pages of a restored state are no longer on the heap when its first commit is tried again. */
    @Test
    void aRestoredStateIsWholeWhicheverSyncFails() throws IOException {
        String text = "x".repeat(8000);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (MapDbState state = open()) {
            IntStream.range(0, 300).forEach(i -> numbered(state).put(i, text));
            state.commit(Bytes.utf8("captured")).finish();
            try (Capture capture = state.capture()) {
                capture.writeTo(snapshot);
            }
        }
        assertThat(snapshot.size()).isGreaterThan(1 << 20);
        for (long sync = 0; sync == files.failedSyncs(); sync++) {
            boolean isCommitted = false;
            try (MapDbState state = open()) {
                files.failSyncAfter(sync);
                state.restore(new ByteArrayInputStream(snapshot.toByteArray()));
                try {
                    state.commit(Bytes.utf8("restored")).finish();
                } catch (IOException e) {
                    state.commit(Bytes.utf8("restored")).finish();
                }
                isCommitted = true;
            } catch (StorageException e) {
                assertThat(files.failedSyncs()).isGreaterThan(sync);
                assertThat(e).hasMessageContaining("the state in /state cannot be");
            }
            files.failSyncAfter(Long.MAX_VALUE / 2);
            files.crashKeepingNothing();

            try (MapDbState state = open()) {
                assertThat(List.copyOf(numbered(state).values())).hasSize(300);
                if (isCommitted) {
                    assertThat(state.position()).isEqualTo(Bytes.utf8("restored"));
                }
            }
        }
    }
}
