package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftkit.model.Bytes;
import java.io.IOException;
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
