package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.States.commit;
import static io.raftkit.storage.mapdb.States.commitIfDue;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.Serializer;

/** The files and snapshots of a state follow its live data, whatever has happened to it. */
@Tag("full")
@Tag("stores")
@Execution(ExecutionMode.CONCURRENT)
class StateBoundsTest {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int CACHE_BYTES = 4 * MIB;

    /** About as many changes as a busy node applies between two commits by time. */
    private static final int CHANGES_PER_COMMIT = 10_000;

    private final Path directory = CrashFileSystem.create().directory("state");
    private final MapDbState state = MapDbState.open(directory, CACHE_BYTES);

    /** The factor for the length of each run. */
    int times() {
        return 1;
    }

    @AfterEach
    void close() {
        state.close();
    }

    private Map<Long, byte[]> map(boolean isSorted) {
        return isSorted
                ? state.map("map", Serializer.LONG, Serializer.BYTE_ARRAY)
                : state.hashMap("map", Serializer.LONG, Serializer.BYTE_ARRAY);
    }

    private void changed(long count) throws IOException {
        if (count % CHANGES_PER_COMMIT == 0 || state.isCommitDue()) {
            commit(state);
        }
    }

    private void assertFollows(long liveBytes) throws IOException {
        commit(state);
        assertThat(Files.size(directory.resolve("pages"))).isLessThan(3 * liveBytes + 32 * KIB);
        assertThat(States.bytesIn(directory)).isLessThan(3 * liveBytes + CACHE_BYTES + 2 * MIB);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneKeyThatIsPutAndRemovedTakesNoSpace(boolean isSorted) throws IOException {
        Map<Long, byte[]> map = map(isSorted);
        for (int i = 0; i < 100_000 * times(); i++) {
            map.put(1L, new byte[100]);
            map.remove(1L);
            changed(i);
        }
        assertFollows(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueAndItsSnapshotTakeTheSpaceOfItsEntries(boolean isSorted) throws IOException {
        Map<Long, byte[]> map = map(isSorted);
        byte[] value = Arrays.copyOf("consumed".getBytes(ISO_8859_1), 100);
        long end = 100_000L * times();
        for (long i = 0; i < end; i++) {
            map.put(i, value);
            map.remove(i - 1_000);
            changed(i);
        }
        assertFollows(1_000 * 108);

        map.clear();
        map.put(end, "waiting".getBytes(ISO_8859_1));
        commit(state);
        assertThat(new String(States.snapshot(state), ISO_8859_1))
                .hasSizeLessThan(4 * KIB)
                .contains("waiting")
                .doesNotContain("consumed");
    }

    /** Each value takes each size once, so no record fits into the space that another has left. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void valuesThatGrowTakeTheirLastSize(boolean isSorted) throws IOException {
        Map<Long, byte[]> map = map(isSorted);
        int steps = 25 * times();
        for (int step = 1; step <= steps; step++) {
            for (long key = 0; key < 200; key++) {
                map.put(key, new byte[20_000 * step / steps]);
                commitIfDue(state);
            }
        }
        assertFollows(200 * 20_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void spaceComesBackAfterMostEntriesWereRemoved(boolean isSorted) throws IOException {
        Map<Long, byte[]> map = map(isSorted);
        int count = 10_000 * times();
        for (long key = 0; key < count; key++) {
            map.put(key, new byte[100]);
            commitIfDue(state);
        }
        assertFollows(count * 108L);
        SplittableRandom random = new SplittableRandom(1);
        for (long key = 0; key < count; key++) {
            if (random.nextInt(100) > 0) {
                map.remove(key);
                commitIfDue(state);
            }
        }
        assertFollows(map.size() * 108L);
    }

    /** The journal has each page that a commit writes. */
    @Test
    void aSmallWriteBesideLargeValuesChangesFewPages() throws IOException {
        SortedStateMap<Long, byte[]> map = state.map("map", Serializer.LONG, Serializer.BYTE_ARRAY);
        for (long key = 0; key < 26; key++) {
            map.put(2 * key, new byte[MIB]);
            commit(state);
        }
        for (int i = 0; i < times(); i++) {
            map.put(2L * i + 1, new byte[1]);
            commit(state);
            assertThat(pagesInJournal()).isLessThanOrEqualTo(8);
        }
    }

    private int pagesInJournal() throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(directory.resolve("journal"))).getInt(12);
    }
}
