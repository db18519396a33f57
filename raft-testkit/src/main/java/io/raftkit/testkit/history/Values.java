package io.raftkit.testkit.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The inputs and outputs of operations: null, booleans, integers, strings, and lists of these. */
final class Values {
    private Values() {}

    /**
     * Converts a value to its canonical type, so that equal values are equal objects.
     *
     * @throws IllegalArgumentException if the type is not supported
     */
    static @Nullable Object of(@Nullable Object value) {
        if (value == null || value instanceof Boolean || value instanceof Long || value instanceof String) {
            return value;
        }
        if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        if (value instanceof List<?> list) {
            List<@Nullable Object> values = new ArrayList<>(list.size());
            for (Object each : list) {
                values.add(of(each));
            }
            return Collections.unmodifiableList(values);
        }
        throw new IllegalArgumentException(
                "a value must be null, a boolean, an integer, a string or a list of these, not a "
                        + value.getClass().getName());
    }

    /** Formats a value as EDN. */
    static String text(@Nullable Object value) {
        return text(value, Values::quote);
    }

    /**
     * Formats a value for reports: like EDN, but a string that contains double quotes, such as JSON, is put in single
     * quotes unless it contains a single quote or a control character.
     */
    static String shown(@Nullable Object value) {
        return text(value, (text, string) -> {
            if (string.indexOf('"') >= 0
                    && string.indexOf('\'') < 0
                    && string.chars().noneMatch(Character::isISOControl)) {
                text.append('\'').append(string).append('\'');
            } else {
                quote(text, string);
            }
        });
    }

    private static String text(@Nullable Object value, BiConsumer<StringBuilder, String> quote) {
        StringBuilder text = new StringBuilder();
        append(text, value, quote);
        return text.toString();
    }

    private static void append(StringBuilder text, @Nullable Object value, BiConsumer<StringBuilder, String> quote) {
        switch (value) {
            case null -> text.append("nil");
            case String string -> quote.accept(text, string);
            case List<?> list -> {
                text.append('[');
                String separator = "";
                for (Object each : list) {
                    text.append(separator);
                    append(text, each, quote);
                    separator = " ";
                }
                text.append(']');
            }
            default -> text.append(value);
        }
    }

    private static void quote(StringBuilder text, String string) {
        text.append('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            switch (c) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default -> {
                    if (Character.isISOControl(c) || Character.isSurrogate(c)) {
                        text.append(String.format("\\u%04x", (int) c));
                    } else {
                        text.append(c);
                    }
                }
            }
        }
        text.append('"');
    }
}
