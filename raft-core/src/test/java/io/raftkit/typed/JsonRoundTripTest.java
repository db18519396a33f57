package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkit.model.Bytes;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A JSON codec decodes what it encodes. */
class JsonRoundTripTest {
    private static final int SEEDS = 300;

    sealed interface Command {
        default boolean isUrgent() {
            return false;
        }

        record Ping() implements Command {}

        record Batch(List<Command> commands, Ping concrete) implements Command {}

        record Numbers(long count, int small, double ratio, boolean isOn, BigDecimal price, UUID id)
                implements Command {}

        record Times(Instant at, Duration ttl, Period period, LocalDate day, LocalTime time, LocalDateTime local)
                implements Command {}

        record Zones(OffsetTime time, OffsetDateTime offset, ZonedDateTime zoned, ZoneId zone, ZoneOffset shift)
                implements Command {}

        record Calendar(Year year, YearMonth yearMonth, MonthDay day, Month month, DayOfWeek weekday)
                implements Command {}

        record Ordered(Set<String> names, Set<Colour> colours, HashSet<Long> ids, HashMap<Long, Figure> figures)
                implements Command {}

        record Keys(Map<Bytes, Bytes> raw, Map<Instant, String> times, Map<Colour, Long> sums, Map<Name, Long> named)
                implements Command {}

        record Optionals(Optional<String> text, Optional<Figure> figure, OptionalLong count, Optional<List<Figure>> all)
                implements Command {}

        record Generic(Box<Figure> figure, Box<Long> number, Outcome<Figure> outcome, List<Outcome<Instant>> outcomes)
                implements Command {}

        record Getters(
                List<String> items,
                String name,
                @JsonProperty("n") long renamed) implements Command {
            public boolean isEmpty() {
                return items.isEmpty();
            }

            public String getFirst() {
                return items.get(0);
            }

            public String getName() {
                return "not the component";
            }

            public List<String> getCopy() {
                return List.copyOf(items);
            }

            @JsonProperty
            public int getSize() {
                return items.size();
            }
        }

        sealed interface Account extends Command {
            record Open(String owner, Figure figure, Figure.Circle concrete, Pet pet) implements Account {}

            enum Sweep implements Account {
                DAILY,
                WEEKLY
            }
        }
    }

    sealed interface Figure {
        record Circle(long radius) implements Figure {}

        sealed interface Polygon extends Figure {
            record Square(long side, Colour colour) implements Polygon {}
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Pet.Cat.class, name = "cat"))
    sealed interface Pet {
        record Cat(String name) implements Pet {}

        record Dog(Bytes tag) implements Pet {}
    }

    enum Colour {
        RED,
        GREEN {
            @Override
            boolean isCalm() {
                return true;
            }
        },
        BLUE;

        boolean isCalm() {
            return false;
        }
    }

    record Name(@JsonValue long value) {
        public static Name valueOf(String key) {
            return new Name(Long.parseLong(key));
        }
    }

    record Box<T>(T value, List<T> others) {}

    sealed interface Outcome<T> {
        record Done<T>(T value) implements Outcome<T> {}

        record Failed<T>(String reason) implements Outcome<T> {}
    }

    @ParameterizedTest
    @EnumSource
    void randomValuesComeBackEqualAndInTheirOrder(Flavour flavour) {
        Codec<Command> codec = flavour.of(Command.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            Command value = new RandomValues(seed).next(Command.class);
            Bytes encoded = codec.encode(value);
            Command decoded = codec.decode(encoded);

            assertThat(decoded).as("seed %d: %s", seed, encoded.toUtf8()).isEqualTo(value);
            assertThat(decoded).as("the order, seed %d", seed).hasToString(value.toString());
            assertThat(codec.check(encoded)).isZero();
        }
    }

    @Test
    void bothJacksonsReadEachOther() {
        Codec<Command> two = Flavour.JACKSON_2.of(Command.class);
        Codec<Command> three = Flavour.JACKSON_3.of(Command.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            Command value = new RandomValues(seed).next(Command.class);

            assertThat(three.decode(two.encode(value))).as("seed %d", seed).isEqualTo(value);
            assertThat(three.encode(value).toUtf8())
                    .as("seed %d", seed)
                    .isEqualTo(two.encode(value).toUtf8());
        }
    }

    sealed interface Event {
        record Happened(@Nullable String type, long count) implements Event {}
    }

    @ParameterizedTest
    @EnumSource
    void genericAndSimpleTypesNeedNoRecordAroundThem(Flavour flavour) {
        Figure circle = new Figure.Circle(1);

        comesBack(flavour.of(new GenericType<List<Figure>>() {}), List.of(circle));
        comesBack(flavour.of(new GenericType<Map<String, Long>>() {}), Map.of("a", 5L));
        comesBack(flavour.of(new GenericType<Box<Figure>>() {}), new Box<>(circle, List.of(circle)));
        comesBack(flavour.of(new GenericType<Outcome<Figure>>() {}), new Outcome.Done<>(circle));
        comesBack(flavour.of(new GenericType<Optional<Figure>>() {}), Optional.of(circle), Optional.empty());
        comesBack(flavour.of(new GenericType<List<Optional<Figure>>>() {}), List.of(Optional.of(circle)));
        comesBack(flavour.of(new GenericType<Map<String, Long>>() {}), Map.of("😀", 1L));
        comesBack(flavour.of(Instant.class), Instant.EPOCH, Instant.MAX);
        comesBack(flavour.of(Bytes.class), Bytes.EMPTY, Bytes.utf8("a"));
        comesBack(flavour.of(Colour.class), Colour.RED, Colour.GREEN);
        comesBack(flavour.of(String.class), "", "\ud800 alone");
        comesBack(flavour.of(Event.class), new Event.Happened("mine", 1), new Event.Happened(null, 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void yearsOfAnyLengthComeBack(Flavour flavour) {
        comesBack(flavour.of(Year.class), Year.of(-5), Year.of(Year.MAX_VALUE));
        comesBack(flavour.of(YearMonth.class), YearMonth.of(-5, 1), YearMonth.of(12_345, 12));
    }

    @SafeVarargs
    private static <T> void comesBack(Codec<T> codec, T... values) {
        for (T value : values) {
            assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        }
    }
}
