package io.raftkit.server.setup;

import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes the name of a setting, such as {@code tlsCert}, as the user has to type it. */
@FunctionalInterface
public interface Spelling {
    /** Maps a setting's name to its shorter flag name: {@code directory} is {@code --data}. */
    Map<String, String> SHORT_NAMES = Map.of("directory", "data", "clusterFile", "config", "address", "addr");

    Spelling CODE = name -> "'" + name + "'";
    Spelling FLAGS =
            name -> "--" + words(SHORT_NAMES.getOrDefault(name, name), "-").toLowerCase(Locale.ROOT);
    Spelling PROPERTIES = name -> "raftkit." + name;
    Spelling VARIABLES = name -> "RAFTKIT_" + words(name, "_").toUpperCase(Locale.ROOT);

    String of(String setting);

    /** The text of an {@link Explanation} in this spelling. */
    default String text(String template, Object... values) {
        return Explanation.of(template, values).in(this);
    }

    /**
     * Runs a step. If it throws {@link BadInputException}, throws the exception that {@code type} creates instead, with
     * the names of settings in this spelling.
     */
    @SuppressWarnings("UnusedException") // a cause would repeat the message in another spelling
    default <T> T refusingAs(Function<String, RuntimeException> type, Supplier<T> step) {
        try {
            return step.get();
        } catch (BadInputException e) {
            throw type.apply(e.explanation().in(this));
        }
    }

    private static String words(String name, String separator) {
        return name.replaceAll("(?=[A-Z])", separator);
    }
}
