package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftkit.system.consumers.Outcome;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.console.ConsoleLauncher;

/**
 * Runs the {@linkplain ApiTests tests of the API} of the last release, as it compiled them, with the jars of this build.
 * It skips those that this build has unchanged, because other stages run them. {@code -Draftkit.tests=PATTERN} selects
 * classes by name instead, and {@code -Draftkit.release=VERSION} takes another release.
 */
@Tag("releases")
class ReleasedTestsIT {
    private static final Path CORRECTED = Path.of("released/corrected.txt");
    private static final Path LEFT_OUT = Path.of("released/left-out.txt");

    /** Tests of the release's own files, version and fixtures, and of its samples, which this build checks itself. */
    private static final Pattern OF_THE_CHECKOUT =
            Pattern.compile("\\.system\\.(structure|manual|consumers|planted|released|stored)\\."
                    + "|\\.(Licences|Launcher|LeakRecorder|RaftKitVersion)(IT|Test)");

    private static final Pattern PASSED = Pattern.compile("\\d+ tests successful");

    @TestFactory
    Stream<DynamicTest> testsOfTheReleasePass() throws IOException {
        List<Release> all = Release.all();
        Release last = all.get(all.size() - 1);
        Release release = new Release(System.getProperty("raftkit.release", last.version()));
        new RenamedClasses().applyTo(release.build());
        ApiTests tests = new ApiTests(release.build());
        TestSources sources = new TestSources(release.build().root(), Build.CURRENT.root());
        String pattern = System.getProperty("raftkit.tests");
        List<DynamicTest> runs = new ArrayList<>();
        List<String> found = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        Predicate<String> isSelected =
                pattern == null ? changed::contains : Pattern.compile(pattern).asPredicate();
        for (String module : release.build().modules()) {
            List<String> classes = tests.of(module).stream()
                    .filter(OF_THE_CHECKOUT.asPredicate().negate())
                    .filter(test -> !tests.isTagged(test, excludedTags(test)))
                    .toList();
            found.addAll(classes);
            classes.stream()
                    .filter(test -> tests.sourcesOf(test).stream().anyMatch(sources::hasChanged))
                    .forEach(changed::add);
            classes.stream()
                    .filter(isSelected)
                    .collect(Collectors.groupingBy(ReleasedTestsIT::excludedTags))
                    .forEach((tags, some) -> runs.add(dynamicTest(module, () -> run(release, module, some, tags))));
        }
        assertThat(found).as("tests of the API").isNotEmpty();
        if (pattern != null) {
            assertThat(runs).as("tests that match %s", pattern).isNotEmpty();
        }
        System.out.printf(
                "test classes of %s: %d unchanged, %d changed or gone: %s%n",
                release, found.size() - changed.size(), changed.size(), changed);
        System.out.println("left out, because they use internal parts that have changed: " + tests.leftOut());
        if (release.equals(last)) {
            runs.add(0, dynamicTest("only the listed tests are left out", () -> assertListed(tests, release)));
        }
        return runs.stream();
    }

    private static void assertListed(ApiTests tests, Release release) throws IOException {
        assertThat(tests.leftOut())
                .as("tests of %s whose internal parts have changed. Keep those parts, or update %s", release, LEFT_OUT)
                .containsExactlyInAnyOrderElementsOf(listed(LEFT_OUT, "[\\w.]+", release));
    }

    /** The long simulations, crash tests and the whole matrix would double the time. */
    private static String excludedTags(String test) {
        return "seeds|soak|releases" + (test.endsWith("Test") || test.endsWith(".MatrixIT") ? "|full" : "");
    }

    private static void run(Release release, String module, List<String> classes, String excluded) throws Exception {
        ProcessBuilder junit = OtherJvm.of(
                classPath(release.build(), module),
                "-ea",
                // Reopens a hole that 0.4.0 has closed, and on which earlier tests rely.
                "-Dio.raftkit.showRouteFailures=" + release.version().matches("0\\.[123]\\..*"),
                ConsoleLauncher.class.getName(),
                "execute",
                "--disable-ansi-colors",
                "--details=summary",
                "--exclude-tag=" + excluded,
                "--config=junit.jupiter.execution.timeout.default=10m",
                "--config=junit.jupiter.execution.timeout.thread.mode.default=separate_thread");
        classes.forEach(name -> junit.command().add("--select-class=" + name));
        corrected(release).forEach(test -> junit.command().add("--exclude-methodname=.*\\." + Pattern.quote(test)));
        junit.directory(release.build().root().resolve(module).toFile());
        Path output = Files.createTempFile(release.build().target(module), "with-new-jars", ".txt");

        Outcome outcome = Outcome.of(junit, output);

        String summary = outcome.printed().substring(outcome.printed().lastIndexOf("\nFailures (") + 1);
        assertThat(outcome.status())
                .as("%s of %s, see %s%n%s", module, release, output, summary)
                .isZero();
        String passed =
                PASSED.matcher(summary).results().findFirst().orElseThrow().group();
        System.out.printf("%s of %s: %d classes, %s%n", module, release, classes.size(), passed);
    }

    /** The tests that expect a result which was corrected since, as {@code Class#method}. */
    private static List<String> corrected(Release release) throws IOException {
        return listed(CORRECTED, "[\\w$]+#\\w+", release);
    }

    private static List<String> listed(Path file, String testPattern, Release release) throws IOException {
        List<String> lines = Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(lines)
                .allSatisfy(line -> assertThat(line)
                        .as("a line of %s has a version, a test, and the reason", file)
                        .matches("[\\d.]+ " + testPattern + " \\S.+"));
        return lines.stream()
                .map(line -> line.split(" ", 3))
                .filter(parts -> parts[0].equals(release.version()))
                .map(parts -> parts[1])
                .toList();
    }

    private static Path fixtures(Build release, Path testJar) {
        String module = testJar.getFileName().toString().replaceFirst("-[0-9].*", "");
        return release.target(module).resolve("test-classes");
    }

    /** Tests and fixtures are those of the release. All else is what a user gets who changes RaftKit's version. */
    private static String classPath(Build release, String module) throws IOException {
        List<Path> entries = new ArrayList<>();
        entries.add(release.target(module).resolve("test-classes"));
        entries.add(Build.CURRENT.jar(module));
        Build.CURRENT.testDependencies(module).stream()
                .map(jar -> jar.toString().endsWith("-tests.jar") ? fixtures(release, jar) : jar)
                // The starter's POM keeps this jar of Spring Boot 3 from its tests too.
                .filter(jar -> !jar.getFileName().toString().startsWith("spring-boot-actuator-3"))
                .forEach(entries::add);
        Build.CURRENT.testDependencies("raft-system-tests").stream()
                .filter(jar -> jar.getFileName().toString().matches("(junit-platform|open-test)-.*"))
                .forEach(entries::add);
        return entries.stream().distinct().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
