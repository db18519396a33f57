package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.storage.mapdb.maps.StateMaps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.DB;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.Store;
import org.mapdb.StoreTrivial;
import org.mapdb.serializer.GroupSerializerObjectArray;

/** Keys are found in every process, and functions that compute values are called once. */
class StateMapsTest {
    private static final Serializer<Key> KEYS = new AsText<>(
            key -> key.owner() + " " + Objects.toString(key.day(), ""),
            text -> new Key(
                    text.split(" ", -1)[0], text.endsWith(" ") ? null : DayOfWeek.valueOf(text.split(" ", -1)[1])));

    @TempDir
    private Path directory;

    private final AtomicInteger calls = new AtomicInteger();

    private record Key(String owner, @Nullable DayOfWeek day) {}

    private static final class AsText<T> extends GroupSerializerObjectArray<T> {
        private final Function<T, String> write;
        private final Function<String, T> read;

        AsText(Function<T, String> write, Function<String, T> read) {
            this.write = write;
            this.read = read;
        }

        @Override
        public void serialize(DataOutput2 output, T value) throws IOException {
            output.writeUTF(write.apply(value));
        }

        @Override
        public T deserialize(DataInput2 input, int bytes) throws IOException {
            return read.apply(input.readUTF());
        }
    }

    /** The keys as the fixture has them. */
    private static final class ReleasedKeys implements Serializer<Key> {
        @Override
        public void serialize(DataOutput2 output, Key key) throws IOException {
            output.writeUTF(key.owner());
            output.writeUTF(Objects.toString(key.day(), ""));
        }

        @Override
        public Key deserialize(DataInput2 input, int bytes) throws IOException {
            String owner = input.readUTF();
            String day = input.readUTF();
            return new Key(owner, day.isEmpty() ? null : DayOfWeek.valueOf(day));
        }
    }

    /** Has a {@code hashCode()} that the test changes, as another process would, without a field that shows it. */
    private record Salted(String name, @Nullable DayOfWeek day) {
        static final AtomicInteger SALT = new AtomicInteger();

        @Override
        public int hashCode() {
            return name.hashCode() + SALT.get();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Salted that && name.equals(that.name);
        }
    }

    /** Has neither {@code equals} nor {@code hashCode}. */
    private static final class Box {
        final String content;

        Box(String content) {
            this.content = content;
        }
    }

    /**
     * Written by the release 9a67eb78 in two processes. The first put 100 keys into each of "enums" and "plain"; the
     * second did not find k0 in "enums", and added it again.
     */
    private void copyReleasedState() throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream("/released-state.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Files.copy(zip, directory.resolve(entry.getName()));
            }
        }
    }

    @Test
    @SuppressWarnings("unchecked") // Serializer.JAVA is raw
    void theKeysOfAReleasedStateAreFound() throws IOException {
        copyReleasedState();
        for (int start = 0; start < 2; start++) {
            try (MapDbState state = MapDbState.open(directory)) {
                Map<Key, Long> enums = state.hashMap("enums", new ReleasedKeys(), Serializer.LONG);
                Map<Key, Long> plain = state.hashMap("plain", new ReleasedKeys(), Serializer.LONG);
                assertThat(enums).hasSize(100);
                for (int i = 0; i < 100; i++) {
                    assertThat(enums.get(new Key("k" + i, DayOfWeek.of(i % 7 + 1))))
                            .isEqualTo(i);
                    assertThat(plain.get(new Key("k" + i, null))).isEqualTo(i);
                }
                assertThat(plain.keySet().stream().map(Key::owner))
                        .as("the order of that release")
                        .startsWith("k46", "k92", "k71", "k5", "k67");

                Map<Object, long[]> java = state.hashMap("java", Serializer.JAVA, Serializer.LONG_ARRAY);
                assertThat(java.computeIfPresent(DayOfWeek.MONDAY, this::increment))
                        .containsExactly(2 + start);
                state.map("bytes", Serializer.STRING, Serializer.BYTE_ARRAY).compute("a", (key, value) -> {
                    count();
                    value[0]++;
                    return value;
                });
                state.commit(Bytes.utf8("start " + start)).finish();
            }
        }
        assertThat(calls).hasValue(4);
    }

    /** Stored maps depend on this value: it must never change. */
    @Test
    void aKeyWithAnEnumIsPlacedByItsBytes() {
        try (MapDbState state = MapDbState.open(directory)) {
            state.hashMap("map", KEYS, Serializer.LONG);
            Serializer<Key> keys =
                    state.db().hashMap("map", KEYS, Serializer.LONG).open().getKeySerializer();
            assertThat(keys.hashCode(new Key("ada", DayOfWeek.MONDAY), 0)).isEqualTo(385_282_239);
        }
    }

    @Test
    void onlyKeysWhoseHashDiffersBetweenProcessesAreMoved() {
        for (Object key : List.of(
                DayOfWeek.MONDAY,
                String.class,
                Currency.getInstance("EUR"),
                List.of("a", new Key("b", DayOfWeek.MONDAY)),
                Map.of("a", DayOfWeek.MONDAY))) {
            assertThat(isMoved(key)).as("%s", key).isTrue();
        }
        for (Object key : List.of("a", LocalDate.EPOCH, Bytes.utf8("a"), List.of(1, new Key("b", null)))) {
            assertThat(isMoved(key)).as("%s", key).isFalse();
        }
    }

    private static boolean isMoved(Object key) {
        Serializer<Object> keys = new AsText<>(Object::toString, text -> key);
        return MapDbState.hashedAlike(keys).hashCode(key, 0) != keys.hashCode(key, 0);
    }

    @Test
    void aKeyWithoutEqualsIsFoundByItsBytes() {
        try (MapDbState state = MapDbState.open(directory)) {
            Map<Box, Long> map = state.hashMap("map", new AsText<>(box -> box.content, Box::new), Serializer.LONG);
            map.put(new Box("a"), 1L);
            assertThat(map.merge(new Box("a"), 1L, Long::sum)).isEqualTo(2);
            assertThat(map.get(new Box("b"))).isNull();
        }
    }

    @Test
    void keysWhoseHashChangesForAHiddenReasonAreFoundAfterARestart() throws IOException {
        Serializer<Salted> keys = new AsText<>(Salted::name, name -> new Salted(name, null));
        for (int start = 1; start <= 3; start++) {
            Salted.SALT.incrementAndGet();
            try (MapDbState state = MapDbState.open(directory)) {
                Map<Salted, Long> map = state.hashMap("map", keys, Serializer.LONG);
                assertThat(map.merge(new Salted("ada", null), 1L, Long::sum)).isEqualTo(start);
                state.commit(Bytes.utf8("start " + start)).finish();
            }
        }
    }

    @Test
    void aStoredMapThatWorksStaysAsItIsAlthoughItsKeysHaveEnums() {
        Serializer<Salted> keys = new AsText<>(Salted::name, name -> new Salted(name, DayOfWeek.MONDAY));
        Salted ada = new Salted("ada", DayOfWeek.MONDAY);
        Salted bob = new Salted("bob", DayOfWeek.MONDAY);
        try (DB released = open(new StoreTrivial(), false)) {
            Map<Salted, Long> old =
                    released.hashMap("map", keys, Serializer.LONG).create();
            old.put(ada, 1L);

            new StateMaps(open(released.getStore(), true), Bytes.EMPTY)
                    .hashed("map", keys, Serializer.LONG, Runnable::run)
                    .put(bob, 2L);

            assertThat(old.get(ada)).isEqualTo(1);
            assertThat(old.get(bob)).isEqualTo(2);
        }
    }

    @Test
    void anEmptyMapWithoutAPlacementKeepsTheHashesOfMapDb() {
        Serializer<Salted> keys = new AsText<>(Salted::name, name -> new Salted(name, DayOfWeek.MONDAY));
        Salted ada = new Salted("ada", DayOfWeek.MONDAY);
        try (DB released = open(new StoreTrivial(), false)) {
            Map<Salted, Long> old =
                    released.hashMap("map", keys, Serializer.LONG).create();

            new StateMaps(open(released.getStore(), true), Bytes.EMPTY)
                    .hashed("map", keys, Serializer.LONG, Runnable::run)
                    .put(ada, 1L);

            assertThat(old.get(ada)).isEqualTo(1);
        }
    }

    @Test
    void aKeyThatAnEarlierReleaseHasAddedMeanwhileIsFound() {
        Key late = new Key("late", DayOfWeek.MONDAY);
        try (DB first = open(new StoreTrivial(), false)) {
            StateMaps maps = new StateMaps(first, Bytes.EMPTY);
            for (long i = 0; i < 2_000; i++) {
                maps.hashed("map", KEYS, Serializer.LONG, Runnable::run).put(new Key("k" + i, null), i);
            }
            maps.store(Bytes.utf8("1"));

            open(first.getStore(), true)
                    .hashMap("map", KEYS, Serializer.LONG)
                    .open()
                    .put(late, 7L);
            Map<Key, Long> map = new StateMaps(open(first.getStore(), true), Bytes.utf8("2"))
                    .hashed("map", KEYS, Serializer.LONG, Runnable::run);

            assertThat(map.get(late)).isEqualTo(7);
        }
    }

    private static DB open(Store store, boolean exists) {
        return new DB(store, exists, true, StateMapsTest.class.getClassLoader(), 0);
    }

    private void count() {
        assertThat(calls.incrementAndGet()).as("calls of functions").isLessThan(100);
    }

    private long[] increment(Object key, long[] value) {
        count();
        value[0]++;
        return value;
    }

    @Test
    void aValueThatIsChangedInPlaceIsComputedOnce() {
        try (MapDbState state = MapDbState.open(directory)) {
            for (Map<String, long[]> map : List.<Map<String, long[]>>of(
                    state.hashMap("hashed", Serializer.STRING, Serializer.LONG_ARRAY),
                    state.map("sorted", Serializer.STRING, Serializer.LONG_ARRAY),
                    state.map("part", Serializer.STRING, Serializer.LONG_ARRAY).tailMap("a"))) {
                map.put("b", new long[1]);
                map.compute("b", this::increment);
                map.computeIfPresent("b", this::increment);
                map.merge("b", new long[1], (old, next) -> increment("b", old));
                for (String key : map.keySet()) {
                    map.compute(key, this::increment);
                }
                assertThat(map.get("b")).containsExactly(4);
            }
            state.map("sorted", Serializer.STRING, Serializer.LONG_ARRAY).replaceAll(this::increment);
            assertThat(calls).hasValue(13);
        }
    }

    @Test
    void aValueWithoutEqualsIsMergedAndRemovedButComparedAsBefore() {
        AsText<Box> boxes = new AsText<>(box -> box.content, Box::new);
        try (MapDbState state = MapDbState.open(directory)) {
            for (Map<String, Box> map : List.<Map<String, Box>>of(
                    state.hashMap("hashed", Serializer.STRING, boxes), state.map("sorted", Serializer.STRING, boxes))) {
                map.put("a", new Box("1"));
                map.merge("a", new Box("2"), (old, next) -> {
                    count();
                    assertThat(map.replace("a", new Box("other"), next)).isFalse();
                    return new Box(old.content + next.content);
                });
                assertThat(Objects.requireNonNull(map.get("a")).content).isEqualTo("12");
                assertThat(map.remove("a", new Box("other"))).isFalse();

                map.compute("a", (key, old) -> {
                    count();
                    return null;
                });
                assertThat(map).isEmpty();
            }
        }
    }

    @Test
    void aMethodReferenceComparesValuesAsALambdaDoes() {
        AsText<Boolean> flags = new AsText<>(String::valueOf, Boolean::valueOf);
        try (MapDbState state = MapDbState.open(directory)) {
            var other = state.map("other", Serializer.STRING, flags);
            for (Map<String, Boolean> map : List.<Map<String, Boolean>>of(
                    state.hashMap("hashed", Serializer.STRING, flags), state.map("sorted", Serializer.STRING, flags))) {
                map.putAll(Map.of("changed", true, "same", false));
                other.putAll(Map.of("changed", false, "same", false));

                other.headMap("z").forEach(map::remove);
                assertThat(map).containsOnlyKeys("changed");

                other.compute("changed", map::remove);
                other.computeIfPresent("changed", map::remove);
                other.replaceAll(map::remove);
                assertThat(map).containsOnlyKeys("changed");
            }
        }
    }
}
