package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A map whose nodes have {@link KeyHeads} finds and orders its keys as a {@code TreeMap} does. */
class KeyHeadsTest {
    /** The limits of a head's seven bits and of a byte, lone surrogates, and characters that sort after those. */
    private static final String CHARS = "\0\1ab~\u007f\u0080\u00ff\u0100\ud83d\ude00\ue000\uffff";

    private static final long[] EDGES = {Long.MIN_VALUE, Integer.MIN_VALUE, 0, Integer.MAX_VALUE, Long.MAX_VALUE};

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7, 29, 31, 32, 33, 100})
    void stringsWithACommonPrefixOf(int length) {
        for (int alphabet : new int[] {2, 4, 6, CHARS.length()}) {
            assertLikeTreeMap(random -> {
                StringBuilder key = new StringBuilder("a".repeat(random.nextInt(20) == 0 ? length / 2 : length));
                random.ints(random.nextInt(10), 0, alphabet).forEach(each -> key.append(CHARS.charAt(each)));
                return key.toString();
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 11, 13, 16, 32, 62})
    void numbersThatDifferInSoManyBits(int bits) {
        Function<Random, Long> near =
                random -> EDGES[random.nextInt(EDGES.length)] + random.nextLong(-1L << bits, 1L << bits);
        assertLikeTreeMap(near);
        assertLikeTreeMap(near.andThen(Long::intValue));
    }

    @Test
    void keysThatAscendOrDescendBeyondTheRangeOfTheirNode() {
        for (long step : new long[] {1, -1, 9, 31, -31, 1L << 50}) {
            long[] last = {0};
            assertLikeTreeMap(random -> random.nextBoolean() ? (last[0] += step) : last[0] - random.nextInt(40));
        }
    }

    @Test
    @SuppressWarnings({"unchecked", "rawtypes"}) // the compiler would refuse the key
    void anIntegerIsNotTakenForALong() {
        List<Long> keys = LongStream.range(0, 1000).boxed().toList();
        PersistentMap map = PersistentMap.ofSorted(keys, keys);
        assertThatExceptionOfType(ClassCastException.class).isThrownBy(() -> map.get(500));
    }

    /** Grows a map and shrinks it again, so that its nodes split and merge. */
    private static <K extends Comparable<? super K>> void assertLikeTreeMap(Function<Random, K> keys) {
        Random random = new Random(1);
        PersistentMap<K, Integer> map = PersistentMap.empty();
        NavigableMap<K, Integer> model = new TreeMap<>();
        for (int i = 0; i < 6000; i++) {
            K key = keys.apply(random);
            assertThat(map.get(key)).isEqualTo(model.get(key));
            K present = model.floorKey(key);
            if (present != null && random.nextInt(5) < (i < 4000 ? 1 : 4)) {
                assertThat(map.get(present)).isEqualTo(model.remove(present));
                map = map.without(present);
            } else {
                map = map.with(key, i);
                model.put(key, i);
            }
            if (i % 500 == 499) {
                List<Map.Entry<K, Integer>> tail = new ArrayList<>();
                map.from(key).forEach(tail::add);
                assertThat(tail).isEqualTo(List.copyOf(model.tailMap(key).entrySet()));
                assertThat(model.keySet().stream().map(map::get).toList()).isEqualTo(List.copyOf(model.values()));
            }
        }
    }
}
