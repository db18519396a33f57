package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.States.commit;
import static io.raftkit.storage.mapdb.States.commitIfDue;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.Serializer;

/** The directories of a hash map are stored next to each other, under ids that are reserved in advance. */
class HashMapPagesTest {
    /** A commit is due after 384 changed pages. */
    private static final int CACHE_BYTES = 3 << 20;

    private final Path directory = CrashFileSystem.create().directory("state");

    private static Map<Long, byte[]> map(MapDbState state) {
        return state.hashMap("map", Serializer.LONG, Serializer.BYTE_ARRAY);
    }

    /** The new values fill 125 pages. Scattered among the older values, their directories would be on 400 more. */
    @Test
    void newKeysChangeFewPagesBesidesThoseOfTheirValues() throws IOException {
        try (MapDbState state = MapDbState.open(directory, CACHE_BYTES)) {
            Map<Long, byte[]> map = map(state);
            for (long key = 0; key < 10_000; key++) {
                map.put(key, new byte[key < 5_000 ? 1_500 : 1]);
                commitIfDue(state);
            }
            commit(state);
            LongStream.range(10_000, 11_000).forEach(key -> map.put(key, new byte[480]));
            assertThat(state.isCommitDue()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noIdIsUsedTwiceAcrossRestartsAndFormats(boolean isOld) throws IOException {
        if (isOld) {
            OldFormats.EMPTY_STATE.copyTo(directory);
        }
        long next = 0;
        for (int start = 0; start < 4; start++) {
            try (MapDbState state = MapDbState.open(directory, CACHE_BYTES)) {
                Map<Long, byte[]> map = map(state);
                for (int i = 1; i <= 1_500; i++, next++) {
                    map.put(next, new byte[] {(byte) next});
                    if (i % 500 == 0) {
                        commit(state);
                    }
                }
                assertThat(LongStream.range(0, next).boxed())
                        .allMatch(key -> Arrays.equals(map.get(key), new byte[] {key.byteValue()}));
                assertThat(map).hasSize((int) next);
            }
        }
    }
}
