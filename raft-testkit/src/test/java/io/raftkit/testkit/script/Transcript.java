package io.raftkit.testkit.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Collects the output of a script, without the lines that it hides. */
final class Transcript {
    /**
     * Matches a configuration in parentheses, such as {@code (n1 n2)}. It is ignored when a line is searched for hidden
     * words.
     */
    private static final Pattern CONFIGURATION = Pattern.compile("\\((?!lost\\)|forged\\))[^)]*\\)");

    private final Set<String> hidden = new HashSet<>();
    private List<String> lines = new ArrayList<>();
    private boolean isQuiet;

    /** Whether messages are omitted. */
    private boolean isBrief;

    /** Prints a line that is expensive to format. */
    void print(Supplier<String> line) {
        if (!isQuiet) {
            print(line.get());
        }
    }

    void printMessage(InFlight message, boolean isLost) {
        if (!isQuiet && !isBrief) {
            print(message + (isLost ? " (lost)" : ""));
        }
    }

    void print(String line) {
        if (isQuiet) {
            return;
        }
        boolean isHidden = Arrays.stream(
                        CONFIGURATION.matcher(line).replaceAll("").split("[ ,:()]+", -1))
                .anyMatch(hidden::contains);
        if (!isHidden) {
            lines.add(line);
        }
    }

    /** Returns the output since the last call. */
    List<String> take() {
        List<String> printed = lines;
        lines = new ArrayList<>();
        return printed;
    }

    /** Hides lines that contain one of these words. */
    void hide(List<String> words) {
        hidden.addAll(words);
    }

    /** Shows lines with these words again; without words, all lines. */
    void show(List<String> words) {
        if (words.isEmpty()) {
            hidden.clear();
        } else {
            hidden.removeAll(words);
        }
    }

    /** Runs {@code action} without printing its messages. */
    void briefly(Runnable action) {
        isBrief = true;
        action.run();
        isBrief = false;
    }

    /** Ends all output. */
    void mute() {
        isQuiet = true;
    }

    /** Runs {@code action} without output. */
    void quietly(Runnable action) {
        boolean wasQuiet = isQuiet;
        isQuiet = true;
        action.run();
        isQuiet = wasQuiet;
    }
}
