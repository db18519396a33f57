package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftkit.model.Bytes;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class MapsTest {
    private static final Maps.Value VALUE = new Maps.Value(Bytes.utf8("v"), 0);

    @Test
    void entriesAreThoseOfOneMapAmongMapsWithSimilarNames() {
        List<String> keys = List.of("", "\0", "k", "\uffff");
        Maps maps = Maps.EMPTY;
        for (String map : List.of("a", "ab", "ab\0", "abc", "b")) {
            for (String key : keys) {
                maps = maps.with(new Maps.Key(map, key), VALUE);
            }
        }
        Bytes expected = Messages.write(target -> {
            for (String key : keys) {
                target.writeUTF(key);
                Maps.write(VALUE, target);
            }
        });
        for (String map : List.of("a", "ab", "b")) {
            assertThat(maps.entries(map)).isEqualTo(expected);
        }
        for (String absent : List.of("A", "aa", "c")) {
            assertThat(maps.entries(absent)).isEqualTo(Bytes.EMPTY);
        }
    }

    /** The iterator allocates an object for each entry that it visits, so the allocated bytes count the visits. */
    @Test
    void entriesOfAMapAreFoundWithoutVisitingThoseOfOtherMaps() {
        int others = 10_000;
        Maps maps = Maps.EMPTY.with(new Maps.Key("m", "k"), VALUE);
        Bytes alone = maps.entries("m");
        for (int i = 0; i < others; i++) {
            maps = maps.with(new Maps.Key(i % 2 == 0 ? "before" : "z after", "k" + i), VALUE);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        Bytes entries = maps.entries("m");
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(entries).isEqualTo(alone);
        assertThat(allocated).isPositive().isLessThan(others);
    }
}
