package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.contract.StateMachineContract;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A declared state with a {@link PersistentMap} of mutable lists keeps the contract. */
class DeclaredMapTest extends StateMachineContract {
    private static final class Visits
            extends DeclaredStateMachine<String, String, String, PersistentMap<String, List<Long>>> {
        Visits() {
            super(PersistentMap.empty());
        }

        @Override
        public String apply(ApplyContext context, String name) {
            List<Long> visits = new ArrayList<>(state().getOrDefault(name, List.of()));
            visits.add(context.index());
            setState(visits.size() > 3 ? state().without(name) : state().with(name, visits));
            state().forEach(entry -> assertThat(entry.getValue()).isNotInstanceOf(ArrayList.class));
            return query(name);
        }

        @Override
        public String query(String name) {
            return String.valueOf(state().get(name));
        }
    }

    @Override
    protected StateMachine create() {
        return new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT).stateMachine(new Visits());
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        return Bytes.utf8("name" + random.nextInt(20));
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        return anyCommand(random);
    }

    @Test
    void eachEntryIsFrozenOnce() {
        List<Integer> frozen = new ArrayList<>();
        PersistentMap<Integer, Integer> map = PersistentMap.empty();
        for (int i = 0; i < 100; i++) {
            map = map.with(i, i).frozen(key -> key, value -> {
                frozen.add(value);
                return value;
            });
        }

        assertThat(frozen).isEqualTo(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void mapsWithTheSameEntriesAreEqual() {
        PersistentMap<String, Integer> empty =
                PersistentMap.<String, Integer>empty().frozen(key -> key, value -> value);
        PersistentMap<String, Integer> map = empty.with("b", 2).with("a", 1);

        assertThat((Object) empty.with("a", 1).with("b", 2))
                .isEqualTo(map)
                .hasSameHashCodeAs(map)
                .hasToString("{a=1, b=2}")
                .isNotEqualTo(map.with("b", 3))
                .isNotEqualTo(map.with("c", 3));
    }

    @Test
    void changesAreFoundWithoutVisitingTheWholeMap() {
        int[] comparisons = {0};
        class Key implements Comparable<Key> {
            final int number;

            Key(int number) {
                this.number = number;
            }

            @Override
            public int compareTo(Key other) {
                comparisons[0]++;
                return Integer.compare(number, other.number);
            }
        }
        PersistentMap<Key, Integer> map = PersistentMap.empty();
        for (int i = 0; i < 10_000; i++) {
            map = map.with(new Key(i), i);
        }
        comparisons[0] = 0;
        List<Integer> changed = new ArrayList<>();

        map.with(new Key(7), -1)
                .without(new Key(4095))
                .with(new Key(10_000), -2)
                .forEachChange(map, (key, value) -> changed.add(value));

        assertThat(changed).containsExactly(-1, -2);
        assertThat(comparisons[0]).isLessThan(1_000);
    }
}
