package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mapdb.BTreeMap;
import org.mapdb.DataInput2;
import org.mapdb.Serializer;
import org.mapdb.serializer.SerializerLong;

/** Taking an entry from a queue does not read the leaves that earlier removals have emptied. */
class EmptyLeavesTest {
    private static final long COUNT = 2_000;

    private final MapDbState state = MapDbState.open(CrashFileSystem.create().directory("state"));
    private long decoded;
    private final BTreeMap<Long, Long> map = filledMap(state);

    private final class Counting extends SerializerLong {
        @Override
        public Object valueArrayDeserialize(DataInput2 input, int size) throws IOException {
            decoded++;
            return super.valueArrayDeserialize(input, size);
        }
    }

    private BTreeMap<Long, Long> filledMap(MapDbState owner) {
        BTreeMap<Long, Long> filled = owner.db()
                .treeMap("map", new Counting(), Serializer.LONG)
                .maxNodeSize(8)
                .create();
        LongStream.rangeClosed(-1, COUNT).forEach(key -> filled.put(key, key));
        decoded = 0;
        return filled;
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void aMapIsDrainedFromBothEnds() throws IOException {
        States.commit(state);
        drainFromBothEnds(map);
    }

    @Test
    void aMapOfTheOldFormatIsDrainedFromBothEnds() {
        try (MapDbState old = MapDbState.open(
                OldFormats.EMPTY_STATE.copyTo(CrashFileSystem.create().directory("old")))) {
            drainFromBothEnds(filledMap(old));
        }
    }

    @Test
    void theViewOfAMapIsDrainedFromBothEnds() {
        drainFromBothEnds(view());
    }

    @Test
    void newIteratorsOfAViewSkipTheEmptiedLeaves() {
        for (long taken = 0; taken < COUNT / 2; taken++) {
            view().remove(view().keySet().iterator().next());
            view().remove(view().descendingKeySet().iterator().next());
        }
        assertThat(decoded / COUNT).isLessThan(20);
        assertThat(view()).containsOnlyKeys(COUNT / 2 - 1, COUNT / 2);
    }

    private NavigableMap<Long, Long> view() {
        return state.map("map", map.getKeySerializer(), Serializer.LONG);
    }

    private void drainFromBothEnds(NavigableMap<Long, Long> queue) {
        for (long taken = 0; taken < COUNT / 2; taken++) {
            assertThat(Objects.requireNonNull(queue.pollFirstEntry()).getValue())
                    .isEqualTo(taken - 1);
            assertThat(Objects.requireNonNull(queue.pollLastEntry()).getValue()).isEqualTo(COUNT - taken);
        }
        assertThat(decoded / COUNT).isLessThan(20);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRangeIsDrainedWhileEntriesArePutBack(boolean isView, boolean descends) {
        NavigableMap<Long, Long> range = (isView ? view() : map).subMap(0L, true, COUNT, false);
        NavigableMap<Long, Long> queue = descends ? range.descendingMap() : range;
        long taken = 0;
        for (; !queue.isEmpty(); taken++) {
            long key = descends ? COUNT - 1 - taken : taken;
            assertThat(queue.navigableKeySet().pollFirst()).isEqualTo(key);
            queue.put(key, key);
            assertThat(Objects.requireNonNull(queue.pollFirstEntry()).getValue())
                    .isEqualTo(key);
        }
        assertThat(taken).isEqualTo(COUNT);
        assertThat(decoded / COUNT).isLessThan(50);
    }

    @Test
    void anIteratorSeesEachEntryOnceWhileOtherCallsSkipLeaves() {
        long expected = COUNT;
        for (Iterator<Long> each = map.descendingKeyIterator(); each.hasNext(); each.remove()) {
            assertThat(each.next()).isEqualTo(expected--).isEqualTo(map.lastKey());
        }
        assertThat(expected).isEqualTo(-2);
        map.verify();
    }

    @Test
    void aMethodReferenceInForEachGetsTheLeavesOfItsOwnCall() {
        BTreeMap<Long, Long> other =
                state.db().treeMap("other", Serializer.LONG, Serializer.LONG).create();
        LongStream.range(1, COUNT).forEach(map::remove);
        LongStream.range(1, 20).forEach(key -> other.put(key * 100, key));

        other.forEach(map::put);
        other.forEach((key, value) -> assertThat(map.lowerKey(key)).isEqualTo(key - 100));
        map.verify();
        other.forEach(map::remove);

        assertThat(map).containsOnlyKeys(-1L, 0L, COUNT);
    }
}
