package io.raftkit.server.settings;

import io.raftkit.server.setup.Amounts;
import io.raftkit.server.setup.DurationFlag;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the values of settings. */
final class SettingValues {
    /** A server computes its times in nanoseconds. */
    private static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE);

    private static final Map<String, Long> SIZES = Map.of("", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);
    private static final Map<Class<?>, String> FORMS = Map.of(
            Duration.class,
            "TIME",
            Instant.class,
            "DATE",
            Path.class,
            "PATH",
            String[].class,
            "LIST",
            Boolean.class,
            "");

    private SettingValues() {}

    /**
     * Parses {@code text} as a value of this type.
     *
     * @throws IllegalArgumentException if the text is malformed; the message shows the expected form
     */
    static Object parse(Class<?> type, String text) {
        if (type == Duration.class) {
            return DurationFlag.parse(text)
                    .filter(time -> time.compareTo(LONGEST) <= 0)
                    .orElseThrow(() -> malformed("a time such as 500ms, 3s or 2m", text));
        } else if (type == Instant.class) {
            try {
                return Instant.parse(text);
            } catch (DateTimeParseException e) {
                throw malformed("a date and time such as 2026-03-01T09:30:00Z", text);
            }
        } else if (type == Long.class) {
            return number(text, Long.MAX_VALUE);
        } else if (type == Integer.class) {
            return (int) number(text, Integer.MAX_VALUE);
        } else if (type == Double.class) {
            require(text.matches("[0-9]+(\\.[0-9]+)?"), "a number such as 0.05", text);
            return Double.valueOf(text);
        } else if (type == Boolean.class) {
            return oneOf(List.of(true, false), text);
        } else if (type.isEnum()) {
            return oneOf(List.of(type.getEnumConstants()), text);
        } else if (type == String[].class) {
            return text.isEmpty() ? new String[0] : text.split("\\s*,\\s*", -1);
        }
        return type == Path.class ? Path.of(text) : text;
    }

    /** How the help shows a value of this type. */
    static String form(Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants())
                    .map(value -> value.toString().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining("|"));
        }
        return Number.class.isAssignableFrom(type) ? "N" : FORMS.getOrDefault(type, "TEXT");
    }

    private static long number(String text, long most) {
        return Amounts.parse(text, SIZES)
                .filter(number -> number.compareTo(BigInteger.valueOf(most)) <= 0)
                .orElseThrow(() -> malformed("a whole number such as 1000 or 64MiB, up to " + most, text))
                .longValue();
    }

    private static Object oneOf(List<?> values, String text) {
        return values.stream()
                .filter(value -> value.toString().equalsIgnoreCase(text.replace('-', '_')))
                .findFirst()
                .orElseThrow(() -> malformed("one of " + values, text));
    }

    private static void require(boolean holds, String form, String text) {
        if (!holds) {
            throw malformed(form, text);
        }
    }

    private static IllegalArgumentException malformed(String form, String text) {
        return new IllegalArgumentException("expected " + form + ", not '" + text + "'");
    }
}
