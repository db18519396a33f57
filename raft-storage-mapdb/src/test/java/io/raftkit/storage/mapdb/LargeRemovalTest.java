package io.raftkit.storage.mapdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.Serializer;

/** A removal needs little free space, however much it frees. */
class LargeRemovalTest {
    private static final int MIB = 1 << 20;
    private static final int COUNT = 400;

    private final CrashFileSystem disk = CrashFileSystem.create();

    private MapDbState open(Path directory) {
        return MapDbState.open(directory, 4 * MIB);
    }

    private static Map<Integer, byte[]> map(MapDbState state, boolean isSorted) {
        return isSorted
                ? state.map("map", Serializer.INTEGER, Serializer.BYTE_ARRAY)
                : state.hashMap("map", Serializer.INTEGER, Serializer.BYTE_ARRAY);
    }

    private static byte[] value(int key) {
        return Arrays.copyOf((key < COUNT / 2 ? "removed" : "kept " + key).getBytes(ISO_8859_1), 50_000);
    }

    private static boolean commitLeavesWork(MapDbState state) throws IOException {
        DurableStateMachine.Commit commit = state.commit(Bytes.utf8("position"));
        commit.finish();
        return commit.leavesWork();
    }

    private static void assertHalf(Map<Integer, byte[]> map) {
        assertThat(map.size()).isEqualTo(COUNT / 2);
        assertThat(IntStream.range(COUNT / 2, COUNT)).allMatch(key -> Arrays.equals(map.get(key), value(key)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSpaceComesBackInStepsAlsoAfterARestart(boolean isSorted) throws IOException {
        Path directory = disk.directory("state");
        byte[] snapshot;
        try (MapDbState state = open(directory)) {
            for (int key = 0; key < COUNT; key++) {
                map(state, isSorted).put(key, value(key));
                States.commitIfDue(state);
            }
            States.commit(state);
            disk.limit(disk.used() + 7 * MIB);
            IntStream.range(0, COUNT / 2).forEach(map(state, isSorted)::remove);

            assertThat(commitLeavesWork(state)).isTrue();
            snapshot = States.snapshot(state);
        }
        try (MapDbState state = open(directory)) {
            for (int commits = 0; commitLeavesWork(state); commits++) {
                assertThat(commits).isLessThan(10);
            }
            assertThat(Files.size(directory.resolve("pages"))).isLessThan(11 * MIB);
            assertHalf(map(state, isSorted));
        }
        assertThat(new String(snapshot, ISO_8859_1).indexOf("removed")).isNegative();
        try (MapDbState state = open(CrashFileSystem.create().directory("state"))) {
            state.restore(new ByteArrayInputStream(snapshot));
            assertThat(commitLeavesWork(state)).isFalse();
            assertHalf(map(state, isSorted));
        }
    }
}
