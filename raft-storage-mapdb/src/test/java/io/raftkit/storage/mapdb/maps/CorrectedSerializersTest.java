package io.raftkit.storage.mapdb.maps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.NavigableSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.mapdb.DB;
import org.mapdb.Serializer;
import org.mapdb.Store;
import org.mapdb.StoreTrivial;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;
import org.mapdb.serializer.SerializerCompressionWrapper;
import org.mapdb.serializer.SerializerStringDelta2;

/** Corrected serializers and MapDB's own, with which old states were stored, read each other's maps. */
class CorrectedSerializersTest {
    private static final List<String> NAMES = IntStream.range(100, 132)
            .mapToObj(i -> "user/" + i + (i == 103 ? "/ren\u00e9" : "/rene"))
            .toList();

    private final Store store = new StoreTrivial();

    private NavigableSet<String> open(GroupSerializer<String> keys, boolean exists) {
        return new DB(store, exists, true, getClass().getClassLoader(), 0)
                .treeSet("set", keys)
                .createOrOpen();
    }

    @Test
    void keysThatAnEarlierReleaseHasGarbledAreFoundAgain() {
        NavigableSet<String> released = open(new SerializerStringDelta2(), false);
        released.addAll(NAMES);
        assertThat(released.containsAll(NAMES)).isFalse();

        assertThat(open(CorrectedSerializers.ofSortedKeys(Serializer.STRING_DELTA2), true)
                        .containsAll(NAMES))
                .isTrue();
    }

    @Test
    void anEarlierReleaseFindsAllKeysBesideAnAccent() {
        open(CorrectedSerializers.ofSortedKeys(Serializer.STRING_DELTA2), false).addAll(NAMES);

        assertThat(open(Serializer.STRING_DELTA2, true).containsAll(NAMES)).isTrue();
    }

    @Test
    void anEarlierReleaseFindsTheNeighboursOfAKeyThatIsNotAscii() {
        NavigableSet<String> corrected = open(CorrectedSerializers.ofSortedKeys(Serializer.STRING_ASCII), false);
        corrected.addAll(NAMES);
        corrected.add("user/11\u0100");

        assertThat(open(Serializer.STRING_ASCII, true).containsAll(NAMES)).isTrue();
    }

    /** No JVM lets a record's fields change. */
    @Test
    void aRefusedChangeOfAFinalFieldNamesTheFlag() {
        assertThatThrownBy(() -> Internals.setFinal(new TreeNode(0, 0, "", ""), "keys", "other"))
                .hasMessageContaining("--enable-final-field-mutation=ALL-UNNAMED");
    }

    /** So {@link StateDb} changes no final field of a map that was constructed with it. */
    @Test
    void aCorrectedSerializerNeedsNoCorrection() {
        for (GroupSerializer<?> keys : List.of(
                Serializer.STRING,
                Serializer.STRING_DELTA2,
                Serializer.DOUBLE_ARRAY,
                new SerializerCompressionWrapper<>(Serializer.STRING_ASCII),
                new SerializerCompressionDeflateWrapper<>(Serializer.STRING))) {
            GroupSerializer<?> corrected = CorrectedSerializers.ofSortedKeys(keys);
            assertThat(CorrectedSerializers.ofSortedKeys(corrected)).isEqualTo(corrected);
        }
    }
}
