package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares versions of a {@link PersistentMap} with a {@code TreeMap}, and checks the structure of their trees. */
class PersistentMapModelTest {
    /** Values are unique. They are negative until they are frozen. */
    private record Version(PersistentMap<Integer, Long> map, NavigableMap<Integer, Long> model) {}

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void everyVersionMatchesItsModelWhileOthersAreDerivedFromIt(int seed) throws Exception {
        Random random = new Random(seed);
        int keys = 30 << seed;
        List<Version> versions = new ArrayList<>(List.of(new Version(PersistentMap.empty(), new TreeMap<>())));
        for (int round = 0; round < 60; round++) {
            Version base = versions.get(random.nextInt(4) == 0 ? random.nextInt(round + 1) : round);
            Version next = changed(base, random, keys);
            assertChanges(base, next);
            assertChanges(next, base);
            versions.add(
                    switch (random.nextInt(4)) {
                        case 0 -> frozen(next);
                        case 1 -> loaded(next.model);
                        default -> next;
                    });
        }
        for (Version version : versions) {
            int first = random.nextInt(-1, keys + 1);
            assertThat(list(version.map)).isEqualTo(list(version.model.entrySet()));
            assertThat(list(version.map.from(first)))
                    .isEqualTo(list(version.model.tailMap(first).entrySet()));
            assertThat(version.map.size()).isEqualTo(version.model.size());
            checkedNodes(version.map);
        }
    }

    /** Inserts, removes or does both, with ascending, descending or random keys. */
    private static Version changed(Version base, Random random, int keys) {
        PersistentMap<Integer, Long> map = base.map;
        NavigableMap<Integer, Long> model = new TreeMap<>(base.model);
        int removals = random.nextInt(3);
        int step = random.nextInt(-1, 2);
        int key = random.nextInt(keys);
        for (int left = random.nextInt(random.nextBoolean() ? 5 : keys * 5 / 4); left > 0; left--) {
            key = step == 0 ? random.nextInt(keys) : Math.floorMod(key + step, keys);
            assertThat(map.get(key)).isEqualTo(model.get(key));
            if (random.nextInt(2) < removals) {
                map = map.without(key);
                model.remove(key);
            } else {
                long value = -random.nextLong(1, Long.MAX_VALUE);
                map = map.with(key, value);
                model.put(key, value);
            }
        }
        return new Version(map, model);
    }

    /** An entry that is frozen twice, or not at all, ends with a negative value. */
    private static Version frozen(Version version) {
        version.model.replaceAll((key, value) -> Math.abs(value));
        return new Version(version.map.frozen(key -> key, value -> -value), version.model);
    }

    private static Version loaded(NavigableMap<Integer, Long> model) {
        model.replaceAll((key, value) -> -Math.abs(value));
        return new Version(PersistentMap.ofSorted(list(model.keySet()), list(model.values())), model);
    }

    private static void assertChanges(Version earlier, Version later) {
        List<Map.Entry<Integer, Long>> changes = new ArrayList<>();
        later.map.forEachChange(earlier.map, (key, value) -> changes.add(Map.entry(key, value)));
        List<Map.Entry<Integer, Long>> expected = list(later.model.entrySet());
        expected.removeIf(earlier.model.entrySet()::contains);
        assertThat(changes).isEqualTo(expected);
    }

    @Test
    void memoryShrinksWithMassRemovals() throws Exception {
        List<Integer> keys = list(IntStream.range(0, 24_000).boxed().toList());
        PersistentMap<Integer, Integer> map = PersistentMap.ofSorted(keys, keys);
        assertThat(checkedNodes(map)).as("full nodes").isEqualTo(1000 + 42 + 2 + 1);
        Collections.shuffle(keys, new Random(1));
        for (int key : keys) {
            map = map.without(key);
            if (Integer.bitCount(map.size()) <= 1) {
                assertThat(checkedNodes(map)).isLessThanOrEqualTo(1 + map.size() / 7);
            }
        }
        assertThat(map).isEmpty();
    }

    @Test
    void aKeyReplacesAnotherThatComparesAsEqual() throws Exception {
        PersistentMap<BigDecimal, Integer> map = PersistentMap.empty();
        for (int i = 0; i < 200; i++) {
            map = map.with(BigDecimal.valueOf(i % 100).setScale(i / 100), i);
        }
        assertThat(map).hasSize(100).allMatch(entry -> entry.getKey().scale() == 1);
        checkedNodes(map);

        PersistentMap<BigDecimal, Integer> frozen = map.frozen(key -> key.setScale(2), value -> value);
        assertThat(frozen).hasSize(100).allMatch(entry -> entry.getKey().scale() == 2);
        checkedNodes(frozen);
    }

    @Test
    @SuppressWarnings("NullAway") // applications can pass null, and their logs must replay alike
    void aNullKeyCanOnlyStandAlone() {
        PersistentMap<String, String> empty = PersistentMap.empty();
        assertThat(empty.get(null)).isNull();
        assertThat(empty.with(null, "a")).hasSize(1);
        assertThatNullPointerException().isThrownBy(() -> empty.with(null, "a").get("a"));
        assertThatNullPointerException().isThrownBy(() -> empty.with("a", "a").with(null, "a"));
    }

    /** Checks the invariants of the tree, and returns the number of its nodes. */
    private static int checkedNodes(PersistentMap<?, ?> map) throws ReflectiveOperationException {
        Field field = PersistentMap.class.getDeclaredField("root");
        field.setAccessible(true);
        MapNode<?, ?> root = (MapNode<?, ?>) field.get(map);
        return checkedNodes(root, root.isLeaf() ? 0 : 2);
    }

    private static int checkedNodes(MapNode<?, ?> node, int minWidth) {
        assertThat(node.width()).isBetween(minWidth, 24);
        int nodes = 1;
        for (int slot = 0; !node.isLeaf() && slot < node.width(); slot++) {
            MapNode<?, ?> child = node.child(slot);
            assertThat(child.height()).isEqualTo(node.height() - 1);
            assertThat((Object) node.key(slot)).as("no removed key is kept").isSameAs(child.key(0));
            nodes += checkedNodes(child, 8);
        }
        return nodes;
    }

    private static <T> List<T> list(Iterable<T> elements) {
        List<T> list = new ArrayList<>();
        elements.forEach(list::add);
        return list;
    }
}
