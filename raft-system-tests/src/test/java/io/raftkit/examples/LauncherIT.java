package io.raftkit.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script of raft-examples, with a {@code java} that prints its arguments. */
@Tag("full")
@DisabledOnOs(OS.WINDOWS)
class LauncherIT {
    private Path directory = Path.of("");

    @BeforeEach
    void install(@TempDir Path temporary) throws IOException {
        directory = Files.createDirectory(temporary.resolve("with space")).toRealPath();
        Files.copy(Path.of("../raft-examples/raftkit"), directory.resolve("raftkit"));
        Path java = Files.writeString(directory.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        write("raft-examples.jar", 20);
    }

    @Test
    void serverUsesACacheThatIsNewerThanTheJar() throws Exception {
        List<String> without = run("server");
        assertThat(without).contains("server").noneMatch(argument -> argument.isEmpty() || argument.contains("AOT"));

        write("raft-examples.aot", 10);
        assertThat(run("server")).isEqualTo(without);

        write("raft-examples.aot", 30);
        assertThat(run("server")).contains("-XX:AOTCache=" + directory.resolve("raft-examples.aot"));
        assertThat(run("status")).contains("status").noneMatch(argument -> argument.contains("AOT"));
    }

    private void write(String name, long second) throws IOException {
        Files.setLastModifiedTime(Files.writeString(directory.resolve(name), ""), FileTime.fromMillis(1000 * second));
    }

    private List<String> run(String argument) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", directory.resolve("raftkit").toString(), argument);
        builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
        Process process = builder.redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return printed.lines().toList();
    }
}
