package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** JSON beside nodes, clients and logs from before feature level 2, which used a mapper without additions. */
class JsonLegacyTest {
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    private interface Named {}

    sealed interface Command {}

    record Deposit(String account, long amount, double rate, Figure.Circle circle) implements Command {}

    record Tag(Set<String> tags, Map<String, Long> sums, Deposit concrete) implements Command {}

    record Once(Command inner) implements Command {}

    record Items(List<String> items) implements Command {
        public boolean isEmpty() {
            return items.isEmpty();
        }
    }

    record Later(Instant at, Optional<String> note, Bytes raw, Figure figure) implements Command {}

    sealed interface Nested extends Command {
        record Inner() implements Nested {}
    }

    sealed interface Figure {
        record Circle(long radius) implements Figure {}
    }

    private final ObjectMapper released = JsonMapper.builder()
            .addMixIn(Command.class, Named.class)
            .registerSubtypes(Command.class.getPermittedSubclasses())
            .build();

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void oldCommandsAreReadAndRefusedAsBefore(Flavour flavour) {
        Codec<Command> codec = flavour.of(Command.class);
        for (String text : List.of(
                "{'type':'Deposit','amount':'5'} garbage",
                "{'type':'Deposit','account':'" + "a".repeat(200) + "'} garbage",
                "{'type':'Deposit','amount':null}",
                "{'type':'Deposit','note':null}",
                "{'type':'Tag','tags':['c','b','a'],'sums':{'b':1,'a':2}}",
                "{'type':'Items','items':[],'empty':true}",
                "{'type':'Later'}",
                "{'type':'Later','at':null,'note':null}",
                "{'type':'Later','at':'2001-02-03T04:05:06Z'}",
                "{'type':'Later','note':'a'}",
                "{'type':'Later','raw':'AQID'}",
                "{'type':'Later','figure':{'type':'Circle'}}",
                "{'type':'Inner'}",
                "null")) {
            Bytes encoded = Bytes.utf8(text.replace('\'', '"'));
            String before;
            try {
                before = Optional.ofNullable(released.readValue(encoded.toByteArray(), Command.class))
                        .map(Object::toString)
                        .orElse("refused");
            } catch (IOException e) {
                before = "refused";
            }
            if (before.equals("refused")) {
                assertThatIllegalArgumentException().as(text).isThrownBy(() -> codec.decodeLegacy(encoded));
            } else {
                assertThat(codec.decodeLegacy(encoded)).hasToString(before);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void oldNodesReadNewClientsAndNewNodesOldClients(Flavour flavour) throws IOException {
        Codec<Command> codec = flavour.of(Command.class);
        for (long seed = 0; seed < 50; seed++) {
            RandomValues values = new RandomValues(seed);
            for (Command value : List.of(values.next(Tag.class), new Once(values.next(Items.class)))) {
                assertThat(released.readValue(codec.encode(value).toByteArray(), Command.class))
                        .isEqualTo(value);
                assertThat(codec.decode(Bytes.wrap(released.writeValueAsBytes(value))))
                        .isEqualTo(value);
            }
        }
    }

    static List<ReleasedTypes.Example> examples() {
        return ReleasedTypes.ALL;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void typesThatEarlierReleasesReadAreStillRead(ReleasedTypes.Example example) throws IOException {
        ObjectMapper before = new ObjectMapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
        if (example.type().isSealed()) {
            before.addMixIn(example.type(), Named.class);
        }
        Bytes encoded = Bytes.utf8(example.json());
        String expected = before.writeValueAsString(before.readValue(example.json(), example.type()));

        for (Codec<?> codec : List.of(JsonCodec.of(example.type()), JsonCodec.of(example.type(), before))) {
            assertThat(before.writeValueAsString(codec.decodeLegacy(encoded))).isEqualTo(expected);
            assertThat(before.writeValueAsString(codec.decode(encoded))).isEqualTo(expected);
        }
        assertThatNoException().isThrownBy(() -> Flavour.JACKSON_3_PLAIN_MAPPER.of(example.type()));
    }

    record Wrapped(
            @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object value) {}

    @Test
    void getterIsNoUnknownFieldInAClassThatTheTypeDoesNotName() {
        Codec<Wrapped> codec = Flavour.JACKSON_2_SPRING_MAPPER.of(Wrapped.class);
        Wrapped wrapped = new Wrapped(new Items(List.of("a")));

        assertThat(codec.decode(codec.encode(wrapped))).isEqualTo(wrapped);
    }

    record Filter(ReleasedTypes.Shade shade, long least) {}

    @Test
    void queriesAndResultsAreReadAsLenientlyAsTheMapperSays() {
        Codec<Filter> lenient = JsonCodec.of(
                Filter.class, Flavour.springMapper().enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL));
        Protocol<Filter, Filter, Filter> protocol = new Protocol<>(lenient, lenient, lenient);
        Bytes later = Bytes.utf8("{\"shade\":\"TEAL\",\"least\":5,\"most\":9}");

        assertThat(protocol.result(protocol.stateMachine(new Echo<>()).query(later))
                        .least())
                .isEqualTo(5);
        assertThat(protocol.result(Answers.done(later)).shade()).isNull();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> protocol.stateMachine(new Echo<>()).check(later));

        Codec<Filter> strict = JsonCodec.of(Filter.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Protocol<>(strict, strict, strict)
                        .stateMachine(new Echo<>())
                        .query(Bytes.utf8("{\"most\":9}")))
                .withMessageContaining("Filter has no field");
    }

    private static final class Echo<T> implements TypedStateMachine<T, T, T> {
        @Override
        public T apply(ApplyContext context, T command) {
            return command;
        }

        @Override
        public T query(T query) {
            return query;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    @Test
    void oldDeepCommandIsReadWhateverTheStack() throws Exception {
        Codec<Command> codec = JsonCodec.of(Command.class);
        Bytes deep = Bytes.utf8("{\"type\":\"Once\",\"inner\":".repeat(990) + "null" + "}".repeat(990));
        FutureTask<Command> reading = new FutureTask<>(() -> codec.decodeLegacy(deep));

        new Thread(null, reading, "small stack", 256 << 10).start();

        assertThat(reading.get() instanceof Once).isTrue();
    }

    record Booking(Instant bookedAt, Duration stay, Optional<String> note, OffsetDateTime from, ZonedDateTime to) {}

    @Test
    void formatsOfTheUsersMapperStayReadableInBothDirections() throws IOException {
        ObjectMapper mapper = Flavour.springMapper();
        Codec<Booking> codec = JsonCodec.of(Booking.class, mapper);
        Booking booking = new RandomValues(1).next(Booking.class);
        Bytes old = Bytes.wrap(mapper.writeValueAsBytes(booking));
        Booking inUtc = mapper.readValue(old.toByteArray(), Booking.class);

        assertThat(codec.encode(booking).toUtf8())
                .contains("\"booked_at\":" + booking.bookedAt().getEpochSecond());
        assertThat(mapper.readValue(codec.encode(booking).toByteArray(), Booking.class))
                .isEqualTo(inUtc);
        assertThat(codec.decodeLegacy(codec.encode(booking))).isEqualTo(inUtc);
        assertThat(codec.decode(old)).isEqualTo(inUtc);
    }

    @Test
    void theUsersMapperIsNotChangedAndMayBeASubclass() throws IOException {
        @SuppressWarnings("serial")
        ObjectMapper mapper = new ObjectMapper() {};

        Codec<Command> codec = JsonCodec.of(Command.class, mapper);

        assertThat(codec.decode(codec.encode(new Nested.Inner()))).isEqualTo(new Nested.Inner());
        assertThat(mapper.getRegisteredModuleIds()).isEmpty();
        assertThat(mapper.writeValueAsString(new Items(List.of()))).isEqualTo("{\"items\":[],\"empty\":true}");
        assertThatIOException().isThrownBy(() -> mapper.writeValueAsString(Instant.EPOCH));
    }
}
