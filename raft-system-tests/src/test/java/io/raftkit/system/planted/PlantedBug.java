package io.raftkit.system.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bug to plant into the production code or the simulated operator, described by a file in the folder {@code planted}:
 *
 * <pre>
 * # A sentence that says what is broken.
 * features UPGRADES HELD_VERSIONS            optional, and only in the folder features
 * edit io/raftkit/consensus/Server.java
 * - text that occurs exactly once in the file; any white space matches any other
 * + the replacement
 * - another text of the same file
 * + its replacement
 * </pre>
 * @param name name of the file without its suffix
 * @param what description of the bug
 * @param features the only features of each seed, if few seeds draw those that the bug needs; otherwise empty
 * @param edits changes of source files
 */
record PlantedBug(String name, String what, List<String> features, List<Edit> edits) {
    /** Replaces a text in a source file; the file is named relative to the source root. */
    record Edit(String file, String text, String replacement) {}

    private static final String SUFFIX = ".bug";
    private static final Pattern SENTENCE = Pattern.compile("[A-Z].* .*\\.");

    /** Reads all bugs in a folder, sorted by name. */
    static List<PlantedBug> in(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .map(PlantedBug::of)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PlantedBug of(Path file) {
        try {
            String name = String.valueOf(file.getFileName());
            return parse(name.substring(0, name.length() - SUFFIX.length()), Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Parses the description of a bug.
     *
     * @throws IllegalArgumentException if the format is wrong
     */
    static PlantedBug parse(String name, String text) {
        Parser parser = new Parser(name);
        text.lines().forEach(parser::line);
        return parser.finish();
    }

    /**
     * Returns the changed source files by name.
     *
     * @param source returns the text of a file
     * @throws IllegalStateException if a text to replace does not occur exactly once: the code has changed, and the bug
     *     file needs an update
     */
    Map<String, String> plantIn(UnaryOperator<String> source) {
        Map<String, String> planted = new TreeMap<>();
        for (Edit edit : edits) {
            planted.compute(edit.file, (file, text) -> replace(edit, text == null ? source.apply(file) : text));
        }
        return planted;
    }

    private String replace(Edit edit, String source) {
        String anchor =
                Arrays.stream(edit.text.split("\\s+")).map(Pattern::quote).collect(Collectors.joining("\\s+"));
        Matcher matcher = Pattern.compile(anchor).matcher(source);
        long found = matcher.results().count();
        if (found != 1) {
            throw new IllegalStateException(String.format(
                    "%s%s no longer fits: %s contains %d times instead of once the text%n    %s",
                    name, SUFFIX, edit.file, found, edit.text));
        }
        return matcher.reset().replaceFirst(Matcher.quoteReplacement(edit.replacement));
    }

    /** Parses a description line by line. */
    private static final class Parser {
        private final String name;
        private final List<String> what = new ArrayList<>();
        private final List<Edit> edits = new ArrayList<>();
        private final List<String> text = new ArrayList<>();
        private final List<String> replacement = new ArrayList<>();
        private List<String> features = List.of();
        private @Nullable String file;

        private Parser(String name) {
            this.name = name;
        }

        private void line(String line) {
            if (line.startsWith("# ")) {
                what.add(line.substring(2));
            } else if (line.startsWith("features ")) {
                features = List.of(line.substring(9).split(" "));
            } else if (line.startsWith("edit ")) {
                endEdit();
                file = line.substring(5);
            } else if (line.startsWith("- ")) {
                if (!replacement.isEmpty()) {
                    endEdit();
                }
                text.add(line.substring(2));
            } else if (line.startsWith("+ ")) {
                replacement.add(line.substring(2));
            } else {
                throw new IllegalArgumentException(name + SUFFIX + " has an invalid line: '" + line + "'");
            }
        }

        private void endEdit() {
            if (file != null && !text.isEmpty()) {
                edits.add(new Edit(file, String.join("\n", text), String.join("\n", replacement)));
            }
            text.clear();
            replacement.clear();
        }

        private PlantedBug finish() {
            endEdit();
            String said = String.join(" ", what);
            if (edits.isEmpty() || !SENTENCE.matcher(said).matches()) {
                throw new IllegalArgumentException(name + SUFFIX
                        + " needs a description that is a sentence with a full stop, and at least one edit");
            }
            return new PlantedBug(name, said, features, List.copyOf(edits));
        }
    }
}
