package io.raftkit.cli.terminal;

import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints lines that may contain text from files and servers. Control characters are escaped, so that such text cannot
 * move the cursor, change colours or start a line. Numbers are the same in every locale.
 */
public final class Output {
    private final PrintWriter target;

    private Output(PrintWriter target) {
        this.target = target;
    }

    /** The standard output of a command, whose {@code @Spec} picocli has set. */
    public static Output of(@Nullable CommandSpec command) {
        return new Output(
                Objects.requireNonNull(command, "picocli sets it").commandLine().getOut());
    }

    /** Prints the text of a value as one line. */
    public void println(Object line) {
        target.println(printable(line.toString()));
        target.flush();
    }

    /** Formats and prints one line. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    public void printLine(String format, Object... arguments) {
        println(String.format(Locale.ROOT, format, arguments));
    }

    /** Escapes control and format characters as JSON does, so a line of JSON keeps its meaning. */
    public static String printable(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            switch (Character.getType(each)) {
                case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                    safe.append("\\u").append(HexFormat.of().toHexDigits(each));
                default -> safe.append(each);
            }
        }
        return safe.toString();
    }
}
