package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.mapdb.Serializer;
import org.mapdb.serializer.SerializerArray;
import org.mapdb.serializer.SerializerArrayDelta;
import org.mapdb.serializer.SerializerArrayTuple;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;
import org.mapdb.serializer.SerializerCompressionWrapper;

/** The calls to which MapDB's own maps give wrong answers. */
class MapViewsTest {
    private final Path directory = CrashFileSystem.create().directory("state");
    private MapDbState state = MapDbState.open(directory);

    @AfterEach
    void close() {
        state.close();
    }

    private SortedStateMap<Long, Long> numbers(long... keys) {
        SortedStateMap<Long, Long> map = state.map("numbers", Serializer.LONG, Serializer.LONG);
        LongStream.of(keys).forEach(key -> map.put(key, key));
        return map;
    }

    @Test
    void aSearchFromOutsideAViewFindsItsNearestKey() {
        var view = numbers(5, 10, 20, 30).subMap(10L, 30L);

        assertThat(view.higherKey(0L)).isEqualTo(10);
        assertThat(view.descendingMap().lowerKey(0L)).isEqualTo(10);
        assertThat(view.descendingMap().higherKey(40L)).isEqualTo(20);
    }

    @Test
    void aDescendingViewIsCopiedAndReversed() {
        var descending = numbers(5, 10, 20).descendingMap();

        assertThat(new TreeMap<>(descending).get(20L)).isEqualTo(20);
        assertThat(descending.headMap(5L).descendingMap().keySet()).containsExactly(10L, 20L);
        assertThat(descending.keySet().stream().sorted()).containsExactly(5L, 10L, 20L);
        assertThat(descending).hasToString("{20=20, 10=10, 5=5}").hasSameHashCodeAs(new HashMap<>(descending));
    }

    @Test
    void aDescendingIteratorPassesLeavesThatSplitAheadOfIt() {
        SortedStateMap<Long, Long> map =
                numbers(LongStream.range(0, 200).map(key -> key * 1_000).toArray());
        List<Long> seen = new ArrayList<>();
        for (long key : map.descendingKeySet()) {
            if (seen.isEmpty()) {
                numbers(LongStream.range(1, 1_000).toArray());
            }
            seen.add(key);
        }

        assertThat(seen).isSortedAccordingTo(Comparator.reverseOrder()).doesNotHaveDuplicates();
        assertThat(seen).filteredOn(key -> key % 1_000 == 0).hasSize(200);
    }

    @ParameterizedTest
    @CsvSource({"SMALL_NODES, false", "HASHED, false", "HASHED, true"})
    void forEachVisitsEachUntouchedKeyOnceWhileOthersComeAndGo(MapComparisonTest.Kind kind, boolean hasOldFormat)
            throws IOException {
        if (hasOldFormat) {
            state.close();
            state = MapDbState.open(
                    OldFormats.EMPTY_STATE.copyTo(CrashFileSystem.create().directory("old")));
        }
        Map<Object, Object> map = kind.open(state, Sample.NUMBER, Sample.NUMBER);
        IntStream.range(0, 3_000).forEach(key -> map.put(key, key));
        Map<Object, Object> model = new HashMap<>(map);
        SplittableRandom random = new SplittableRandom(0);
        List<Object> seen = new ArrayList<>();

        map.forEach((key, value) -> {
            assertThat(value).isEqualTo(key);
            seen.add(key);
            for (int i = 0; i < 4; i++) {
                int odd = 2 * random.nextInt(2_000) + 1;
                assertThat(i == 0 ? map.put(odd, odd) : map.remove(odd))
                        .isEqualTo(i == 0 ? model.put(odd, odd) : model.remove(odd));
            }
        });
        States.commit(state);

        assertThat(seen)
                .doesNotHaveDuplicates()
                .filteredOn(key -> (int) key % 2 == 0)
                .hasSize(1_500);
        assertThat(new HashMap<>(map)).isEqualTo(model);
    }

    @Test
    void anEntrySetAddsNothing() {
        assertThatThrownBy(() -> numbers().entrySet().add(Map.entry(1L, 1L)))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void valuesAreComparedByTheirSerializer() {
        for (Map<Long, byte[]> map : List.<Map<Long, byte[]>>of(
                state.map("sorted", Serializer.LONG, Serializer.BYTE_ARRAY),
                state.hashMap("hashed", Serializer.LONG, Serializer.BYTE_ARRAY))) {
            LongStream.rangeClosed(1, 5).forEach(key -> map.put(key, new byte[(int) key]));

            assertThat(map.containsValue(new byte[1])).isTrue();
            assertThat(Stream.<Object>of(new byte[9], "text").anyMatch(map::containsValue))
                    .isFalse();
            assertThat(Stream.generate(map::hashCode).limit(2).distinct()).hasSize(1);
            assertThat(map.replace(1L, new byte[1], new byte[9])).isTrue();
            assertThat(map.remove(1L, new byte[9])).isTrue();
            assertThat(map.values().remove(new byte[2])).isTrue();
            assertThat(map.entrySet().removeAll(List.of(Map.entry(3L, new byte[3]))))
                    .isTrue();
            assertThat(map.entrySet().retainAll(List.of(Map.entry(4L, new byte[4]))))
                    .isTrue();
            assertThat(map).containsOnlyKeys(4L);
        }
    }

    @Test
    void aPrefixOfAnArrayMayBeEmptyOrEndInTheHighestElement() {
        SortedStateMap<byte[], Long> bytes = state.map("bytes", Serializer.BYTE_ARRAY, Serializer.LONG);
        bytes.put(new byte[] {1, -1, 7}, 1L);
        bytes.put(new byte[] {2}, 2L);
        bytes.put(new byte[] {-1, -1}, 3L);
        SortedStateMap<int[], Long> ints = state.map("ints", Serializer.INT_ARRAY, Serializer.LONG);
        ints.put(new int[] {2}, 2L);

        assertThat(bytes.prefixSubMap(new byte[] {1, -1}).values()).containsExactly(1L);
        assertThat(bytes.prefixSubMap(new byte[] {-1}).values()).containsExactly(3L);
        assertThat(bytes.prefixSubMap(new byte[0]).values()).containsExactly(1L, 2L, 3L);
        assertThat(ints.prefixSubMap(new int[] {1, Integer.MAX_VALUE})).isEmpty();
    }

    @Test
    void aMapWithSettingsIsCreatedThroughTheDatabase() {
        state.db()
                .treeMap("numbers", Serializer.LONG, Serializer.LONG)
                .valuesOutsideNodesEnable()
                .counterEnable()
                .create();

        assertThat(numbers(1, 2, 3).descendingMap().headMap(1L).values()).containsExactly(3L, 2L);
    }

    @ParameterizedTest
    @EnumSource
    void theAsciiSerializerKeepsAnyText(MapComparisonTest.Kind kind) throws IOException {
        String name = "\u0418\u0432\u00ff".repeat(40);
        var ascii = Serializer.STRING_ASCII;
        for (Sample sample : List.of(
                Sample.of("plain", ascii, n -> name),
                Sample.of("LZF", new SerializerCompressionWrapper<>(ascii), n -> name),
                Sample.of("Deflate", new SerializerCompressionDeflateWrapper<>(ascii), n -> name),
                Sample.of("array", new SerializerArray<>(ascii, String.class), n -> new String[] {name}),
                Sample.of("deltas", new SerializerArrayDelta<>(ascii), n -> new Object[] {name}),
                Sample.of("tuple", new SerializerArrayTuple(Serializer.LONG, ascii), n -> new Object[] {1L, name}))) {
            Object text = sample.objects().apply(0);
            state.clear();
            kind.open(state, sample, sample).put(text, text);
            States.commit(state);
            state.close();
            state = MapDbState.open(directory);

            Map<Object, Object> map = kind.open(state, sample, sample);
            assertThat(new Object[] {map.keySet().iterator().next(), map.get(text)})
                    .as(sample.name())
                    .isEqualTo(new Object[] {text, text});
        }
    }

    @Test
    void removeAllLetsALargerSetDecideWhatIsEqual() {
        Set<String> banned = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        banned.addAll(List.of("bob", "eve"));
        for (Map<String, Long> map : List.<Map<String, Long>>of(
                new TreeMap<>(),
                state.map("sorted", Serializer.STRING, Serializer.LONG),
                state.hashMap("hashed", Serializer.STRING, Serializer.LONG))) {
            map.putAll(Map.of("alice", 1L, "Bob", 2L, "eve", 3L));

            map.keySet().removeAll(banned);
            assertThat(map).containsOnlyKeys("alice", "Bob");

            map.keySet().removeAll(banned);
            assertThat(map).containsOnlyKeys("alice");
        }
    }
}
