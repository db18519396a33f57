package io.raftkit.system.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The project that README.md tells users to create: each file's name in bold, then its text as a block of code. */
final class ReadmeProject {
    private static final Pattern FILE = Pattern.compile("(?s)\n\\*\\*`([^`]+)`\\*\\*[^`]*?\n\n```\\w+\n(.*?\n)```\n");

    private ReadmeProject() {}

    /** The text of each file by its path. */
    static Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("README.md"));
        FILE.matcher(page).results().forEach(file -> files.put(file.group(1), file.group(2)));
        return files;
    }
}
