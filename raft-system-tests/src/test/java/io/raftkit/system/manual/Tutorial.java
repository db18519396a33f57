package io.raftkit.system.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The files and commands of docs/guides/TUTORIAL.md. */
final class Tutorial {
    /** A file's name in bold, then its text as a block of code. */
    private static final Pattern FILE = Pattern.compile("(?s)\n\\*\\*`([^`]+)`\\*\\*[^`]*?\n\n```\\w+\n(.*?\n)```\n");

    /** A block of {@code bash}, and perhaps directly after it one of {@code text}. */
    private static final Pattern STEP = Pattern.compile("(?s)```bash\n(.*?\n)```\n(?:\n```text\n(.*?\n)```\n)?");

    /**
     * Commands that the reader pastes together.
     *
     * @param output their whole standard output; empty if the page does not show it
     */
    record Step(String commands, String output) {}

    private Tutorial() {}

    /** The text of each file by its path. */
    static Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        FILE.matcher(page()).results().forEach(file -> files.put(file.group(1), file.group(2)));
        return files;
    }

    /** All commands after the installation of RaftKit, in their order. */
    static List<Step> steps() throws IOException {
        return STEP.matcher(page())
                .results()
                .map(step -> new Step(step.group(1), Objects.requireNonNullElse(step.group(2), "")))
                .toList();
    }

    private static String page() throws IOException {
        return Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/guides/TUTORIAL.md"));
    }
}
