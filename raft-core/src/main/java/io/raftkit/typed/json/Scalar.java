package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import java.time.DateTimeException;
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
import java.util.Base64;
import java.util.List;
import java.util.function.Function;

/**
 * A type that is written as a JSON string, both as a value and as a map key: bytes in Base64, times in ISO 8601.
 *
 * @param example a sample value as text, used to test whether a Jackson mapper already has a format for the type
 */
public record Scalar<T>(Class<T> type, Function<T, String> writer, Function<String, T> parser, String example) {
    static final Scalar<ZonedDateTime> ZONED =
            of(ZonedDateTime.class, ZonedDateTime::parse, "2001-02-03T04:05:06+01:00[Europe/Paris]");
    static final Scalar<OffsetDateTime> OFFSET =
            of(OffsetDateTime.class, OffsetDateTime::parse, "2001-02-03T04:05:06+01:00");

    public static final List<Scalar<?>> ALL = List.of(
            new Scalar<>(
                    Bytes.class,
                    bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray()),
                    text -> Bytes.wrap(Base64.getDecoder().decode(text)),
                    "AQID"),
            of(Instant.class, Instant::parse, "2001-02-03T04:05:06Z"),
            of(Duration.class, Duration::parse, "PT1S"),
            of(Period.class, Period::parse, "P1D"),
            of(LocalDate.class, LocalDate::parse, "2001-02-03"),
            of(LocalTime.class, LocalTime::parse, "04:05:06"),
            of(LocalDateTime.class, LocalDateTime::parse, "2001-02-03T04:05:06"),
            of(OffsetTime.class, OffsetTime::parse, "04:05:06+01:00"),
            OFFSET,
            ZONED,
            of(MonthDay.class, MonthDay::parse, "--02-03"),
            of(ZoneId.class, ZoneId::of, "Europe/Paris"),
            of(ZoneOffset.class, ZoneOffset::of, "+01:00"),
            // The parse methods of Year and YearMonth do not read all that toString() writes.
            of(Year.class, text -> Year.of(Integer.parseInt(text)), "2001"),
            of(YearMonth.class, Scalar::yearMonth, "2001-02"));

    /** Makes Jackson 3 write a month by name, as Jackson 2 does for any enum. */
    static final Scalar<Month> MONTH = of(Month.class, Month::valueOf, "MAY");

    private static <T> Scalar<T> of(Class<T> type, Function<String, T> parser, String example) {
        return new Scalar<>(type, Object::toString, parser, example);
    }

    private static YearMonth yearMonth(String text) {
        int dash = Math.max(0, text.lastIndexOf('-'));
        return YearMonth.of(Integer.parseInt(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
    }

    public String write(Object value) {
        return writer.apply(type.cast(value));
    }

    /** Throws {@link IllegalArgumentException}, which Jackson reports with the field, if the text is invalid. */
    T read(String text) {
        try {
            return parser.apply(text);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    T exampleValue() {
        return parser.apply(example);
    }
}
