package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A section of docs/reference/SETTINGS.md, which can be compared with the record that holds its settings. */
final class SettingsTable {
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");
    private static final Pattern REFUSED = Pattern.compile(".* but must be (.*?)(?:, .+)?");
    private static final Pattern LARGE = Pattern.compile("\\d{4,}");

    /** Its default depends on the machine. */
    private static final String THREADS = "threads";

    private final String section;
    private final Map<String, Row> rows = new LinkedHashMap<>();

    /** The default and range of a setting, as texts. */
    private record Row(String initial, String range) {}

    /** Reads the section with this heading. A row names one or more settings, then their default and range. */
    SettingsTable(String heading) throws IOException {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/reference/SETTINGS.md"));
        int start = page.indexOf("\n## " + heading + "\n");
        assertThat(start).as("the section %s", heading).isNotNegative();
        section = page.substring(start + 1).split("\n## ", 2)[0];
        section.lines().filter(line -> line.startsWith("| `")).forEach(line -> {
            String[] cells = line.split("\\|", -1);
            namesIn(cells[1]).forEach(name -> rows.put(name, new Row(plain(cells[2]), plain(cells[3]))));
        });
    }

    String section() {
        return section;
    }

    Set<String> names() {
        return rows.keySet();
    }

    Map<String, String> defaults() {
        Map<String, String> defaults = new LinkedHashMap<>();
        rows.forEach((name, row) -> defaults.put(name, row.initial));
        return defaults;
    }

    /** The names in the text from these words to the end of the section. */
    List<String> namesAfter(String words) {
        assertThat(section).contains(words);
        return namesIn(
                section.substring(section.indexOf(words) + words.length()).split("\n\n", 2)[0]);
    }

    private static List<String> namesIn(String text) {
        return NAME.matcher(text).results().map(name -> name.group(1)).toList();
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
            if (!initial.equals(row.initial) && !initial.isEmpty() && !name.equals(THREADS)) {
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
    static String text(String name, @Nullable Object value) {
        if (value instanceof Duration time) {
            BigDecimal millis = BigDecimal.valueOf(time.toNanos(), 6).stripTrailingZeros();
            return time.toNanos() % 1_000_000_000 == 0 ? time.toSeconds() + " s" : millis.toPlainString() + " ms";
        }
        if (value instanceof Double || value instanceof Boolean || value instanceof Enum || value instanceof GroupId) {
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
            var _ = defaults.getClass().getDeclaredConstructor(types).newInstance(values);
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
