package io.raftkit.system.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.system.consumers.Outcome;
import io.raftkit.system.released.ServerProgram.Kind;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client and the command line of the last release work with servers of this build, and the reverse. */
@Tag("releases")
@ParameterizedClass(name = "the clients run the release: {0}")
@ValueSource(booleans = {true, false})
class MixedClientsIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final Map<String, String> raftPorts = freePorts();
    private final Map<String, String> clientPorts = freePorts();
    private final Map<String, String> httpPorts = freePorts();
    private final String overClientPort = " --client " + endpoints(clientPorts);
    private final String overHttp = " --server " + httpPorts.get("n1");
    private final List<Process> processes = new ArrayList<>();
    private final Build clients;
    private final Build servers;
    private final Path directory;

    MixedClientsIT(boolean areClientsReleased, @TempDir Path directory) throws IOException {
        Build release = Release.last().build();
        this.clients = areClientsReleased ? release : Build.CURRENT;
        this.servers = areClientsReleased ? Build.CURRENT : release;
        this.directory = directory;
    }

    @AfterEach
    void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void clientsUseAndAdministerNodes() throws Exception {
        startServers(Kind.NODE);
        runClient(Kind.NODE);

        for (String access : List.of(overClientPort, overHttp)) {
            awaitSuccess("status --can-stop n3" + access);
            assertThat(raftkit("status --json" + access)).contains(servers.version());
        }
        assertThat(raftkit("lock list" + overClientPort)).contains(ClientProgram.LOCK);
        raftkit("snapshot take" + overHttp);
        raftkit("backup http.raft" + overHttp);
        raftkit("backup port.raft" + overClientPort);
        raftkit("member remove n3" + overHttp);
        assertThat(raftkit("member list" + overClientPort)).contains("n1", "n2").doesNotContain("n3");
    }

    @Test
    void clientsUseAndAdministerHosts() throws Exception {
        startServers(Kind.HOST);
        assertThat(runClient(Kind.HOST))
                .contains(
                        "hosts: " + IDS,
                        "version of a host: " + servers.version(),
                        "groups: [" + ClientProgram.GROUP + "]");

        for (String access : List.of(overClientPort, overHttp)) {
            awaitSuccess("status --can-stop n3" + access);
        }
        raftkit("backup shop.raft --group " + ClientProgram.GROUP + overHttp);
        raftkit("group remove --yes " + ClientProgram.GROUP + overClientPort);
        raftkit("group restore shop.raft --group copy --members n1,n2" + overClientPort);
        raftkit("group move copy --from n1 --to n3" + overHttp);
        raftkit("host drain n2" + overHttp);
        assertThat(raftkit("member list --group copy" + overClientPort))
                .contains("n1", "n3")
                .doesNotContain("n2");
        assertThat(raftkit("group list" + overHttp)).contains("copy").doesNotContain(ClientProgram.GROUP);
    }

    private void startServers(Kind kind) throws IOException {
        for (String id : IDS) {
            ProcessBuilder server = OtherJvm.program(servers, ServerProgram.class, kind.name(), "--id=" + id);
            server.command()
                    .addAll(List.of(
                            "--members=" + endpoints(raftPorts),
                            "--clients=" + clientPorts.get(id),
                            "--http=" + httpPorts.get(id),
                            "--election-timeout=5s", // a paused process must not fail a change by an election
                            "--data=" + directory.resolve(id)));
            processes.add(server.redirectOutput(logOf(id).toFile()).start());
        }
        awaitSuccess("status" + overClientPort);
    }

    private List<String> runClient(Kind kind) throws IOException, InterruptedException {
        ProcessBuilder client = OtherJvm.program(clients, ClientProgram.class, kind.name());
        client.command().addAll(List.of(endpoints(clientPorts).split(",", -1)));
        List<String> lines = printedBy(client).lines().toList();
        assertThat(lines)
                .containsSubsequence(
                        "result: first",
                        "counter: 42",
                        "event: tea Optional[3]",
                        "holds the lock: true",
                        "locks: [lock/" + ClientProgram.LOCK + "]",
                        "voters: " + IDS,
                        "report of: n2",
                        "version: " + servers.version(),
                        "spare: false",
                        "has a snapshot: true",
                        "has a backup: true",
                        "priority: 1",
                        "register: second");
        return lines;
    }

    /** Waits with a command that changes nothing. */
    private void awaitSuccess(String command) throws IOException {
        try {
            Eventually.holds("the success of raftkit " + command, () -> {
                assertThat(processes).as("the servers").allMatch(Process::isAlive);
                return run(commandLine(command)).status() == 0;
            });
        } catch (AssertionError failure) {
            throw new AssertionError(failure.getMessage() + logs(), failure);
        }
    }

    private String raftkit(String command) throws IOException, InterruptedException {
        return printedBy(commandLine(command));
    }

    private ProcessBuilder commandLine(String command) {
        ProcessBuilder raftkit = OtherJvm.of(clients.commandLineJar().toString(), "io.raftkit.cli.Main");
        raftkit.command().addAll(List.of(command.split(" ", -1)));
        return raftkit;
    }

    private String printedBy(ProcessBuilder process) throws IOException, InterruptedException {
        Outcome outcome = run(process);
        assertThat(outcome.status()).as("%s%s", process.command(), logs()).isZero();
        return outcome.printed();
    }

    private Outcome run(ProcessBuilder process) throws IOException, InterruptedException {
        return Outcome.of(process.directory(directory.toFile()), logOf("client"));
    }

    private String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (String name : List.of("client", "n1", "n2", "n3")) {
            if (Files.exists(logOf(name))) {
                logs.append("\n--- " + name + "\n").append(new String(Files.readAllBytes(logOf(name)), UTF_8));
            }
        }
        return logs.toString();
    }

    private Path logOf(String name) {
        return directory.resolve(name + ".txt");
    }

    private static Map<String, String> freePorts() {
        Map<String, String> addresses = new TreeMap<>();
        IDS.forEach(id -> addresses.put(id, "127.0.0.1:" + LoopbackPorts.next()));
        return addresses;
    }

    private static String endpoints(Map<String, String> addresses) {
        return IDS.stream().map(id -> id + "=" + addresses.get(id)).collect(Collectors.joining(","));
    }
}
