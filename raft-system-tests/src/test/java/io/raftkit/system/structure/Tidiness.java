package io.raftkit.system.structure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules for files: white space, size limits, unfinished work, and calls that a kind of file must not make. */
final class Tidiness {
    private static final int COLUMNS = 120;
    private static final int FILE_LINES = 700;
    private static final int METHOD_LINES = 70;

    /** Concatenated, so that this file does not violate its own rule. */
    private static final Pattern UNFINISHED =
            Pattern.compile("\\b(?:TO" + "DO|FIX" + "ME|XX" + "X)\\b|@(?:Ig" + "nore|Dis" + "abled)\\b");

    /** Lines of comments are exempt, because the formatter does not wrap all of them. */
    private static final Pattern TOO_WIDE = Pattern.compile("(?m)^(?! *(?:/?\\*|//)).{" + COLUMNS + "}.+$");

    private static final Pattern SLEEP = Pattern.compile("\\b(?:Thread|TimeUnit\\s*\\.\\s*\\w+)\\s*\\.\\s*sleep\\b");
    private static final Pattern CLOCK = Pattern.compile("\\bSystem\\s*\\.\\s*(?:currentTimeMillis|nanoTime)\\b");
    private static final Pattern DEPRECATED = Pattern.compile("@(?:java\\.lang\\.)?[Dd]eprecated\\b");
    private static final Pattern FIRST_SENTENCE = Pattern.compile("(?s)^/\\*\\*[\\s*]+\\w.*?\\.(?:\\s|</).*\\*/.*");

    private final String file;
    private final String text;
    private final List<String> complaints = new ArrayList<>();

    private Tidiness(String file, String text) {
        this.file = file;
        this.text = text;
    }

    static List<String> complaintsAbout(Path root, Path file) throws IOException {
        String name = root.relativize(file).toString().replace('\\', '/');
        return complaintsAbout(name, Files.readString(file));
    }

    static List<String> complaintsAbout(String file, String text) {
        Tidiness tidiness = new Tidiness(file, text);
        tidiness.checkLines();
        if (file.endsWith(".java")) {
            tidiness.checkJava();
        }
        return tidiness.complaints;
    }

    private void checkLines() {
        complainAbout(text, Pattern.compile("\\t"), "a tab");
        complainAbout(text, Pattern.compile("\\r"), "a carriage return");
        complainAbout(text, Pattern.compile("(?m)[ \\t]+$"), "trailing white space");
        if (!text.endsWith("\n") || text.endsWith("\n\n")) {
            complain(lineAt(text.length()), "must end with one newline");
        }
    }

    private void checkJava() {
        JavaText java = new JavaText(text);
        int lines = lineAt(text.length()) - 1;
        if (lines > FILE_LINES) {
            complain(lines, "is longer than " + FILE_LINES + " lines: split it by job, do not squeeze it");
        }
        complainAbout(text, TOO_WIDE, "wider than " + COLUMNS + " columns");
        complainAbout(text, UNFINISHED, "unfinished code or a disabled test");
        for (JavaText.Method method : java.methods()) {
            if (method.length() > METHOD_LINES && !file.endsWith("module-info.java")) { // it has no methods
                complain(method.line(), "a method of " + method.length() + " lines; at most " + METHOD_LINES);
            }
        }
        if (file.endsWith("Test.java")) {
            complainAbout(java.code(), SLEEP, "sleeps in a unit test");
        }
        if (file.contains("/src/main/")) {
            complainAbout(text, DEPRECATED, "deprecates: delete it, and give the upgrade step in the changelog");
        }
        if (!mayReadTheClock()) {
            complainAbout(java.code(), CLOCK, "reads the clock: use the time of an EventLoop");
        }
        if (file.endsWith("/package-info.java") && !FIRST_SENTENCE.matcher(text).matches()) {
            complain(1, "must begin with a sentence that describes the package");
        }
    }

    private boolean mayReadTheClock() {
        return file.startsWith("raft-examples/")
                || file.startsWith("raft-bench/")
                || file.startsWith("raft-cli/")
                || file.startsWith("raft-client/") // never runs in virtual time
                || file.endsWith("/testkit/cluster/TestCluster.java") // waits for nodes in real time
                || file.endsWith("/testkit/contract/TimeChecks.java") // searches states for the present time
                || file.endsWith("IT.java")
                || (file.contains("src/test/") && !file.endsWith("Test.java"))
                || file.matches(".*/io/raftkit/(?:runtime|transport/netty)/\\w*Loops?\\.java");
    }

    private void complainAbout(String searched, Pattern pattern, String what) {
        Matcher matcher = pattern.matcher(searched);
        while (matcher.find()) {
            complain(lineAt(searched, matcher.start()), what);
        }
    }

    private void complain(int line, String what) {
        complaints.add(file + ":" + line + ": " + what);
    }

    private int lineAt(int position) {
        return lineAt(text, position);
    }

    private static int lineAt(String text, int position) {
        return 1
                + (int) text.substring(0, position)
                        .chars()
                        .filter(c -> c == '\n')
                        .count();
    }
}
