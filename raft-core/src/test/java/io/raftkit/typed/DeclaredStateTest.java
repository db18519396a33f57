package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkit.fixtures.Holder;
import io.raftkit.model.Bytes;
import io.raftkit.typed.JsonRoundTripTest.Colour;
import io.raftkit.typed.JsonRoundTripTest.Command;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A declared state comes back equal, or its type is refused. */
@SuppressWarnings({"NullAway", "ArrayRecordComponent", "NullOptional"}) // as users write them
class DeclaredStateTest {
    sealed interface Step {
        record Go(String type, List<Step> then) implements Step {}

        enum Stop implements Step {
            NOW
        }
    }

    record Mixed(
            Command.Numbers numbers,
            Command.Times times,
            Command.Zones zones,
            Command.Calendar calendar,
            Command.Optionals optionals,
            Command.Generic generic,
            Map<Bytes, Set<String>> sets,
            Map<Colour, Step> steps) {}

    record Key(String name, List<Long> path) {}

    @Test
    void snapshotsHaveTheBytesOfTheJsonCodec() throws IOException {
        Codec<Mixed> codec = JsonCodec.of(Mixed.class);
        Holder<Mixed> holder = new Holder<>(new RandomValues(0).next(Mixed.class));
        for (int seed = 0; seed < 100; seed++) {
            Mixed value = new RandomValues(seed).next(Mixed.class);

            assertThat(holder.set(value).write())
                    .isEqualTo(codec.encode(holder.get()).toUtf8());
            assertThat(holder.roundTrip()).isEqualTo(value);
        }
    }

    @Test
    void oddKeysAndValuesComeBack() throws IOException {
        record Odd(Map<String, Double> named, Map<Key, Character> keyed, List<BigInteger> numbers) {}
        Map<String, Double> named = new HashMap<>(
                Map.of("bob\uD83D", Double.NaN, "\uDE00€\0", -0.0, "x".repeat(60_000), Double.NEGATIVE_INFINITY));
        Odd odd = new Odd(
                named, Map.of(new Key(null, List.of(1L)), '\uD83D'), Arrays.asList(null, BigInteger.TEN.pow(2000)));
        assertThat(new Holder<>(odd).roundTrip()).isEqualTo(odd);

        named.put(null, null);
        assertThat(new Holder<>(odd).roundTrip()).isEqualTo(odd);
    }

    @Test
    void depthHasNoLimit() throws IOException {
        record Link(Optional<Link> next) {}
        Link chain = new Link(Optional.empty());
        for (int i = 1; i < 20_000; i++) {
            chain = new Link(Optional.of(chain));
        }

        Link restored = new Holder<>(chain).roundTrip();

        assertThat(Stream.iterate(
                                restored, Objects::nonNull, link -> link.next().orElse(null))
                        .count())
                .isEqualTo(20_000);
    }

    @Test
    void collectionsCannotChangeUnderACapture() {
        List<Long> path = new ArrayList<>(List.of(1L));
        var holder = new Holder<Map<String, Key>>(new HashMap<>(Map.of("a", new Key("a", path)))) {};

        path.add(2L);

        assertThat(holder.get().get("a").path()).containsExactly(1L);
        assertThatThrownBy(() -> holder.get().get("a").path().add(3L)).hasMessageContaining("setState");
        assertThatThrownBy(() -> holder.get().computeIfAbsent("b", name -> new Key(name, path)))
                .hasMessageContaining("setState");
    }

    @Test
    void restoredStateHasTheOrderAndTheNullsOfTheLiveOne() throws IOException {
        record Sets(Set<String> linked, Set<Colour> hashed, Set<Key> keys, Optional<Long> none) {}
        Holder<Sets> holder = new Holder<>(new Sets(
                new LinkedHashSet<>(List.of("z", "a")),
                Set.of(Colour.values()),
                Set.of(new Key("b", null), new Key("a", null)),
                null));
        String expected = "Sets[linked=[z, a], hashed=[RED, GREEN, BLUE],"
                + " keys=[Key[name=a, path=[]], Key[name=b, path=[]]], none=Optional.empty]";

        assertThat(holder.get()).hasToString(expected);
        assertThat(holder.roundTrip()).hasToString(expected);
    }

    @Test
    void typesThatWouldNotComeBackEqualAreRefused() {
        record Bits(List<BitSet> value) {}
        record Raw(byte[] value) {}
        record Any(Object value) {}
        record Sorted(TreeMap<String, Long> value) {}
        record Twice(Optional<Optional<Long>> value) {}
        record Ignored(@JsonIgnore long value) {}
        record Cents(long value) {
            Cents {
                value *= 100;
            }
        }
        record Copying(List<Long> value) {
            Copying {
                value = new ArrayList<>(value);
            }
        }
        for (Record state : List.of(
                new Bits(null),
                new Raw(null),
                new Any(1),
                new Sorted(null),
                new Twice(null),
                new Ignored(1),
                new Cents(0),
                new Copying(List.of()))) {
            assertThatThrownBy(() -> new Holder<>(state))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the field " + state.getClass().getSimpleName() + ".value");
        }
    }

    @Test
    void constructorsMayValidateAndCopy() throws IOException {
        record Strict(List<String> names) {
            Strict {
                if (names != null && names.isEmpty()) {
                    throw new IllegalArgumentException("no names");
                }
                names = names == null ? null : List.copyOf(names);
            }
        }
        List<Strict> state = List.of(new Strict(null), new Strict(List.of("a")));

        assertThat(new Holder<List<Strict>>(state) {}.roundTrip()).isEqualTo(state);
    }

    @Test
    void cutOrForeignSnapshotsAreRefused() {
        Holder<Key> holder = new Holder<>(new Key("", List.of()));
        String whole = "{\"name\":\"\\u0041\",\"gone\":[{\"a\":1}],\"path\":[1,null]}";
        List<String> wrong = new ArrayList<>(List.of(whole + "1", "null", "{\"name\":5}", "{\"path\":[5.5]}"));
        IntStream.range(0, whole.length()).forEach(end -> wrong.add(whole.substring(0, end)));

        wrong.forEach(each -> assertThatThrownBy(() -> holder.read(each), each).isInstanceOf(IOException.class));
    }

    @Test
    void unchangedListInANestedRecordIsNotCopied() {
        record Inner(List<String> names, long count) {
            Inner {
                names = List.copyOf(names);
            }
        }
        record Outer(Inner inner) {}
        Holder<Outer> holder = new Holder<>(new Outer(new Inner(List.of("a"), 0)));
        List<String> names = holder.get().inner().names();

        assertThat(holder.set(new Outer(new Inner(names, 1))).get().inner().names())
                .isSameAs(names);
    }
}
