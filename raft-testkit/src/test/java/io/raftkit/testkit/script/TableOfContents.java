package io.raftkit.testkit.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates the table of contents for a directory of scripts: a chapter for each subdirectory, a line for each script,
 * and a table of the tests of etcd's Raft library that the scripts cover.
 *
 * <p>The first line of a script is a comment with its title. A comment such as {@code # etcd: campaign, single_node}
 * names the tests of etcd that it corresponds to. The file {@code notes.txt}, if it exists, holds remarks for the
 * table: a line for each, which begins with the name of the test.
 */
final class TableOfContents {
    private static final String ETCD = "# etcd: ";
    private static final int MAX_COLUMNS = 120;

    private final List<String> lines = new ArrayList<>();
    private final Map<String, List<String>> scriptsByTest = new TreeMap<>();
    private final Map<String, String> notes = new TreeMap<>();
    private String chapter = "";

    private TableOfContents() {}

    /**
     * Generates the table of contents.
     *
     * @param scripts their paths relative to {@code directory}, in order
     * @throws IllegalArgumentException if a script has no title, or a comment is too wide
     */
    static String contents(Path directory, List<Path> scripts) throws IOException {
        TableOfContents contents = new TableOfContents();
        for (Path script : scripts) {
            contents.add(script, Files.readAllLines(directory.resolve(script)));
        }
        contents.readNotes(directory.resolve("notes.txt"));
        contents.addEtcdTests();
        return String.join("\n", contents.lines) + "\n";
    }

    private void add(Path script, List<String> text) {
        List<String> comments =
                text.stream().filter(line -> line.startsWith("#")).toList();
        boolean isWellFormed =
                text.get(0).matches("# .+\\.") && comments.stream().allMatch(c -> c.length() <= MAX_COLUMNS);
        if (!isWellFormed) {
            throw new IllegalArgumentException(script + " must begin with a comment of one sentence, and no comment "
                    + "may be wider than " + MAX_COLUMNS + " columns");
        }
        beginChapter(String.valueOf(script.getParent()));
        String name = String.valueOf(script.getFileName()).replace(".script", "");
        lines.add("- [" + name + "](" + script.toString().replace('\\', '/') + "): "
                + text.get(0).substring(2));
        String number = name.replaceFirst("-.*", "");
        for (String comment : comments) {
            if (comment.startsWith(ETCD)) {
                for (String test : comment.substring(ETCD.length()).split(", ", -1)) {
                    scriptsByTest
                            .computeIfAbsent(test, any -> new ArrayList<>())
                            .add(number);
                }
            }
        }
    }

    private void beginChapter(String directory) {
        if (!directory.equals(chapter)) {
            chapter = directory;
            String name = directory.replaceFirst("^\\d+-", "");
            lines.add((lines.isEmpty() ? "" : "\n") + "## " + directory.replaceFirst("-.*", "") + ". "
                    + name.substring(0, 1).toUpperCase(Locale.ROOT)
                    + name.substring(1).replace('-', ' ') + "\n");
        }
    }

    private void readNotes(Path file) throws IOException {
        if (Files.exists(file)) {
            for (String note : Files.readAllLines(file)) {
                String[] testAndText = note.split(" ", 2);
                notes.put(testAndText[0], testAndText[1]);
                scriptsByTest.computeIfAbsent(testAndText[0], any -> new ArrayList<>());
            }
        }
    }

    private void addEtcdTests() {
        lines.add("\n## Tests of etcd's Raft library\n\n| test | scripts | remark |\n| --- | --- | --- |");
        scriptsByTest.forEach((test, scripts) -> lines.add(
                "| `" + test + "` | " + String.join(", ", scripts) + " | " + notes.getOrDefault(test, "") + " |"));
    }
}
