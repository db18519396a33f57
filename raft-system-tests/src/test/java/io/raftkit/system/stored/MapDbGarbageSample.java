package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.storage.mapdb.MapDbState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.mapdb.Serializer;

/** A MapDB state with records left to delete and escaped keys, and its snapshot of single records. */
final class MapDbGarbageSample implements Sample {
    private static final int KEYS = 300;

    @Override
    public void write(Path directory) throws Exception {
        try (MapDbState state = open(directory.resolve("state"))) {
            IntStream.range(0, KEYS).forEach(number -> map(state).put(key(number), value(number)));
            commitLeavesWork(state);
            IntStream.range(0, KEYS / 2).forEach(number -> map(state).remove(key(number)));
            assertThat(commitLeavesWork(state)).isTrue();
            try (Capture capture = state.capture();
                    OutputStream target = Files.newOutputStream(directory.resolve("snapshot"))) {
                capture.writeTo(target);
            }
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        Path pages = directory.resolve("state/pages");
        long withGarbage = Files.size(pages);
        try (MapDbState state = open(directory.resolve("state"))) {
            Eventually.holds("the deletion of all garbage", () -> !commitLeavesWork(state));
            assertSecondHalf(state);
        }
        assertThat(Files.size(pages)).isLessThan(withGarbage - (1 << 20));
        try (MapDbState state = open(directory.resolve("restored"));
                InputStream source = Files.newInputStream(directory.resolve("snapshot"))) {
            state.restore(source);
            assertSecondHalf(state);
        }
    }

    private static void assertSecondHalf(MapDbState state) {
        assertThat(map(state).size()).isEqualTo(KEYS / 2);
        assertThat(IntStream.range(KEYS / 2, KEYS))
                .allMatch(number -> Arrays.equals(map(state).get(key(number)), value(number)));
    }

    private static boolean commitLeavesWork(MapDbState state) throws IOException {
        DurableStateMachine.Commit commit = state.commit(Bytes.utf8("position"));
        commit.finish();
        return commit.leavesWork();
    }

    private static MapDbState open(Path directory) {
        return MapDbState.open(directory, 4 << 20);
    }

    private static Map<String, byte[]> map(MapDbState state) {
        return state.map("map", Serializer.STRING_ASCII, Serializer.BYTE_ARRAY);
    }

    private static String key(int number) {
        return "€" + number;
    }

    private static byte[] value(int number) {
        return Arrays.copyOf(Bytes.utf8("value " + number).toByteArray(), 50_000);
    }
}
