package io.raftkit.testkit.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.opentest4j.AssertionFailedError;

/**
 * Runs scripts as tests, one for each file named {@code *.script}.
 *
 * <pre>
 *   # A comment. Then one command a line; see {@link ScriptedCluster} for all commands.
 *   cluster n1 n2 n3
 *   campaign n1
 *   ----
 *   n1 follower -> pre_candidate, term 1
 *   ...the output of the commands up to an empty line, after which more commands may follow
 * </pre>
 *
 * <p>With {@code -Draftkit.rewrite=true}, the actual output replaces the expected one. Review the difference before you
 * commit it.
 */
final class Scripts {
    private static final String REWRITE = "raftkit.rewrite";
    private static final String CHAPTER = "\n## ";

    private Scripts() {}

    /**
     * One test for each script in {@code directory} and its subdirectories, sorted by path.
     *
     * @throws IllegalArgumentException if there are none
     */
    static Stream<DynamicTest> in(Path directory) {
        return scripts(directory).stream().map(script -> {
            Path file = directory.resolve(script);
            return DynamicTest.dynamicTest(script.toString(), file.toUri(), () -> run(file));
        });
    }

    private static List<Path> scripts(Path directory) {
        try (Stream<Path> all = Files.walk(directory)) {
            List<Path> scripts = all.filter(file -> file.toString().endsWith(".script"))
                    .map(directory::relativize)
                    .sorted()
                    .toList();
            if (scripts.isEmpty()) {
                throw new IllegalArgumentException("no scripts in " + directory);
            }
            return scripts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void run(Path file) throws IOException {
        String expected = Files.readString(file);
        check(file, expected, Script.parse(expected).run());
    }

    /**
     * Checks that {@code README.md} in {@code directory} lists all scripts with their titles. The part of the file from
     * its first chapter on is generated.
     */
    static void checkReadme(Path directory) throws IOException {
        Path file = directory.resolve("README.md");
        String expected = Files.readString(file);
        String introduction = (expected + CHAPTER).substring(0, (expected + CHAPTER).indexOf(CHAPTER) + 1);
        check(file, expected, introduction + TableOfContents.contents(directory, scripts(directory)));
    }

    private static void check(Path file, String expected, String actual) throws IOException {
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(file, actual);
        } else if (!actual.equals(expected)) {
            throw new AssertionFailedError(
                    file + " differs from the actual output; -D" + REWRITE + "=true replaces it", expected, actual);
        }
    }
}
