package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The project in README.md compiles, passes its tests and runs with the packaged modules, and nothing else of ours. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
class ReadmeProjectIT {
    private static final Path ROOT =
            Objects.requireNonNull(Path.of("").toAbsolutePath().getParent(), "the module is in the project");
    private static final Pattern VERSION = Pattern.compile("<version>(.+)</version>");
    private static final Pattern TESTS_RUN = Pattern.compile("Tests run: (\\d+), Failures: 0, Errors: 0");

    /** Maven reads everything else from the local repository of this build, and what is missing from Maven Central. */
    private static final String SETTINGS = """
        <settings>
          <profiles>
            <profile>
              <id>build</id>
              <repositories>
                <repository><id>build</id><url>%1$s</url></repository>
              </repositories>
              <pluginRepositories>
                <pluginRepository><id>build</id><url>%1$s</url></pluginRepository>
              </pluginRepositories>
            </profile>
          </profiles>
          <activeProfiles><activeProfile>build</activeProfile></activeProfiles>
        </settings>
        """;

    @TempDir
    private Path directory;

    @BeforeEach
    void createProjectAndRepository() throws IOException {
        for (Map.Entry<String, String> file : ReadmeProject.files().entrySet()) {
            write(directory.resolve("project").resolve(file.getKey()), file.getValue());
        }
        String userHome = System.getProperty("user.home");
        Path local = Path.of(System.getProperty("raftkit.repository", userHome + "/.m2/repository"));
        write(
                directory.resolve("settings.xml"),
                SETTINGS.replace("%1$s", local.toUri().toString()));

        install("raft-bom", ROOT.resolve("bom"));
        install("raft-parent", ROOT);
        for (String module :
                List.of("raft-core", "raft-storage-mapdb", "raft-snapshot", "raft-transport-netty", "raft-testkit")) {
            install(module, ROOT.resolve(module));
        }
    }

    @Test
    void projectOfTheReadmeWorksWithTheInstalledModules() throws Exception {
        Path output = directory.resolve("output.txt");
        Process maven = maven("test", "exec:java")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            maven.waitFor();
        } finally {
            maven.destroyForcibly();
        }

        String printed = Files.readString(output);
        assertThat(maven.exitValue()).as(printed).isZero();
        assertThat(TESTS_RUN.matcher(printed).results())
                .as(printed)
                .anyMatch(tests -> Integer.parseInt(tests.group(1)) > 5);
        assertThat(printed).contains("n2 added up to 42, n3 reads 42");
    }

    private ProcessBuilder maven(String... goals) {
        String home = System.getProperty("maven.home");
        List<String> command = List.of(
                home == null ? "mvn" : Path.of(home, "bin", "mvn").toString(),
                "--batch-mode",
                "--no-transfer-progress",
                "--settings=" + directory.resolve("settings.xml"),
                "-Dmaven.repo.local=" + directory.resolve("repository"));
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(command.stream(), Stream.of(goals)).toList());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
        return builder.directory(directory.resolve("project").toFile());
    }

    /** Copies a module into the project's repository, as {@code mvn install} does. */
    private void install(String artifact, Path module) throws IOException {
        Matcher version = VERSION.matcher(Files.readString(ROOT.resolve("bom").resolve("pom.xml")));
        assertThat(version.find()).isTrue();
        String name = artifact + "-" + version.group(1);
        Path target = Files.createDirectories(
                directory.resolve("repository/io/raftkit").resolve(artifact).resolve(version.group(1)));
        Files.copy(module.resolve("pom.xml"), target.resolve(name + ".pom"));
        File jar = module.resolve("target").resolve(name + ".jar").toFile();
        if (jar.exists()) {
            Files.copy(jar.toPath(), target.resolve(jar.getName()));
        }
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent(), "files are in a directory"));
        Files.writeString(file, text);
    }
}
