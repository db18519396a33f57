package io.raftkit.system.released;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The types and members that the newest section of the changelog names. Only these may change incompatibly. */
record Changelog(Set<String> names) {
    static final String ADVICE = "incompatible changes of the API. Undo them, or give each of these names, as code,"
            + " and its upgrade step in the newest section of CHANGELOG.md";

    private static final Pattern SECTION = Pattern.compile("(?m)^## ");
    private static final Pattern CODE = Pattern.compile("`+([^`]+)`+");
    private static final Pattern NAME = Pattern.compile("(new )?(?:[a-z]\\w*\\.)*([A-Z]\\w*(?:\\.\\w+)*)");

    static Changelog read() throws IOException {
        return parse(Files.readString(Build.CURRENT.root().resolve("CHANGELOG.md")));
    }

    /** Takes the name at the start of each code span, without its package and its parameters. */
    static Changelog parse(String text) {
        return new Changelog(CODE.matcher(SECTION.split(text, -1)[1])
                .results()
                .map(code -> NAME.matcher(code.group(1).replaceAll("\\s+", " ")))
                .filter(Matcher::lookingAt)
                .map(name -> (name.group(1) == null ? "" : "new ") + name.group(2))
                .collect(Collectors.toSet()));
    }

    /** The names of those changes that this section lacks, sorted. A method also stands for that of nested types. */
    List<String> lacks(Collection<String> changes) {
        return changes.stream()
                .filter(name -> !names.contains(name))
                .filter(name -> !names.contains(name.replaceFirst("(\\.[A-Z]\\w*)+(?=\\.[a-z])", "")))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * The name of a change: {@code Type}, {@code Type.member} or {@code new Type}. The name of a removed type also
     * stands for its members and nested types.
     *
     * @param type the binary name of the changed type
     * @param member a method or field, {@code new} for a constructor, or empty for the type's own declaration
     * @param remaining the binary names of the types that this build has
     */
    static String nameOf(String type, String member, Set<String> remaining) {
        String outer = type.replaceFirst("\\$[^$]*$", "");
        if (!outer.equals(type) && !remaining.contains(outer)) {
            return nameOf(outer, "", remaining);
        }
        String name = type.substring(type.lastIndexOf('.') + 1).replace('$', '.');
        if (member.isEmpty() || !remaining.contains(type)) {
            return name;
        }
        return member.equals("new") ? "new " + name : name + "." + member;
    }
}
