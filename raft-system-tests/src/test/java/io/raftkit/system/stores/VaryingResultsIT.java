package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.cli.Main;
import io.raftkit.examples.Jvm;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers in JVMs of their own, whose results contain a map in the order of the JVM, and the server's id. */
@Tag("full")
class VaryingResultsIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final String LOGGING = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """;

    private final List<Process> servers = new ArrayList<>();
    private final List<String> clients = addresses();

    @TempDir
    Path root;

    /** Takes its id, the members, its client address, its directory, and whether its captures vary too. */
    public static final class Server {
        public static void main(String[] arguments) throws Exception {
            Counter counter = new Counter() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    return Bytes.utf8(arguments[0] + Map.of("alice", super.apply(context, command), "bob", 2));
                }

                @Override
                public Capture capture() {
                    return Boolean.parseBoolean(arguments[4]) ? Bytes.utf8(arguments[0])::writeTo : super.capture();
                }
            };
            try (RaftServer server = RaftServer.builder()
                    .id(arguments[0])
                    .members(arguments[1].split(","))
                    .clients(arguments[2])
                    .directory(Path.of(arguments[3]))
                    .set("segmentBytes", "64KiB")
                    .stateMachine(counter)
                    .start()) {
                if (arguments[0].equals("n1")) {
                    Eventually.holds("a leader", () -> server.node().health().isReady());
                    Session.open(server.node())
                            .join()
                            .propose(Bytes.utf8("add"))
                            .join();
                }
                server.await();
            }
        }
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void equalStatesEndTheSuspicion() throws Exception {
        startAndAwait(false, "the states are equal");

        assertThat(raftkit("backup", root.resolve("backup.raft").toString())).contains("is verified");
    }

    @Test
    void oneCommandEndsAnUndecidedAlarmDuringWhichNoBackupIsVerified() throws Exception {
        startAndAwait(true, "'raftkit member accept --all'");
        assertThat(raftkit("backup", root.resolve("first.raft").toString()))
                .contains("may be wrong")
                .doesNotContain("verified");

        assertThat(raftkit("member", "accept", "--all")).contains("all members");

        assertThat(raftkit("backup", root.resolve("second.raft").toString())).contains("is verified");
    }

    private static List<String> addresses() {
        return IDS.stream().map(id -> id + "=127.0.0.1:" + LoopbackPorts.next()).toList();
    }

    private void startAndAwait(boolean capturesVary, String line) throws IOException {
        String members = String.join(",", addresses());
        for (String client : clients) {
            String[] idAndAddress = client.split("=", 2);
            String id = idAndAddress[0];
            servers.add(start(
                    Server.class,
                    id,
                    List.of(id, members, idAndAddress[1], root.resolve(id).toString(), "" + capturesVary)));
        }
        IDS.forEach(id ->
                Eventually.holds(line + " in the log of " + id, () -> output(id).contains(line)));
    }

    private String raftkit(String... words) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--client=" + String.join(",", clients));
        assertThat(start(Main.class, "raftkit", arguments).waitFor())
                .as("%s", output("raftkit"))
                .isZero();
        return output("raftkit");
    }

    private Process start(Class<?> program, String name, List<String> arguments) throws IOException {
        List<String> command = Jvm.command(
                program, "-Dlogback.configurationFile=" + Files.writeString(root.resolve(name + ".xml"), LOGGING));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(root.resolve(name + ".log").toFile())
                .start();
    }

    private String output(String name) throws IOException {
        return Files.readString(root.resolve(name + ".log"));
    }
}
