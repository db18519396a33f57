package io.raftkit.system.manual;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the tables in docs/SETTINGS.md with the records that hold the settings. */
final class SettingsTable {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|[^|]*\\|([^|]*)\\|([^|]*)\\| .+ \\|$");
    private static final Pattern REFUSED = Pattern.compile(".* but must be (.*?)(?:, \\S+)?");
    private static final Pattern LARGE = Pattern.compile("\\d{4,}");

    private final Map<String, Row> rows = new LinkedHashMap<>();

    /** The default and range of a setting, as texts. */
    private record Row(String initial, String range) {}

    /** Reads the section with this heading. */
    SettingsTable(String heading) throws IOException {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/SETTINGS.md"));
        String section = page.substring(page.indexOf("\n## " + heading + "\n") + 1);
        ROW.matcher(section.split("\n## ", 2)[0])
                .results()
                .forEach(row -> rows.put(row.group(1), new Row(plain(row.group(2)), plain(row.group(3)))));
    }

    private static String plain(String cell) {
        return cell.replace("`", "").strip();
    }

    /** The differences to the components of a record with default values. */
    List<String> differences(Record defaults) throws ReflectiveOperationException {
        List<String> differences = new ArrayList<>();
        RecordComponent[] components = defaults.getClass().getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            String name = components[i].getName();
            Row row = rows.get(name);
            if (row == null) {
                differences.add(name + " is missing");
                continue;
            }
            String initial = text(name, components[i].getAccessor().invoke(defaults));
            if (!initial.equals(row.initial) && !initial.isEmpty()) {
                differences.add(name + " has the default " + initial + ", not " + row.initial);
            }
            String range = range(defaults, i);
            if (!range.isEmpty() && !range.equals(row.range) && !range.equals(valueOf(row.range, defaults))) {
                differences.add(name + " has the range " + range + ", not " + row.range);
            }
        }
        rows.keySet().stream()
                .filter(name -> Arrays.stream(components)
                        .noneMatch(each -> each.getName().equals(name)))
                .forEach(name -> differences.add(name + " does not exist"));
        return differences;
    }

    /** A value as the page shows it; empty if the page describes it in words. */
    private static String text(String name, Object value) {
        if (value instanceof Duration time) {
            return time.toMillis() % 1000 == 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
        }
        if (value instanceof Double || value instanceof Boolean || value instanceof Enum) {
            return value.toString();
        }
        if (value instanceof Number number) {
            return name.contains("Bytes") ? bytes(number.longValue()) : String.format(Locale.ROOT, "%,d", number);
        }
        return "";
    }

    private static String bytes(long number) {
        for (int shift = 30; shift > 0; shift -= 10) {
            if (number % (1L << shift) == 0 && number > 0) {
                return (number >> shift) + List.of(" KiB", " MiB", " GiB").get(shift / 10 - 1);
            }
        }
        return number == Long.MAX_VALUE ? "no limit" : Long.toString(number);
    }

    /** The range that the record names when it refuses a low value; empty if it refuses none. */
    private static String range(Record defaults, int changed) throws ReflectiveOperationException {
        RecordComponent[] components = defaults.getClass().getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = components[i].getAccessor().invoke(defaults);
        }
        Object value = values[changed];
        if (value instanceof Duration) {
            values[changed] = Duration.ZERO;
        } else if (value instanceof Integer) {
            values[changed] = -1;
        } else if (value instanceof Long) {
            values[changed] = -1L;
        } else if (value instanceof Double) {
            values[changed] = -1.0;
        }
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            Object unused = defaults.getClass().getDeclaredConstructor(types).newInstance(values);
            return "";
        } catch (InvocationTargetException refused) {
            Matcher range = REFUSED.matcher(String.valueOf(refused.getCause()));
            return range.matches()
                    ? LARGE.matcher(range.group(1)).replaceAll(each -> bytes(Long.parseLong(each.group())))
                    : "";
        }
    }

    /** A range such as {@code at least maxBatchBytes} with the default of the other setting. */
    private static String valueOf(String range, Record defaults) throws ReflectiveOperationException {
        for (RecordComponent component : defaults.getClass().getRecordComponents()) {
            if (range.endsWith(" " + component.getName())) {
                String other = text(component.getName(), component.getAccessor().invoke(defaults));
                return range.replace(component.getName(), other);
            }
        }
        return range;
    }
}
