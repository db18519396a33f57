package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.testkit.files.CrashFileSystem;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mapdb.BTreeMap;
import org.mapdb.Serializer;

/**
 * The results in which MapDB's maps differ from {@code TreeMap}, as MapDbState.map lists them. Each is the same in all
 * releases and must stay so: members of two releases apply the same commands during an upgrade.
 */
class MapDifferencesTest {
    private final MapDbState state = MapDbState.open(CrashFileSystem.create().directory("state"));
    private final BTreeMap<String, String> map = state.map("map", Serializer.STRING, Serializer.STRING);

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void viewsHaveThreeFaults() {
        map.putAll(Map.of("b", "", "c", ""));

        assertThat(map.tailMap("c").higherKey("a")).isNull();
        assertThat(map.tailMap("c").descendingMap().lowerKey("a")).isNull();
        assertThat(Objects.requireNonNull(map.descendingMap()).comparator()).isSameAs(map.comparator());
        assertThatThrownBy(map.tailMap("c").descendingMap()::descendingMap).isInstanceOf(NullPointerException.class);
    }

    @Test
    void twoMethodsAnswerFalseIfTheyHaveAddedTheEntry() {
        assertThat(map.putIfAbsentBoolean("a", "")).isFalse();
        assertThat(map.entrySet().add(Map.entry("b", ""))).isFalse();
        assertThat(map.keySet()).containsExactly("a", "b");
    }

    @Test
    void entriesHaveHashCodesAndTextsOfTheirOwn() {
        map.put("a", "b");

        assertThat(map.hashCode()).isNotEqualTo(Map.of("a", "b").hashCode());
        assertThat(map.entrySet()).hasToString("[MapEntry[a=b]]");
    }

    @Test
    void onlySomeMethodsCompareArraysByContent() {
        BTreeMap<Long, byte[]> arrays = state.map("arrays", Serializer.LONG, Serializer.BYTE_ARRAY);
        arrays.put(1L, new byte[1]);

        assertThat(arrays.containsValue(new byte[1])).isFalse();
        assertThat(arrays.tailMap(0L).containsValue(new byte[1])).isTrue();
        assertThat(arrays.replace(1L, new byte[1], new byte[2])).isTrue();
        assertThat(arrays.remove(1L, new byte[2])).isTrue();
    }

    @Test
    void aPrefixThatEndsInTheHighestByteIncludesAShorterKey() {
        BTreeMap<byte[], Long> arrays = state.map("arrays", Serializer.BYTE_ARRAY, Serializer.LONG);
        arrays.put(new byte[] {2}, 0L);

        assertThat(arrays.prefixSubMap(new byte[] {1, -1}).size()).isOne();
    }

    @Test
    void anAsciiValueKeepsTheLowByteOfEachLetter() {
        BTreeMap<Long, String> texts = state.map("texts", Serializer.LONG, Serializer.STRING_ASCII);
        texts.put(1L, "\u0141");

        assertThat(texts.get(1L)).isEqualTo("A");
    }
}
