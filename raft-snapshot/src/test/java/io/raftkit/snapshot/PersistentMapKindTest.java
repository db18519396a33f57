package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.typed.state.MapKind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Building a {@link PersistentMap} from the entries of a snapshot. */
class PersistentMapKindTest {
    private final PersistentMapKind kind = new PersistentMapKind();
    private final MapKind.Builder builder = kind.builder();

    private record Counted(int number, AtomicInteger comparisons) implements Comparable<Counted> {
        @Override
        public int compareTo(Counted other) {
            comparisons.incrementAndGet();
            return Integer.compare(number, other.number);
        }
    }

    @SuppressWarnings("unchecked")
    private PersistentMap<Integer, Integer> built() {
        return (PersistentMap<Integer, Integer>) builder.build();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 1", "24, 1", "25, 2", "576, 2", "577, 3", "1000, 3"})
    void ascendingKeysGiveATreeOfTheLeastHeight(int count, int height) {
        List<Map.Entry<Integer, Integer>> entries =
                IntStream.range(0, count).mapToObj(key -> Map.entry(key, -key)).toList();
        entries.forEach(entry ->
                assertThat(builder.put(entry.getKey(), entry.getValue())).isTrue());

        assertThat(built()).containsExactlyElementsOf(entries);
        assertThat(built().size()).isEqualTo(count);
        assertThat(built().height()).isEqualTo(height);
    }

    @Test
    void eachAscendingKeyIsComparedOnce() {
        AtomicInteger comparisons = new AtomicInteger();
        IntStream.range(0, 1000).forEach(key -> builder.put(new Counted(key, comparisons), key));
        assertThat(kind.entries(builder.build()).size()).isEqualTo(1000);
        assertThat(comparisons).hasValue(999);
    }

    @Test
    void keysMayComeInAnyOrder() {
        IntStream.of(2, 5, 1, 7, 3)
                .forEach(key -> assertThat(builder.put(key, key)).isTrue());
        assertThat(built()).map(Map.Entry::getKey).containsExactly(1, 2, 3, 5, 7);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRepeatedKeyIsReported(int repeated) {
        IntStream.of(1, 2, 3).forEach(key -> builder.put(key, key));
        assertThat(builder.put(repeated, 0)).isFalse();
    }
}
