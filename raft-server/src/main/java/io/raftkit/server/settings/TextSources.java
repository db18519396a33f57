package io.raftkit.server.settings;

import io.raftkit.phrases.ByteOrderMarks;
import io.raftkit.server.setup.Spelling;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads settings by name, from properties, the environment and flags. */
public final class TextSources {
    private static final String PROPERTIES = "raftkit.";
    private static final String VARIABLES = "RAFTKIT_";
    private static final Pattern PREFIXED = Pattern.compile("(?i)raftkit[-_.](.*)");

    /**
     * The variables of other programs, as {@code NAME=value}: those of the {@code raftkit} tool and of the Spring
     * starter, and those of a Kubernetes Service or Docker link whose name begins with {@code raftkit}.
     */
    private static final Pattern OF_OTHERS = Pattern.compile("(?s)RAFTKIT_(SERVER|WITHOUT|COORDINATION_\\w+)=.*"
            + "|RAFTKIT(_\\w+)?_((SERVICE_(HOST|PORT(_\\w+)?)|PORT_\\d+_\\w+)=|PORT=(tcp|udp|sctp)://).*"
            + "|RAFTKIT(_\\w+)?_(NAME=/|ENV_\\w+=).*");

    private static final Map<String, Setting<?>> ALL = all();

    private TextSources() {}

    private static Map<String, Setting<?>> all() {
        Map<String, Setting<?>> byKey = new HashMap<>();
        for (Setting<?> setting : Settings.all()) {
            byKey.put(key(setting.name()), setting);
            byKey.put(key(Spelling.FLAGS.of(setting.name())), setting);
        }
        return Map.copyOf(byKey);
    }

    /** Messages use the spelling of flags if there are any, and otherwise that of the first source. */
    private static void noteSource(GivenSettings given, Spelling source) {
        if (given.spelling().equals(Spelling.CODE)) {
            given.spell(source);
        }
    }

    /** Whether a command line asks for the list of settings. */
    public static boolean asksForHelp(List<String> arguments) {
        return arguments.contains("--help") || arguments.indexOf("-h") == 0;
    }

    static String key(String name) {
        return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
    }

    /** Sets one setting; {@code name} is as the user wrote it. */
    public static void set(GivenSettings given, String name, String value) {
        apply(given, find(name, name), name, value);
    }

    private static Setting<?> find(String name, String written) {
        RemovedSettings.refuse(name, written);
        String key = key(name);
        Setting<?> setting = ALL.get(key);
        if (setting != null) {
            return setting;
        }
        String start = key.substring(0, Math.min(key.length(), 3));
        List<String> similar = ALL.entrySet().stream()
                .filter(other -> !start.isEmpty() && other.getKey().startsWith(start))
                .map(other -> other.getValue().name())
                .map(other -> written.startsWith("--") ? Spelling.FLAGS.of(other) : other)
                .distinct()
                .sorted()
                .toList();
        throw new IllegalArgumentException(
                "there is no setting " + written + (similar.isEmpty() ? "" : ", but " + String.join(", ", similar))
                        + ": see docs/reference/SETTINGS.md of RaftKit");
    }

    private static void apply(GivenSettings given, Setting<?> setting, String written, String value) {
        try {
            given.parse(setting, value.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(written + ": " + e.getMessage(), e);
        }
    }

    public static void readProperties(GivenSettings given, Properties properties) {
        Map<String, String> all = new TreeMap<>(documentedLast(PROPERTIES));
        properties.stringPropertyNames().forEach(name -> all.put(name, properties.getProperty(name)));
        properties.forEach((name, value) -> all.put(name.toString(), value.toString())); // non-string values too
        all.forEach((key, value) -> {
            String name = ByteOrderMarks.removedFrom(key); // Properties.load leaves one in the first key
            if (name.contains("\0") && key(name.replace("\0", "")).contains("raftkit")) {
                throw new IllegalArgumentException("the properties come from a file in UTF-16, which was read in"
                        + " another encoding: save it as UTF-8, or load it through a Reader for UTF-16");
            }
            if (name.startsWith(PROPERTIES)) {
                apply(given, find(name.substring(PROPERTIES.length()), name), name, value);
                noteSource(given, Spelling.PROPERTIES);
            } else if (readIfPrefixed(given, name, value)) {
                noteSource(given, Spelling.PROPERTIES);
            }
        });
    }

    /** Reads the {@code RAFTKIT_} variables as settings. */
    public static void readEnvironment(GivenSettings given, Map<String, String> variables) {
        Map<String, String> all = new TreeMap<>(documentedLast(VARIABLES));
        all.putAll(variables);
        all.forEach((name, value) -> {
            if (readIfPrefixed(given, name, value)) {
                noteSource(given, Spelling.VARIABLES);
            }
        });
    }

    /**
     * Reads a setting whose name has the prefix in any spelling, and returns whether it did. A misspelt name or an empty
     * value is refused, because ignoring the setting of a token would leave a port open.
     */
    private static boolean readIfPrefixed(GivenSettings given, String name, String value) {
        Matcher prefixed = PREFIXED.matcher(name);
        if (!prefixed.matches() || OF_OTHERS.matcher(name + "=" + value).matches()) {
            return false;
        }
        Setting<?> setting = find(prefixed.group(1), name);
        if (value.isBlank()) {
            throw new IllegalArgumentException(name + " is empty: give it a value, or remove it");
        }
        apply(given, setting, name, value);
        return true;
    }

    /** A later name overrides an earlier one, so the documented spelling wins. */
    private static Comparator<String> documentedLast(String prefix) {
        return Comparator.comparing((String name) -> name.startsWith(prefix)).thenComparing(Comparator.naturalOrder());
    }

    public static void readArguments(GivenSettings given, List<String> arguments) {
        if (asksForHelp(arguments)) {
            IllegalArgumentException help = new IllegalArgumentException(Settings.help());
            help.setStackTrace(new StackTraceElement[0]);
            throw help;
        }
        given.spell(Spelling.FLAGS);
        Deque<String> rest = new ArrayDeque<>(arguments);
        while (!rest.isEmpty()) {
            String[] flag = rest.remove().split("=", 2);
            if (!flag[0].startsWith("--")) {
                throw new IllegalArgumentException(
                        "expected a flag such as --id, not '" + String.join("=", flag) + "'");
            }
            Setting<?> setting = find(flag[0], flag[0]);
            boolean hasValue = !rest.isEmpty() && !rest.element().startsWith("--");
            if (flag.length == 1 && !hasValue && setting.type() != Boolean.class) {
                throw new IllegalArgumentException(flag[0] + " needs a value");
            }
            apply(given, setting, flag[0], flag.length == 2 ? flag[1] : hasValue ? rest.remove() : "true");
        }
    }
}
