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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The last step of docs/ADAPTERS.md, in a project outside the checkout that has only the installed modules. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
class OwnAdapterBenchmarkIT {
    private static final Path ROOT = Path.of("").toAbsolutePath().resolveSibling(".");
    private static final String MODEL = "raft-examples/src/main/java/io/raftkit/examples/";
    private static final List<String> COPIED = List.of(
            "filelog/FileLog.java",
            "filelog/FileSnapshots.java",
            "jdbc/Database.java",
            "jdbc/JdbcLog.java",
            "jdbc/JdbcSnapshots.java",
            "jdbc/Sql.java",
            "jdbc/Sqlite.java");
    private static final String PACKAGE = "package com.example;\n";

    /** The tutorial's project has other modules. */
    private static final Pattern DEPENDENCIES =
            Pattern.compile("(?s)(</dependencyManagement>\\s*<dependencies>).*?(</dependencies>)");

    private static final String CORE =
            "<dependency><groupId>io.raftkit</groupId><artifactId>raft-core</artifactId></dependency>";

    /** Without a version, Maven would take the newest. */
    private static final String EXEC = "<plugin><groupId>org.codehaus.mojo</groupId>"
            + "<artifactId>exec-maven-plugin</artifactId><version>3.6.4</version></plugin>";

    /** Shortens the run. Without a warm-up, the first request of a cold JVM can take all of the measured second. */
    private static final String BRIEFLY = " -wi 1 -w 1 -i 1 -r 1 -jvmArgsAppend -XX:TieredStopAtLevel=1 -rf json";

    @Test
    void ownLogStoreIsMeasuredBesideMapDb(@TempDir Path directory) throws Exception {
        Path project = directory.resolve("project");
        String pom = DEPENDENCIES
                .matcher(Tutorial.files().get("pom.xml"))
                .replaceFirst("$1" + CORE + listing("xml") + "$2")
                .replace("</plugins>", EXEC + "</plugins>");
        assertThat(pom).contains("raft-bench").doesNotContain("raft-server");
        SeparateMaven.write(project.resolve("pom.xml"), pom);
        for (String file : COPIED) {
            String copy = Files.readString(ROOT.resolve(MODEL + file)).replaceFirst("package .*\n", PACKAGE);
            SeparateMaven.write(
                    project.resolve("src/main/java/com/example/" + Path.of(file).getFileName()), copy);
        }
        SeparateMaven.write(project.resolve("src/test/java/com/example/FileAdapters.java"), listing("java"));
        String onSqlite = listing("java")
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
                        "raft-bench"));
        String[] command = listing("sh").replace("\\\n", "").split("\"", -1);
        String[] arguments = command[0].strip().replaceFirst("^mvn ", "").split(" +", -1);
        arguments[arguments.length - 1] += command[1] + BRIEFLY;

        String printed = maven.run(project, arguments);

        assertThat(printed)
                .containsPattern("log=com.example.FileAdapters +\\| throughput +\\| +[1-9][0-9,.]* requests/s")
                .containsPattern("log=com.example.SqliteAdapters +\\| throughput +\\| +[1-9][0-9,.]* requests/s")
                .containsPattern("log=mapdb +\\| throughput +\\| +[1-9][0-9,.]* requests/s");
        assertThat(project.resolve("jmh-result.json")).content().contains("\"machine\"", "\"cpuTime\"");
        assertThat(project.resolve("target/bench-data")).isEmptyDirectory();
    }

    /** The first listing in this language in the last section of the guide. */
    private static String listing(String language) throws IOException {
        String guide = Files.readString(ROOT.resolve("docs/ADAPTERS.md"));
        Matcher listing = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(guide);
        assertThat(listing.find(guide.lastIndexOf("\n## "))).isTrue();
        return listing.group(1);
    }
}
