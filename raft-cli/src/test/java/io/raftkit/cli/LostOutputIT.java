package io.raftkit.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkit.server.RaftServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands whose standard output cannot be written, against a server that is the only member of its cluster. */
@Tag("full")
class LostOutputIT {
    private static final String SUCCEEDED = "error: the command has succeeded, but its output could not be written";
    private static final ProcessBuilder.Redirect FULL = ProcessBuilder.Redirect.to(new File("/dev/full"));

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String address = "--server=127.0.0.1:" + server.getAddress().getPort();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private volatile String role = "leader";

    @TempDir
    private Path directory;

    LostOutputIT() throws IOException {
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            requests.add(exchange.getRequestMethod() + " " + path);
            byte[] body = ("{\"id\": \"a\", \"nodes\": [\"a\"], \"role\": \"" + role + "\"}").getBytes(UTF_8);
            exchange.sendResponseHeaders(path.equals("/members") ? 404 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        server.stop(0);
    }

    /** Runs a command in this process, and returns its errors. */
    private Tool runWithFullDisk(String command) throws IOException {
        Writer full = Writer.nullWriter();
        full.close(); // every write fails from now on
        StringWriter errors = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(full))
                .setErr(new PrintWriter(errors))
                .execute((command + " " + address).split(" "));
        return new Tool(exitCode, errors.toString().strip());
    }

    private Process start(ProcessBuilder.Redirect output, Class<?> program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectOutput(output)
                .redirectError(directory.resolve("errors").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private Tool endOf(Process process) throws Exception {
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("the command ends").isTrue();
        return new Tool(process.exitValue(), Files.readString(directory.resolve("errors")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "status --json", "status --help"})
    void commandFailsWithoutItsOutput(String command) throws IOException {
        assertThat(runWithFullDisk(command)).isEqualTo(new Tool(74, SUCCEEDED));
    }

    @Test
    void changeIsCompletedAndNotReportedAsFailed() throws IOException {
        assertThat(runWithFullDisk("snapshot take --stale")).isEqualTo(new Tool(74, SUCCEEDED));
        assertThat(requests).contains("POST /snapshot");
    }

    @Test
    void failedCommandKeepsItsExitCode() throws IOException {
        role = "follower";

        assertThat(runWithFullDisk("status")).isEqualTo(new Tool(1, "error: the output could not be written"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /dev/full")
    void fullDeviceIsNoticed() throws Exception {
        Tool result = endOf(start(FULL, Main.class, "status", "--json", address));

        assertThat(result.output()).contains(SUCCEEDED);
        assertThat(result.exitCode()).isEqualTo(74);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /dev/full")
    void helpOfAnApplicationsServerFailsWithoutItsOutput() throws Exception {
        Tool result = endOf(start(FULL, Server.class, "--help"));

        assertThat(result.output()).contains("error: the output could not be written");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    static final class Server {
        private Server() {}

        public static void main(String[] arguments) throws InterruptedException {
            RaftServer.builder().run(arguments);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /dev/stdout")
    void watchEndsSilentlyWhenItsReaderHasEnded() throws Exception {
        Process watch = start(ProcessBuilder.Redirect.PIPE, Main.class, "status", "--watch", address);
        assertThat(watch.inputReader().readLine()).startsWith("NODE");
        watch.getInputStream().close();

        Tool result = endOf(watch);

        assertThat(result.output()).doesNotContain("error");
        assertThat(result.exitCode()).isZero();
    }
}
