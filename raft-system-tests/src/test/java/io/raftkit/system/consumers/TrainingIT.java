package io.raftkit.system.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The training writes a cache that the JVM uses for an application, whether or not that has Jackson. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("packaging")
@Tag("serial") // shares target/consumers
class TrainingIT {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cacheServesAnotherProgramWithTheSameJars(boolean hasJackson) throws Exception {
        Project server =
                Project.named("training-" + hasJackson).dependingOn("raft-server", "org.slf4j:slf4j-simple:2.0.20");
        Project project = hasJackson ? server.dependingOn("tools.jackson.core:jackson-databind:3.3.1") : server;
        Consumers.resolve(List.of(project));
        String jars = Consumers.libraries(project);
        Path temporary = Files.createDirectory(directory.resolve("tmp"));

        String trained = java(
                "-Xlog:aot=error",
                "-XX:AOTCacheOutput=app.aot",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                jars,
                "io.raftkit.server.Training");

        assertThat(trained).contains("The training is complete").doesNotContain("WARNING", "[warning]", "ERROR");
        assertThat(temporary).isEmptyDirectory();

        Path source = Files.writeString(
                directory.resolve("Main.java"), "void main() { io.raftkit.server.RaftServer.builder(); }");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", jars, source.toString()))
                .isZero();
        String started =
                java("-XX:AOTCache=app.aot", "-Xlog:class+load", "-cp", jars + File.pathSeparator + ".", "Main");

        assertThat(started).contains("io.raftkit.server.RaftServer source: shared objects file");
    }

    private String java(String... arguments) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of(arguments));
        Outcome outcome =
                Outcome.of(new ProcessBuilder(command).directory(directory.toFile()), directory.resolve("output"));
        assertThat(outcome.status()).as(outcome.printed()).isZero();
        return outcome.printed();
    }
}
