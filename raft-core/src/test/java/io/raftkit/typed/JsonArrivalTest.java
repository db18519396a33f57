package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkit.model.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new value that would arrive changed is refused, and only such a value. */
class JsonArrivalTest {
    private static <T> Bytes send(Codec<T> codec, T command) {
        return new Protocol<>(codec, Codec.TEXT, Codec.TEXT).command(command);
    }

    private static <T> T deliver(Codec<T> codec, T command) {
        Bytes sent = send(codec, command);
        assertThat(codec.check(sent)).isZero();
        return Flavour.command(codec, sent);
    }

    private static <T> void assertArrives(Codec<T> codec, T command) {
        assertThat(deliver(codec, command)).isEqualTo(command);
    }

    private static <T> void assertRefused(Codec<T> codec, T value, String... words) {
        Queries<T, T> queries = new Queries<>(codec, codec);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> send(codec, value))
                .withMessageContainingAll(words);
        assertThatIllegalArgumentException().isThrownBy(() -> queries.encode(value));
        assertThatIllegalArgumentException().isThrownBy(() -> queries.encodeAnswer(value));
    }

    record Put(Map<String, Object> fields) {}

    record Point(int x) {}

    @ParameterizedTest
    @EnumSource
    void untypedValueArrivesOnlyIfJsonKeepsItsClass(Flavour flavour) {
        Codec<Put> codec = flavour.of(Put.class);

        assertArrives(codec, new Put(Map.of("a", List.of("b", true, 5, 1L << 40, 0.5, Map.of("c", List.of())))));
        for (Object value : List.of(
                5L,
                0.5f,
                Double.NaN,
                new BigDecimal("1.50"),
                new UUID(1, 2),
                new Point(1),
                Set.of("b"),
                new String[] {"b"},
                new byte[] {1},
                Map.of(1, "b"),
                List.of(1L << 40, 5, 5L))) {
            assertRefused(codec, new Put(Map.of("a", value)), "Put.fields", "would arrive changed");
        }
    }

    record Measured(Number amount) {}

    record Tagged(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object value) {}

    @Test
    void mapperOrAnnotationThatKeepsTheClassIsRespected() {
        Measured exact = new Measured(new BigDecimal("1.50"));
        ObjectMapper decimal = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

        assertRefused(JsonCodec.of(Measured.class), exact, "Measured.amount", "BigDecimal");
        assertArrives(JsonCodec.of(Measured.class, decimal), exact);
        assertArrives(JsonCodec.of(Tagged.class), new Tagged(new Point(1)));
    }

    record Document(@Nullable JsonNode tree) {}

    @Test
    void treeArrivesWithTheSameNodes() {
        Codec<Document> codec = JsonCodec.of(Document.class);
        ObjectNode tree =
                JsonNodeFactory.instance.objectNode().put("a", 1).put("b", 0.5).putNull("c");
        tree.putArray("d").add("e").addObject();

        assertArrives(codec, new Document(tree));
        assertRefused(codec, new Document(null), "Document.tree", "NON_NULL");
        tree.withArray("d").add(new BigDecimal("1767225600.123456789"));
        assertRefused(codec, new Document(tree), "Document.tree", "DecimalNode");
    }

    record Update(Optional<tools.jackson.databind.JsonNode> patch) {}

    record CuredUpdate(
            @JsonInclude(JsonInclude.Include.NON_NULL) tools.jackson.databind.@Nullable JsonNode patch) {}

    record UpdateOf2(Optional<JsonNode> patch) {}

    @Test
    void optionalTreeKeepsItsPresence() {
        assertRefused(Flavour.JACKSON_3.of(Update.class), new Update(Optional.empty()), "Update.patch", "NON_NULL");
        assertArrives(Flavour.JACKSON_3.of(CuredUpdate.class), new CuredUpdate(null));
        assertArrives(JsonCodec.of(UpdateOf2.class), new UpdateOf2(Optional.empty()));
        assertRefused(
                JsonCodec.of(UpdateOf2.class),
                new UpdateOf2(Optional.of(JsonNodeFactory.instance.nullNode())),
                "UpdateOf2.patch");
    }

    static class Payment {
        public long amount = 5;
    }

    static final class Refund extends Payment {
        public String reason = "late";
    }

    record Booking(List<Payment> payments) {}

    @ParameterizedTest
    @EnumSource
    void subclassThatTheJsonDoesNotNameIsRefused(Flavour flavour) {
        Codec<Booking> codec = flavour.of(Booking.class);

        assertThat(deliver(codec, new Booking(List.of(new Payment()))).payments())
                .hasSize(1);
        assertRefused(codec, new Booking(List.of(new Payment(), new Refund())), "Booking.payments", "Refund");
        assertRefused(flavour.of(Payment.class), new Refund(), "Refund");
    }

    record Ranking(SortedSet<Integer> best) {}

    record Descending(SortedSet<Integer> best) {
        Descending {
            SortedSet<Integer> copy = new TreeSet<>(Comparator.reverseOrder());
            copy.addAll(best);
            best = copy;
        }
    }

    record Waiting(Queue<Integer> queue) {}

    record Unsorted(Set<Integer> set, Collection<Integer> collection, Iterable<Integer> iterable) {}

    @ParameterizedTest
    @EnumSource
    void comparatorIsRefusedOnlyIfTheOrderWouldChange(Flavour flavour) {
        SortedSet<Integer> best = new Descending(new TreeSet<>(List.of(1, 2, 3))).best();
        Unsorted unsorted = deliver(flavour.of(Unsorted.class), new Unsorted(best, best, best));

        assertRefused(flavour.of(Ranking.class), new Ranking(best), "Ranking.best", "comparator");
        assertRefused(flavour.of(Waiting.class), new Waiting(new PriorityQueue<>(List.of(3, 2, 1))), "Waiting.queue");
        assertArrives(flavour.of(Ranking.class), new Ranking(new TreeSet<>(List.of(1, 2))));
        assertThat(deliver(flavour.of(Descending.class), new Descending(best)).best())
                .containsExactly(3, 2, 1);
        assertThat(List.of(unsorted.set(), unsorted.collection(), unsorted.iterable()))
                .allSatisfy(each -> assertThat(each).containsExactly(3, 2, 1));
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Ring {
        public @Nullable Ring next;
    }

    @ParameterizedTest
    @EnumSource
    void cycleOfIdentifiedObjectsArrives(Flavour flavour) {
        Ring ring = new Ring();
        ring.next = ring;
        Ring arrived = deliver(flavour.of(Ring.class), ring);

        assertThat(arrived.next).isSameAs(arrived);
    }

    sealed interface Command {
        record Assign(Set<String> workers) implements Command {
            public Assign {
                workers = Set.copyOf(workers);
            }
        }

        record Weigh(Map<String, Integer> weights) implements Command {
            public Weigh {
                weights = Map.copyOf(weights);
            }
        }

        record Batch(List<Command> commands) implements Command {
            public Batch {
                commands = List.copyOf(commands);
            }
        }

        record Tag(Set<String> tags) implements Command {
            public Tag {
                tags = tags == null ? Set.of() : new LinkedHashSet<>(tags);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void commandThatDecodesToARandomOrderIsRefusedWhateverItsSize(Flavour flavour) {
        Codec<Command> codec = flavour.of(Command.class);
        List<Command> commands = new ArrayList<>();
        for (int size = 0; size <= 3; size++) {
            commands.add(new Command.Assign(Set.copyOf(List.of("a", "b", "c").subList(0, size))));
        }
        commands.addAll(List.of(new Command.Weigh(Map.of()), new Command.Weigh(Map.of("a", 1))));

        for (Command command : commands) {
            Bytes encoded = codec.encode(new Command.Batch(List.of(command)));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.check(encoded))
                    .withMessageContainingAll(command.getClass().getSimpleName() + ".w", "LinkedHashSet");
            assertThat(Flavour.command(codec, encoded)).isEqualTo(new Command.Batch(List.of(command)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void orderedCopyAndEmptyDefaultAreAccepted(Flavour flavour) {
        Codec<Command> codec = flavour.of(Command.class);

        assertArrives(codec, new Command.Tag(Set.of("a", "b")));
        assertArrives(codec, new Command.Tag(Set.of()));
        assertThat(codec.check(Bytes.utf8("{\"type\":\"Tag\"}"))).isZero();
    }
}
