package io.raftkit.server.settings;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the values of settings. */
final class SettingValues {
    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?([A-Za-z]*)");
    private static final Map<String, Long> NANOS =
            Map.of("us", 1_000L, "ms", 1_000_000L, "s", 1_000_000_000L, "m", 60_000_000_000L, "h", 3_600_000_000_000L);
    private static final Map<String, Long> SIZES = Map.of("", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);
    private static final Map<Class<?>, String> FORMS =
            Map.of(Duration.class, "TIME", Path.class, "PATH", String[].class, "LIST", Boolean.class, "");
    private static final String NUMBER = "a whole number such as 1000 or 64MiB, up to ";

    private SettingValues() {}

    /**
     * Parses {@code text} as a value of this type.
     *
     * @throws IllegalArgumentException if the text is malformed; the message shows the expected form
     */
    static Object parse(Class<?> type, String text) {
        if (type == Duration.class) {
            return Duration.ofNanos(amount(text, NANOS, Long.MAX_VALUE, "a time such as 500ms, 3s or 2m"));
        } else if (type == Long.class) {
            return amount(text, SIZES, Long.MAX_VALUE, NUMBER + Long.MAX_VALUE);
        } else if (type == Integer.class) {
            return (int) amount(text, SIZES, Integer.MAX_VALUE, NUMBER + Integer.MAX_VALUE);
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

    private static long amount(String text, Map<String, Long> units, long most, String form) {
        Matcher matcher = AMOUNT.matcher(text);
        Long unit = matcher.matches() ? units.get(matcher.group(2)) : null;
        if (unit == null) {
            throw malformed(form, text);
        }
        BigDecimal amount = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit));
        require(
                amount.stripTrailingZeros().scale() <= 0 && amount.compareTo(BigDecimal.valueOf(most)) <= 0,
                form,
                text);
        return amount.longValueExact();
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
