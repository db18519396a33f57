package io.raftkit.system.consumers;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maven with a repository of its own, into which the packaged modules of this build are installed. */
public final class SeparateMaven {
    static final Path ROOT =
            Objects.requireNonNull(Path.of("").toAbsolutePath().getParent(), "the module is in the project");
    private static final Pattern VERSION = Pattern.compile("<version>(.+)</version>");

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

    private final Path directory;

    /** Creates the settings and the repository in {@code directory}, and installs these modules. */
    public SeparateMaven(Path directory, List<String> modules) throws IOException {
        this.directory = directory;
        String userHome = System.getProperty("user.home");
        Path local = Path.of(System.getProperty("raftkit.repository", userHome + "/.m2/repository"));
        write(
                directory.resolve("settings.xml"),
                SETTINGS.replace("%1$s", local.toUri().toString()));

        install("raft-bom", ROOT.resolve("bom"));
        install("raft-parent", ROOT);
        for (String module : modules) {
            install(module, ROOT.resolve(module));
        }
    }

    /** The version of RaftKit. */
    public static String version() throws IOException {
        Matcher version = VERSION.matcher(Files.readString(ROOT.resolve("bom").resolve("pom.xml")));
        assertThat(version.find()).isTrue();
        return version.group(1);
    }

    /** Copies a module into the repository, as {@code mvn install} does. */
    private void install(String artifact, Path module) throws IOException {
        String name = artifact + "-" + version();
        Path target = Files.createDirectories(
                directory.resolve("repository/io/raftkit").resolve(artifact).resolve(version()));
        Files.copy(module.resolve("pom.xml"), target.resolve(name + ".pom"), REPLACE_EXISTING);
        Path jar = module.resolve("target").resolve(name + ".jar");
        if (Files.exists(jar)) {
            Files.copy(jar, target.resolve(name + ".jar"), REPLACE_EXISTING);
        }
    }

    /** The command that starts this Maven. Add the goals to it. */
    public List<String> command() {
        String home = System.getProperty("maven.home");
        String program = System.getProperty("os.name").startsWith("Windows") ? "mvn.cmd" : "mvn";
        return List.of(
                home == null ? program : Path.of(home, "bin", program).toString(),
                "--batch-mode",
                "--no-transfer-progress",
                "--settings=" + directory.resolve("settings.xml"),
                "-Dmaven.repo.local=" + directory.resolve("repository"));
    }

    /** Runs Maven in {@code project}, and returns what it has printed. Fails the test if Maven fails. */
    public String run(Path project, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(command());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
        Outcome outcome = Outcome.of(builder, directory.resolve("maven.txt"));
        assertThat(outcome.status()).as(outcome.printed()).isZero();
        return outcome.printed();
    }

    /** Writes a file, and creates its directory. */
    public static void write(Path file, String text) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent(), "files are in a directory"));
        Files.writeString(file, text);
    }
}
