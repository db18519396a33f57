package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.States.commit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.BTreeMap;
import org.mapdb.DB.TreeMapSink;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.GroupSerializerObjectArray;
import org.mapdb.serializer.SerializerArrayTuple;
import org.mapdb.serializer.SerializerCompressionWrapper;

/** A commit merges the leaves of sorted maps that have become sparse. */
@Tag("full")
@Tag("stores")
class SparseLeavesTest {
    private static final int KEPT = 1_000;

    /** Two share a leaf. */
    private static final int REMOVED = 40_000;

    /** Counts how often a value of true is read. */
    private static final class Flags extends GroupSerializerObjectArray<Boolean> {
        private int reads;

        @Override
        public void serialize(DataOutput2 output, Boolean value) throws IOException {
            output.writeBoolean(value);
        }

        @Override
        public Boolean deserialize(DataInput2 input, int available) throws IOException {
            boolean value = input.readBoolean();
            reads += value ? 1 : 0;
            return value;
        }
    }

    /** They are more than the map keeps the ids of. */
    @ParameterizedTest
    @ValueSource(ints = {-REMOVED, KEPT})
    void theRestOfTheMapIsNotRead(int first) throws IOException {
        try (MapDbState state = MapDbState.open(CrashFileSystem.create().directory("state"))) {
            Flags flags = new Flags();
            BTreeMap<Integer, Boolean> map = state.db()
                    .treeMap("map", Serializer.INTEGER, flags)
                    .maxNodeSize(6)
                    .create();
            IntStream.range(0, KEPT).forEach(key -> map.put(key, true));
            commit(state);
            int bytes = States.snapshot(state).length;

            IntStream.range(first, first + REMOVED).forEach(key -> map.put(key, false));
            IntStream.range(first, first + REMOVED).forEach(map::remove);
            flags.reads = 0;
            commit(state);

            assertThat(flags.reads).isLessThan(KEPT);
            assertThat(States.snapshot(state).length).isLessThan(bytes + 2_000);
            assertThat(map.size()).isEqualTo(KEPT);
            map.verify();
        }
    }

    /** These keep a group in forms of their own. MapDB's delta serializers are for keys only. */
    @Test
    void mapsThatWereLoadedInBulkAreMergedWithEachKindOfSerializer() throws IOException {
        IntFunction<String> text = number -> (10_000 + number) + "\u20ac".repeat(number % 7 == 0 ? 400 : number % 2);
        check(Serializer.STRING_DELTA, Serializer.STRING, text);
        check(Serializer.STRING_DELTA2, Serializer.STRING, text);
        check(new SerializerCompressionWrapper<>(Serializer.STRING), text);
        check(
                Serializer.BYTE_ARRAY_DELTA,
                Serializer.BYTE_ARRAY,
                number -> text.apply(number).getBytes(UTF_8));
        check(
                Serializer.BYTE_ARRAY_DELTA2,
                Serializer.BYTE_ARRAY,
                number -> text.apply(number).getBytes(UTF_8));
        check(Serializer.LONG_DELTA, Serializer.LONG, number -> (long) number);
        check(Serializer.UUID, number -> new UUID(0, number));
        check(new SerializerArrayTuple(Serializer.INTEGER, Serializer.STRING), number ->
                new Object[] {number / 9, text.apply(number)});
    }

    private static <T> void check(GroupSerializer<T> serializer, IntFunction<T> ascending) throws IOException {
        check(serializer, serializer, ascending);
    }

    private static <T> void check(GroupSerializer<T> keys, GroupSerializer<T> values, IntFunction<T> ascending)
            throws IOException {
        try (MapDbState state = MapDbState.open(CrashFileSystem.create().directory("state"))) {
            TreeMapSink<T, T> sink = state.db().treeMap("map", keys, values).createFromSink();
            TreeSet<Integer> numbers =
                    new TreeSet<>(IntStream.range(0, 600).boxed().toList());
            numbers.forEach(number -> sink.put(ascending.apply(number), ascending.apply(number)));
            BTreeMap<T, T> map = sink.create();
            SplittableRandom random = new SplittableRandom(1);
            for (int round = 0; round < 6; round++) {
                int first = round == 0 ? 0 : random.nextInt(400);
                for (int number = first; number < first + 250; number++) {
                    if (round % 3 == 2 || random.nextInt(20) == 0) {
                        map.put(ascending.apply(number), ascending.apply(number));
                        numbers.add(number);
                    } else {
                        map.remove(ascending.apply(number));
                        numbers.remove(number);
                    }
                }
                commit(state);
                Object[] expected = numbers.stream().map(ascending::apply).toArray();
                assertThat(map.keySet().toArray()).isEqualTo(expected);
                assertThat(map.values().toArray()).isEqualTo(expected);
                assertThat(numbers).allMatch(number -> map.containsKey(ascending.apply(number)));
            }
        }
    }
}
