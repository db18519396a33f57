package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.States.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.mapdb.DB;
import org.mapdb.Serializer;

/** The collections of a state behave like those of the JDK while their records are merged, moved and migrated. */
class StateModelTest {
    private static final int CACHE_BYTES = 1 << 18;
    private static final int KEYS = 1_500;

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("state");
    private final NavigableMap<String, String> expected = new TreeMap<>();
    private MapDbState state = MapDbState.open(directory, CACHE_BYTES);

    @AfterEach
    void close() {
        state.close();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("raftkit.seeds", 2));
    }

    private SortedStateMap<String, String> sorted() {
        return state.map("sorted", Serializer.STRING, Serializer.STRING);
    }

    private Map<String, String> hashed() {
        return state.hashMap("hashed", Serializer.STRING, Serializer.STRING);
    }

    /** Small nodes give it many levels. */
    private NavigableSet<String> deep() {
        return state.db().treeSet("deep", Serializer.STRING).maxNodeSize(8).createOrOpen();
    }

    private static String key(int number) {
        return String.valueOf(10_000 + number);
    }

    @Tag("full")
    @Tag("stores")
    @ParameterizedTest
    @MethodSource("seeds")
    void collectionsKeepTheirEntries(int seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        if (seed % 2 == 0) {
            state.close();
            OldFormats.EMPTY_STATE.copyTo(directory);
            files.crashKeepingEverything();
            state = MapDbState.open(directory, CACHE_BYTES);
            for (int round = 0; round < 4; round++) {
                change(random, true);
            }
        }
        for (int round = 0; round < 14; round++) {
            change(random, round < 4 || random.nextBoolean());
            Commit commit = state.commit(Bytes.utf8("round " + round));
            if (random.nextInt(3) == 0) {
                change(random, random.nextBoolean());
                commit.finish();
                commit = state.commit(Bytes.utf8("round " + round));
            }
            commit.finish();
            try (DB frozen = state.freeze()) {
                assertSame(
                        frozen.treeMap("sorted", Serializer.STRING, Serializer.STRING)
                                .open(),
                        random);
            }
            if (random.nextInt(6) == 0) {
                state.restore(new ByteArrayInputStream(States.snapshot(state)));
                commit(state);
            } else if (random.nextInt(3) == 0) {
                state.close();
                files.crash(random);
                state = MapDbState.open(directory, CACHE_BYTES);
            }
            assertThat(state.verifier().verify()).isEmpty();
            state.db()
                    .treeMap("sorted", Serializer.STRING, Serializer.STRING)
                    .open()
                    .verify();
            assertSame(sorted(), random);
            assertThat(new HashMap<>(hashed())).isEqualTo(expected);
            assertThat(new ArrayList<>(deep())).isEqualTo(new ArrayList<>(expected.keySet()));
            assertThat(new ArrayList<>(deep().descendingSet())).isEqualTo(new ArrayList<>(expected.descendingKeySet()));
        }
    }

    /** Puts or removes most keys of a range. */
    private void change(SplittableRandom random, boolean puts) {
        NavigableSet<String> deep = deep();
        int first = Math.max(0, random.nextInt(-300, KEYS));
        for (int number = first, end = first + random.nextInt(puts ? 400 : KEYS); number < end; number++) {
            String key = key(number);
            if (random.nextInt(40) == 0) {
                continue;
            }
            if (puts) {
                int length = random.nextInt(400) == 0 ? 70_000 : random.nextInt(random.nextBoolean() ? 8 : 2_500);
                String value = String.valueOf(random.nextInt(10)).repeat(length);
                assertThat(sorted().put(key, value)).isEqualTo(expected.put(key, value));
                hashed().put(key, value);
                deep.add(key);
            } else {
                assertThat(sorted().remove(key)).isEqualTo(expected.remove(key));
                hashed().remove(key);
                deep.remove(key);
            }
        }
    }

    private void assertSame(NavigableMap<String, String> map, SplittableRandom random) {
        assertThat(new ArrayList<>(map.entrySet())).isEqualTo(new ArrayList<>(expected.entrySet()));
        for (int i = 0; i < 20; i++) {
            String key = key(random.nextInt(KEYS));
            assertThat(map.get(key)).isEqualTo(expected.get(key));
            assertThat(map.ceilingKey(key)).isEqualTo(expected.ceilingKey(key));
            assertThat(map.lowerKey(key)).isEqualTo(expected.lowerKey(key));
        }
    }

    private void fill(int count, int length) {
        IntStream.range(0, count).forEach(i -> sorted().put(key(i), "x".repeat(length)));
    }

    @Test
    void anIteratorMayRemoveEntriesWhileTheStateIsCommitted() throws IOException {
        fill(300, 1_000);
        List<String> seen = new ArrayList<>();
        for (Iterator<Map.Entry<String, String>> each = sorted().entrySet().iterator(); each.hasNext(); ) {
            seen.add(each.next().getKey());
            each.remove();
            if (seen.size() % 7 == 0) {
                commit(state);
            }
        }
        assertThat(seen).hasSize(300).isSorted();
    }

    @Test
    void anIteratorFailsIfItsEntriesAreLongGone() throws IOException {
        fill(300, 1_000);
        Iterator<String> values = sorted().values().iterator();
        sorted().clear();
        commit(state);
        assertThatThrownBy(() -> values.forEachRemaining(value -> {}))
                .isInstanceOf(ConcurrentModificationException.class);
    }

    @Test
    void stringKeysAreFoundByTheirPrefix() {
        List.of("a", "ab", "ab\uffff", "ab\uffffc", "ac").forEach(key -> sorted().put(key, ""));
        var own =
                state.db().treeMap("own", Serializer.STRING, Serializer.STRING).create();
        own.putAll(sorted());
        for (Function<String, Map<String, String>> prefixed :
                List.<Function<String, Map<String, String>>>of(sorted()::prefixSubMap, own::prefixSubMap)) {
            assertThat(prefixed.apply("ab").keySet()).containsExactly("ab", "ab\uffff", "ab\uffffc");
            assertThat(prefixed.apply("ab\uffff").keySet()).containsExactly("ab\uffff", "ab\uffffc");
            assertThat(prefixed.apply("").keySet()).hasSize(5);
        }
    }

    @Test
    void changesThatHaveLeftTheHeapSurviveACommitThatFails() throws IOException {
        commit(state);
        fill(100, 10_000);
        assertThat(temporaryFiles()).isEqualTo(1);
        files.limit(files.used() + 100_000);
        assertThatThrownBy(() -> commit(state)).isInstanceOf(IOException.class);
        fill(50, 10_001);
        files.limit(Long.MAX_VALUE);
        commit(state);
        assertThat(temporaryFiles()).isZero();

        state.close();
        state = MapDbState.open(directory, CACHE_BYTES);
        assertThat(sorted().values().stream().mapToInt(String::length).sum()).isEqualTo(1_000_050);
    }

    private long temporaryFiles() throws IOException {
        try (var all = Files.list(directory)) {
            return all.filter(file -> file.toString().endsWith(".frozen")).count();
        }
    }
}
