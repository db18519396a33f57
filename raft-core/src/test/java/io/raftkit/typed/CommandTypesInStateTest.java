package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkit.fixtures.Holder;
import io.raftkit.typed.state.StateType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A declared state accepts the immutable types that commands may have, and gives advice for the others. */
@SuppressWarnings("NullAway") // as users write them
class CommandTypesInStateTest {
    record Bucket(@JsonValue String name) {}

    record Serial(@JsonValue long number) {}

    record Weight(@JsonValue double grams) {}

    record Key(Bucket bucket, String name) {
        @JsonCreator
        static Key parse(String text) {
            String[] parts = text.split("/", 2);
            return new Key(new Bucket(parts[0]), parts[1]);
        }

        @JsonValue
        @Override
        public String toString() {
            return bucket.name() + "/" + name;
        }
    }

    static final class Tag {
        private final String text;

        @JsonCreator
        Tag(String text) {
            this.text = text;
        }

        @JsonValue
        String text() {
            return text;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Tag tag && text.equals(tag.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    enum Tier {
        HOT,
        COLD;

        @JsonValue
        int code() {
            return this == HOT ? 10 : 20;
        }
    }

    enum Access {
        READ;

        @JsonValue
        String code() {
            return "r";
        }
    }

    @Test
    void valuesWithJsonValueHaveTheBytesOfTheJsonCodec() throws IOException {
        record Catalog(Map<Key, Serial> objects, Bucket none, Tag tag, Tier tier, Map<Access, Weight> weights) {}
        Catalog catalog = new Catalog(
                Map.of(Key.parse("a/b/c"), new Serial(7)),
                null,
                new Tag("t"),
                Tier.COLD,
                Map.of(Access.READ, new Weight(1.5)));
        Holder<Catalog> holder = new Holder<>(catalog);

        assertThat(holder.write())
                .isEqualTo(
                        "{\"objects\":{\"a/b/c\":7},\"none\":null,\"tag\":\"t\",\"tier\":20,\"weights\":{\"r\":1.5}}")
                .isEqualTo(JsonCodec.of(Catalog.class).encode(catalog).toUtf8());
        assertThat(holder.roundTrip()).isEqualTo(catalog);
    }

    @Test
    void idsAndSequencedTypesReplacePlainOnesWithTheSameSchemaBytesAndHash() throws IOException {
        record Plain(Set<Long> serials, Map<String, Double> weights) {}
        record Typed(Set<Serial> serials, SequencedMap<Bucket, Weight> weights) {}
        Plain plain = new Plain(Set.of(10L, 9L, -1L), Map.of("a", 0.5));
        Typed typed = new Typed(
                Set.of(new Serial(10), new Serial(9), new Serial(-1)),
                new LinkedHashMap<>(Map.of(new Bucket("a"), new Weight(0.5))));
        StateType<Plain> before = new StateType<>(Plain.class, plain);
        StateType<Typed> after = new StateType<>(Typed.class, typed);

        assertThat(new Holder<>(typed).write()).isEqualTo(new Holder<>(plain).write());
        assertThat(after.changesSince(before.shape())).isEmpty();
        assertThat(after.captureExactly().hash(_ -> {}))
                .isEqualTo(before.captureExactly().hash(_ -> {}));
    }

    interface Coded {
        @JsonValue
        String code();
    }

    record Inheriting(String code) implements Coded {}

    enum InheritingEnum implements Coded {
        ONE;

        @Override
        public String code() {
            return "1";
        }
    }

    @Test
    void jsonValueOfAnInterfaceKeepsTheStoredFormat() throws IOException {
        record Stored(Inheriting id, InheritingEnum choice) {}

        assertThat(new Holder<>(new Stored(new Inheriting("a"), InheritingEnum.ONE)).write())
                .isEqualTo("{\"id\":{\"code\":\"a\"},\"choice\":\"ONE\"}");
    }

    @Test
    void snapshotFailsInsteadOfChangingAValue() {
        record Ids(Key key, Bucket bucket) {}
        for (Ids ids : List.of(new Ids(new Key(new Bucket("a/b"), "c"), null), new Ids(null, new Bucket(null)))) {
            Holder<Ids> holder = new Holder<>(ids);

            assertThatIOException()
                    .isThrownBy(holder::write)
                    .withMessageContainingAll("the field Ids.", "would not come back equal");
            assertThat(holder.get()).isEqualTo(ids);
        }
    }

    /** Has an order, which its spliterator does not report. */
    private static final class OwnSet extends AbstractSet<String> implements SequencedSet<String> {
        private final List<String> elements;

        OwnSet(List<String> elements) {
            this.elements = elements;
        }

        @Override
        public Iterator<String> iterator() {
            return elements.iterator();
        }

        @Override
        public int size() {
            return elements.size();
        }

        @Override
        public SequencedSet<String> reversed() {
            return new OwnSet(elements.reversed());
        }
    }

    @Test
    void sequencedCollectionsKeepTheirOrderAndCannotChange() throws IOException {
        record Recent(SequencedMap<String, Long> sizes, SequencedSet<String> names, SequencedSet<String> none) {}
        SequencedMap<String, Long> sizes = new LinkedHashMap<>(Map.of("a", 1L));
        sizes.putFirst("z", 2L);
        Holder<Recent> holder = new Holder<>(new Recent(sizes, new OwnSet(List.of("z", "a")), null));
        sizes.clear();

        for (Recent recent : List.of(holder.get(), holder.roundTrip())) {
            assertThat(recent).hasToString("Recent[sizes={z=2, a=1}, names=[z, a], none=[]]");
            assertThat(recent.sizes().lastEntry()).isEqualTo(Map.entry("a", 1L));
            assertThat(recent.names().getLast()).isEqualTo("a");
            for (Runnable change : List.<Runnable>of(
                    recent.sizes()::pollFirstEntry,
                    recent.sizes().reversed()::clear,
                    recent.sizes().sequencedKeySet()::removeLast,
                    recent.names()::removeLast)) {
                assertThatThrownBy(change::run).isInstanceOf(UnsupportedOperationException.class);
            }
        }
        holder.set(
                new Recent(holder.get().sizes().reversed(), new LinkedHashSet<>(List.of("a", "z")).reversed(), null));
        assertThat(holder.roundTrip()).hasToString("Recent[sizes={a=1, z=2}, names=[z, a], none=[]]");
    }

    static final class Changing {
        @JsonValue
        String text = "";

        Changing(String text) {
            this.text = text;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Changing changing && text.equals(changing.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    @Test
    void otherTypesAreRefusedWithAdviceThatWorks() {
        record Tree(JsonNode value) {}
        record File(Path value) {}
        record Any(Map<String, Object> value) {}
        record Mutable(Changing value) {}
        record Tags(@JsonValue List<String> all) {}
        record Listed(Tags value) {}
        record Pair(int one, int other) {
            @JsonValue
            String text() {
                return one + ":" + other;
            }
        }
        record OneWay(Pair value) {}
        Map.<Record, String>of(
                        new Tree(null), "store its JSON text in a String",
                        new File(null), "in a simple value, such as String",
                        new Any(null), "Declare the exact type",
                        new Mutable(null), "only final fields",
                        new Listed(null), "Return a string or a number",
                        new OneWay(null), "Add a @JsonCreator that takes a String")
                .forEach((state, advice) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> new Holder<>(state))
                        .withMessageContainingAll(
                                "the field " + state.getClass().getSimpleName() + ".value", advice));
    }
}
