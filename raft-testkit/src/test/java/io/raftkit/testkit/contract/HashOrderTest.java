package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The contract finds a dependence on the order of a hash table, also if its keys have stable hash codes. */
class HashOrderTest {
    private static final String DETERMINISM = "theSameCommandsGiveTheSameResultsAndStateOnEveryServer";
    private static final String RESTORES = "whoeverIsRestoredGoesOnAsIfItHadAppliedEverythingItself";

    /** A command adds or removes a number, and returns the numbers in the order of {@link #listed}. */
    abstract static class Numbers implements StateMachine {
        abstract Set<Integer> numbers();

        Collection<Integer> listed() {
            return numbers();
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            Integer number = Integer.valueOf(command.toUtf8());
            if (!numbers().remove(number)) {
                add(number);
            }
            return Bytes.utf8(listed().toString());
        }

        void add(Integer number) {
            numbers().add(number);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(new TreeSet<>(numbers()).toString());
        }

        @Override
        public Capture capture() {
            List<Integer> copy = List.copyOf(numbers());
            return target -> {
                DataOutputStream out = new DataOutputStream(target);
                out.writeInt(copy.size());
                for (int number : copy) {
                    out.writeInt(number);
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            DataInputStream in = new DataInputStream(source);
            numbers().clear();
            for (int left = in.readInt(); left > 0; left--) {
                add(in.readInt());
            }
        }
    }

    static class InMap extends Numbers {
        final HashMap<Integer, Boolean> map = new HashMap<>();

        @Override
        Set<Integer> numbers() {
            return map.keySet();
        }

        @Override
        void add(Integer number) {
            map.put(number, true);
        }
    }

    abstract static class OfNumbers extends StateMachineContract {
        private final int keys;
        private final Supplier<StateMachine> machines;

        OfNumbers(int keys, Supplier<StateMachine> machines) {
            this.keys = keys;
            this.machines = machines;
        }

        @Override
        protected StateMachine create() {
            return machines.get();
        }

        @Override
        protected Bytes anyCommand(RandomGenerator random) {
            return Bytes.utf8(Integer.toString(random.nextInt(keys)));
        }

        @Override
        protected Bytes anyQuery(RandomGenerator random) {
            return Bytes.EMPTY;
        }
    }

    static final class ListsAMap extends OfNumbers {
        ListsAMap() {
            super(3, () -> new ForwardingStateMachine(new InMap()) {});
        }
    }

    static final class ListsANestedSet extends OfNumbers {
        ListsANestedSet() {
            super(3, () -> new Numbers() {
                private final Map<String, Set<Integer>> sets = new TreeMap<>();

                @Override
                Set<Integer> numbers() {
                    return sets.computeIfAbsent("all", _ -> new HashSet<>());
                }
            });
        }
    }

    static final class ListsASetInARecord extends OfNumbers {
        record Held(Set<Integer> numbers) {}

        ListsASetInARecord() {
            super(17, () -> new Numbers() {
                private final Held held = new Held(new HashSet<>());

                @Override
                Set<Integer> numbers() {
                    return held.numbers();
                }
            });
        }
    }

    static final class Sorts extends OfNumbers {
        Sorts() {
            super(30, () -> new InMap() {
                @Override
                Collection<Integer> listed() {
                    return new TreeSet<>(numbers());
                }
            });
        }
    }

    static final class SortsAView extends OfNumbers {
        SortsAView() {
            super(30, () -> new InMap() {
                private final Set<Integer> view = Collections.unmodifiableSet(map.keySet());

                @Override
                Collection<Integer> listed() {
                    return new TreeSet<>(view);
                }
            });
        }
    }

    @Test
    void orderOfAWrappedMapWithThreeKeysIsFound() {
        assertThat(ContractRun.of(ListsAMap.class).complaints())
                .singleElement()
                .asString()
                .contains("order of a HashMap", "Use a TreeMap");
    }

    @Test
    void orderOfANestedSetIsFound() {
        assertThat(ContractRun.of(ListsANestedSet.class, DETERMINISM).complaints())
                .singleElement()
                .asString()
                .contains("order of a HashMap");
    }

    @Test
    void orderOfASetThatCannotBeReplacedIsFoundByARestore() {
        assertThat(ContractRun.of(ListsASetInARecord.class, RESTORES).complaints())
                .singleElement()
                .asString()
                .contains("a HashMap has another order");
    }

    @Test
    void hashMapWhoseOrderIsNotUsedPasses() {
        assertThat(ContractRun.of(Sorts.class).complaints()).isEmpty();
        assertThat(ContractRun.of(SortsAView.class).complaints()).isEmpty();
    }
}
