package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.Described;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.Currency;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** What plain Jackson reads back equal, the codec does too, as a value and as a command. It also reads Jackson's bytes. */
@Tag("full")
class JsonDifferentialTest {
    record InEuro(@JsonIgnore long cents) {
        @JsonCreator
        static InEuro of(@JsonProperty("euro") double amount) {
            return new InEuro(Math.round(amount * 100));
        }

        public double getEuro() {
            return cents / 100.0;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Deposit.class, name = "deposit"))
    interface Tagged {
        String getKind();
    }

    record Deposit(long cents) implements Tagged {
        @Override
        public String getKind() {
            return "deposit";
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(Circle.class), @JsonSubTypes.Type(Square.class)})
    interface Figure {}

    record Circle(int radius) implements Figure {}

    record Square(int side) implements Figure {}

    record Subtypes(
            Tagged tagged,
            List<Figure> deduced,

            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            @JsonSubTypes(@JsonSubTypes.Type(Point.class))
            Object wrapped) {}

    record External(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY, property = "is")
            @JsonSubTypes(@JsonSubTypes.Type(Point.class))
            Object value) {}

    record Point(int x, int y) {}

    @JsonDeserialize(using = MoneyReader.class)
    record Money(long cents) {}

    static final class MoneyReader extends JsonDeserializer<Money> {
        @Override
        public Money deserialize(JsonParser in, DeserializationContext context) throws IOException {
            JsonNode tree = in.getCodec().readTree(in);
            return new Money(tree.get("cents").asLong());
        }
    }

    static final class PointReader extends JsonDeserializer<Point> {
        @Override
        public Point deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return in.readValueAs(Point.class);
        }
    }

    record Deserializers(
            Money money,
            @JsonDeserialize(using = PointReader.class) Point point,
            @JsonSerialize(using = ToStringSerializer.class) long last) {}

    record Delegating(long cents) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Delegating of(Map<String, Long> fields) {
            return new Delegating(fields.getOrDefault("twice", 0L) / 2);
        }

        public long getTwice() {
            return 2 * cents;
        }
    }

    record Id(@JsonValue String text) {
        @JsonCreator
        Id {}
    }

    record Keyed(Id id, Map<Id, Long> sums) {}

    @JsonNaming(PropertyNamingStrategies.KebabCaseStrategy.class)
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    @JsonPropertyOrder(alphabetic = true)
    record Named(
            String firstName,
            @JsonProperty("n") @JsonAlias("count") int number,
            int unset) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Derived(List<String> items) {
        public boolean isEmpty() {
            return items.isEmpty();
        }
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record AsArray(
            int first,
            @JsonFormat(shape = JsonFormat.Shape.STRING) long second) {}

    record Unwrapped(
            String name, @JsonUnwrapped(prefix = "at_") Point point) {}

    record Any(String name, @JsonAnySetter @JsonAnyGetter Map<String, Object> rest) {}

    record Unused(long cents, List<Runnable> steps, JsonRefusalTest.@Nullable Secret secret) {}

    record Scalars(
            UUID id, URI uri, Locale locale, Currency currency, BigDecimal sum, BigInteger big, char c, double d) {}

    record Containers(
            SortedSet<String> sorted, EnumSet<DayOfWeek> days, Map<UUID, List<Set<Long>>> nested, Object any) {}

    record Times(Instant at, Duration took, LocalDateTime local, OffsetDateTime utc, Period period, ZoneId zone) {}

    record Formatted(
            @JsonFormat(shape = JsonFormat.Shape.STRING) LocalDate day, Optional<YearMonth> month, OptionalInt none) {}

    static Stream<Object> values() {
        UUID id = new UUID(1, 2);
        return Stream.of(
                new InEuro(250),
                new Subtypes(new Deposit(250), List.of(new Circle(1), new Square(2)), new Point(1, 2)),
                new External(new Point(1, 2)),
                new Deserializers(new Money(250), new Point(1, 2), 3),
                new Delegating(250),
                new Keyed(new Id("a"), Map.of(new Id("b"), 1L)),
                new Named("ä", 3, 0),
                new Derived(List.of("a")),
                new AsArray(1, 2),
                new Unwrapped("a", new Point(1, 2)),
                new Any("a", Map.of("more", 1)),
                new Unused(250, List.of(), null),
                new Scalars(
                        id,
                        URI.create("a:b"),
                        Locale.GERMANY,
                        Currency.getInstance("EUR"),
                        new BigDecimal("1.50"),
                        BigInteger.TEN.pow(30),
                        'ä',
                        Double.NaN),
                new Containers(
                        new TreeSet<>(Set.of("b", "a")),
                        EnumSet.of(DayOfWeek.MONDAY),
                        Map.of(id, List.of(Set.of(1L))),
                        Map.of("a", List.of(1, "b"))),
                new Times(
                        Instant.ofEpochSecond(1, 2),
                        Duration.ofMillis(3),
                        LocalDateTime.of(2020, 1, 2, 3, 4),
                        OffsetDateTime.parse("2020-01-02T03:04Z"),
                        Period.ofDays(5),
                        ZoneId.of("Europe/Paris")),
                new Formatted(LocalDate.of(2020, 1, 2), Optional.of(YearMonth.of(2020, 1)), OptionalInt.empty()));
    }

    @ParameterizedTest
    @MethodSource("values")
    void codecReadsBackWhatJacksonDoes(Object value) {
        assertThat(compare(value.getClass(), value))
                .as("mappers that read the value back")
                .isPositive();
    }

    private static <T> int compare(Class<T> type, Object value) {
        ObjectMapper plain = new ObjectMapper();
        ObjectMapper spring = Flavour.springMapper();
        ObjectMapper wrapping = Flavour.springMapper()
                .enable(SerializationFeature.WRAP_ROOT_VALUE, SerializationFeature.INDENT_OUTPUT)
                .enable(DeserializationFeature.UNWRAP_ROOT_VALUE);
        T typed = type.cast(value);
        return compare(JsonCodec.of(type), typed, byJackson2(plain, value))
                + compare(JsonCodec.of(type, plain), typed, byJackson2(plain, value))
                + compare(JsonCodec.of(type, spring), typed, byJackson2(spring, value))
                + compare(JsonCodec.of(type, wrapping), typed, byJackson2(wrapping, value))
                + compare(Flavour.JACKSON_3_PLAIN_MAPPER.of(type), typed, byJackson3(value));
    }

    private static <T> int compare(Codec<T> codec, T value, @Nullable Bytes ofJackson) {
        if (ofJackson == null) {
            return 0;
        }
        Described type = Descriptions.of(codec).orElseThrow();
        assertThat(type.changesSince(type.shape())).isEmpty();
        for (Bytes encoded : List.of(codec.encode(value), ofJackson)) {
            assertThat(type.lossAt(encoded, type.shape())).as(encoded::toUtf8).isEmpty();
            assertThat(codec.decode(encoded)).as(encoded::toUtf8).isEqualTo(value);
            assertThat(codec.decodeLegacy(encoded)).as(encoded::toUtf8).isEqualTo(value);
            assertThat(Flavour.command(codec, encoded)).as(encoded::toUtf8).isEqualTo(value);
        }
        return 1;
    }

    record Entry(
            int count,
            double weight,
            String text,
            List<byte[]> blobs,
            @Nullable Entry next) {}

    /** Fields of a long command, with what release 0.9.0 says when it checks and when it applies the command. */
    static Stream<Arguments> verdictsOf090() {
        String deep = "nested more than 100 deep";
        String whole = "Entry.count must be a whole number";
        String emoji = "\"text\":\"\\uD83D\\uDE00\",";
        return Stream.of(
                Arguments.of("\"count\":5,\"weight\":0.5", "", ""),
                Arguments.of("\"count\":5.0", "", ""),
                Arguments.of("\"count\":5.99", whole, ""),
                Arguments.of("\"count\":599E-2", whole, ""),
                Arguments.of("\"count\":5.99,\"count\":5", whole, ""),
                Arguments.of("\"text\":\"\\\"\\\\\",\"count\":5.99", whole, ""),
                Arguments.of("\"blobs\":[\"AAAA AAAA\"]", "", ""),
                Arguments.of("\"blobs\":[\"AAAA\nAAAA\"]", "CTRL-CHAR", "CTRL-CHAR"),
                Arguments.of("\"count\":\"none\",,", "Unexpected character", "Unexpected character"),
                Arguments.of(nested(100), "", ""),
                Arguments.of(nested(101), deep, deep),
                Arguments.of(nested(100_000), deep, deep),
                Arguments.of(emoji + nested(100), "", ""),
                Arguments.of(emoji + nested(101), deep, deep));
    }

    private static String nested(int depth) {
        return "\"next\":{".repeat(depth - 1) + "}".repeat(depth - 1);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("verdictsOf090")
    void longCommandIsAcceptedOrRefusedAsIn090(String fields, String ofCheck, String ofApply) {
        Bytes encoded = Bytes.utf8("{\"text\":\"" + "x".repeat(2000) + "\"," + fields + "}");
        for (Flavour flavour : Flavour.values()) {
            Codec<Entry> codec = flavour.of(Entry.class);
            assertVerdict(() -> codec.check(encoded), ofCheck);
            assertVerdict(() -> Flavour.command(codec, encoded), ofApply);
        }
    }

    private static void assertVerdict(ThrowingCallable use, String refusal) {
        if (refusal.isEmpty()) {
            assertThatNoException().isThrownBy(use);
        } else {
            assertThatIllegalArgumentException().isThrownBy(use).withMessageContaining(refusal);
        }
    }

    /** Null unless the mapper reads the value back. */
    private static @Nullable Bytes byJackson2(ObjectMapper mapper, Object value) {
        try {
            byte[] json = mapper.writeValueAsBytes(value);
            return mapper.readValue(json, value.getClass()).equals(value) ? Bytes.wrap(json) : null;
        } catch (IOException e) {
            return null;
        }
    }

    private static @Nullable Bytes byJackson3(Object value) {
        try {
            byte[] json = JsonMapper.shared().writeValueAsBytes(value);
            return JsonMapper.shared().readValue(json, value.getClass()).equals(value) ? Bytes.wrap(json) : null;
        } catch (JacksonException e) {
            return null;
        }
    }
}
