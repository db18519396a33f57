package io.raftkit.cli.terminal;

import io.raftkit.phrases.Quoting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints lines that may contain text from files and servers. Control characters are escaped, so that such text cannot
 * move the cursor, change colours or start a line. Numbers are the same in every locale.
 */
public final class Output {
    // The bits of a file's mode that hold its type, and the type of a pipe, as in stat(2).
    private static final int S_IFMT = 0xF000;
    private static final int S_IFIFO = 0x1000;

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
        target.println(Quoting.line(line.toString()));
        target.flush();
    }

    /**
     * Prints a text of several lines in one write. A reader that needs only the beginning, such as {@code head}, then
     * cannot close the pipe between two lines.
     */
    public void printLines(String text) {
        target.print(text.lines()
                .map(line -> Quoting.line(line) + System.lineSeparator())
                .collect(Collectors.joining()));
        target.flush();
    }

    /** Whether a write has failed. Picocli's writer wraps {@code System.out}, which hides failures from that writer. */
    public boolean hasFailed() {
        return target.checkError() || System.out.checkError();
    }

    /** Whether writes to standard output have failed because it is a pipe whose reader has ended. */
    public static boolean isClosedPipe() {
        try {
            return System.out.checkError()
                    && ((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT) == S_IFIFO;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return false; // this system does not tell
        }
    }

    /** Formats and prints one line. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    public void printLine(String format, Object... arguments) {
        println(String.format(Locale.ROOT, format, arguments));
    }
}
