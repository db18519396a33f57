package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.consumers.SeparateMaven;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The listings of docs/guides/ADAPTERS.md, in a project outside the checkout that has only the installed modules. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("packaging")
@Tag("serial") // fills both cores
class OwnAdapterBenchmarkIT {
    private static final Path ROOT = Path.of("").toAbsolutePath().resolveSibling(".");
    private static final String PACKAGE = "package com.example;\n";
    private static final String SMALLEST = "The smallest complete adapter";
    private static final String BENCHMARK = "Benchmark it";

    /** Without a version, Maven would take the newest. */
    private static final String EXEC = "<plugin><groupId>org.codehaus.mojo</groupId>"
            + "<artifactId>exec-maven-plugin</artifactId><version>3.6.4</version></plugin>";

    /** Shortens the run. Without a warm-up, the first request of a cold JVM can take all of the measured second. */
    private static final String BRIEFLY = " -wi 1 -w 1 -i 1 -r 1 -rf json";

    /** JMH passes these options on to its forks. */
    private static final String JVM = "-XX:TieredStopAtLevel=1 -Xmx768m ";

    private static final String SMALL_JVMS = " --heap 512m --jvm-options=-XX:TieredStopAtLevel=1";

    /** Shows that the POM runs tests. The module of the examples runs all of them. */
    private static final String SOME_TESTS = "test -Dtest=SimpleLogTest#termAndVote*,SqliteTest";

    @Test
    void theSmallestAdapterIsTheTestedOne() throws IOException {
        String source = Files.readString(
                ROOT.resolve("raft-examples/src/main/java/io/raftkit/examples/filelog/SimpleLog.java"));

        assertThat(listing(SMALLEST, "java")).endsWith(source.substring(source.indexOf("/**")));
    }

    @Test
    void ownLogStoreIsMeasuredBesideMapDb(@TempDir Path directory) throws Exception {
        Path project = directory.resolve("project");
        String added = listing("Stores on a database", "xml") + listing(BENCHMARK, "xml");
        String pom = listing(SMALLEST, "xml")
                .replace("\n  </dependencies>", added + "</dependencies>")
                .replace("</plugins>", EXEC + "</plugins>");
        SeparateMaven.write(project.resolve("pom.xml"), pom);
        copyExamples(project, "main", "filelog");
        copyExamples(project, "main", "jdbc");
        copyExamples(project, "test", "jdbc");
        for (String file :
                List.of("src/main/java/com/example/SimpleLog.java", "src/test/java/com/example/SimpleLogTest.java")) {
            SeparateMaven.write(project.resolve(file), listing(file, "java"));
        }
        SeparateMaven.write(project.resolve("src/test/java/com/example/FileAdapters.java"), listing(BENCHMARK, "java"));
        String onSqlite = listing(BENCHMARK, "java")
                .replace("FileAdapters", "SqliteAdapters")
                .replace("FileLog.open", "Sqlite.log")
                .replace("new FileSnapshots", "Sqlite.snapshots");
        SeparateMaven.write(project.resolve("src/test/java/com/example/SqliteAdapters.java"), onSqlite);
        SeparateMaven maven = new SeparateMaven(
                directory,
                List.of(
                        "raft-core",
                        "raft-storage-mapdb",
                        "raft-snapshot",
                        "raft-transport-netty",
                        "raft-client",
                        "raft-metrics",
                        "raft-server",
                        "raft-testkit",
                        "raft-bench"));
        String[] command = listing(BENCHMARK, "sh").replace("\\\n", "").split("\"", -1);
        String[] arguments = command[0]
                .strip()
                .replaceFirst("^mvn ", "")
                .replace("test-compile", SOME_TESTS)
                .split(" +", -1);
        arguments[arguments.length - 1] += JVM + command[1] + BRIEFLY;

        String printed = maven.run(project, arguments);

        assertThat(printed)
                .containsPattern("log=com.example.FileAdapters +\\| throughput +\\| +[1-9][0-9,.]* requests/s")
                .containsPattern("log=com.example.SqliteAdapters +\\| throughput +\\| +[1-9][0-9,.]* requests/s")
                .containsPattern("log=mapdb +\\| throughput +\\| +[1-9][0-9,.]* requests/s");
        assertThat(project.resolve("jmh-result.json")).content().contains("\"machine\"", "\"cpuTime\"");
        assertThat(printed).as("the user's heap comes last").containsPattern("VM options: .*-Xmx768m\\R");
        assertThat(project.resolve("target/bench-data")).isEmptyDirectory();
        assertThat(project.resolve("target/surefire-reports/com.example.SimpleLogTest.txt"))
                .content()
                .contains("Tests run: 1,");
        runOtherCommands(maven, project);
    }

    /** These need classes that JMH's run of a cluster does not load. */
    private static void runOtherCommands(SeparateMaven maven, Path project) throws Exception {
        String log = " --log com.example.FileAdapters" + SMALL_JVMS;
        String once = " --rounds 1 --warmup 2s --window 1s";
        assertThat(bench(maven, project, "compare --outstanding 16" + once + log))
                .containsPattern("FileAdapters +\\| +[1-9]");
        assertThat(bench(maven, project, "latency --rates 100" + once + log))
                .containsPattern("FileAdapters +\\| +[1-9]");
        assertThat(bench(maven, project, "failover --repeats 1 --settle 1s" + log))
                .containsPattern("FileAdapters +\\| killed +\\| +1 ");
    }

    private static String bench(SeparateMaven maven, Path project, String command) throws Exception {
        return maven.run(
                project,
                "exec:exec",
                "-Dexec.executable=java",
                "-Dexec.classpathScope=test",
                "-Dexec.args=" + JVM + "-cp %classpath io.raftkit.bench.Main " + command);
    }

    private static void copyExamples(Path project, String sourceSet, String name) throws IOException {
        String sources = "src/" + sourceSet + "/java/";
        try (Stream<Path> files =
                Files.list(ROOT.resolve("raft-examples/" + sources + "io/raftkit/examples/" + name))) {
            for (Path file : files.toList()) {
                String copy = Files.readString(file).replaceFirst("package .*\n", PACKAGE);
                SeparateMaven.write(project.resolve(sources + "com/example/" + file.getFileName()), copy);
            }
        }
    }

    /** The first listing in this language after a heading of the guide. */
    private static String listing(String heading, String language) throws IOException {
        String guide = Files.readString(ROOT.resolve("docs/guides/ADAPTERS.md"));
        Matcher listing = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(guide);
        assertThat(listing.find(guide.indexOf(heading))).isTrue();
        return listing.group(1);
    }
}
