package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.examples.Main;
import io.raftkit.examples.Repeated;
import io.raftkit.examples.Repeated.Refusal;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.transport.netty.TlsOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** The commands with {@code --client}, for a program that is not the example server. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("full")
class ClientAccessIT {
    private static final String TOKEN = "the token of an administrator";
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    /** Most commands are not repeated, so the leader must outlast the pauses of a busy machine. */
    @AutoClose
    private final TestCluster<KeyValueStore> cluster = TestCluster.builder(IDS.size(), id -> new KeyValueStore())
            .addresses(id -> "memory:" + id.value().substring(1))
            .config(RaftConfig.builder().electionTimeout(Duration.ofSeconds(3)).build())
            .start();

    private final List<RaftNode> nodes = cluster.nodes();
    private final List<ClientPort> ports = new ArrayList<>();
    private final StringWriter errors = new StringWriter();

    @BeforeEach
    void openPorts() throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(directory.resolve("ca.crt"), authority.getCertificatePEM());
        Files.writeString(directory.resolve("token"), TOKEN + "\n");
        writeCertificate("admin", authority);
        for (String id : IDS) {
            writeCertificate(id, authority);
            TlsOptions tls = TlsOptions.pem(file(id, "crt"), file(id, "key"), directory.resolve("ca.crt"));
            ports.add(ClientPort.open(
                    cluster.node(NodeId.of(id)),
                    "127.0.0.1:0",
                    ClientPortOptions.DEFAULTS.tls(tls).tokens("the token to read", "the token to write", TOKEN)));
        }
    }

    private Path file(String name, String type) {
        return directory.resolve(name + "." + type);
    }

    private void writeCertificate(String name, X509Bundle authority) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .addSanDnsName(name)
                .buildIssuedBy(authority);
        Files.writeString(file(name, "crt"), own.getCertificatePathPEM());
        Files.writeString(file(name, "key"), own.getPrivateKeyPEM());
    }

    @AfterEach
    void closePorts() {
        ports.forEach(ClientPort::close);
    }

    private String client() {
        return IDS.stream()
                .map(id -> id + "=127.0.0.1:" + ports.get(IDS.indexOf(id)).port())
                .collect(Collectors.joining(","));
    }

    /** Runs a command, and returns what it prints. */
    private String run(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        assertThat(execute(command, printed)).as(printed + errors.toString()).isEqualTo(exitCode);
        return printed.toString();
    }

    /** Runs a command that must succeed unless the leader changes meanwhile, and returns what it prints. */
    private String succeed(String command) {
        return Repeated.afterChangeOf(() -> Repeated.awaitLeadership(nodes), leadership -> {
            StringWriter printed = new StringWriter();
            if (execute(command, printed) != 0) {
                throw new Refusal(command + ": " + printed + errors);
            }
            return printed.toString();
        });
    }

    private int execute(String command, StringWriter printed) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of(
                "--client", client(),
                "--token-file", directory.resolve("token").toString(),
                "--tls-cert", file("admin", "crt").toString(),
                "--tls-key", file("admin", "key").toString(),
                "--tls-trust", directory.resolve("ca.crt").toString()));
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(errors, true));
        return commandLine.execute(arguments.toArray(String[]::new));
    }

    @Test
    void keyMayPrecedeTheCertificateInOneFile() throws Exception {
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(file("admin", "key")) + Files.readString(file("admin", "crt")));
        CommandLine commandLine = Main.commandLine().setOut(new PrintWriter(new StringWriter()));

        assertThat(commandLine.execute(
                        "member",
                        "list",
                        "--client=" + client(),
                        "--token-file=" + directory.resolve("token"),
                        "--tls-cert=" + both,
                        "--tls-trust=" + directory.resolve("ca.crt")))
                .isZero();
    }

    @Test
    void statusAndMembersArePrintedAsForTheExampleServer() throws Exception {
        assertThat(succeed("status").lines().toList())
                .hasSize(4)
                .first()
                .asString()
                .startsWith("NODE  ROLE ")
                .contains("CONNECTED TO");
        JsonNode views = Cluster.JSON.readTree(succeed("status --json"));
        assertThat(views.findValuesAsString("role")).hasSize(3).containsOnlyOnce("leader");
        assertThat(succeed("member list").lines()).hasSize(4).anyMatch(line -> line.endsWith("voter     leader"));

        ClientPort closed = ports.set(2, ports.get(1)); // which then says that it is n2
        closed.close();
        assertThat(run(1, "status")).contains("no answer");
    }

    @Test
    void membersAndLeaderAreChanged() {
        run(0, "member add n4 memory:4");
        assertThat(succeed("member list")).contains("n4    memory:4  learner");
        run(1, "member add n4 memory:4");
        run(1, "member add n5 memory:4");
        assertThat(errors.toString()).contains("node n4=memory:4 is already a member");
        run(0, "member remove n4");
        run(1, "member remove n4");
        assertThat(errors.toString()).contains("node n4 is already a member", "node n4 is not a member");

        String next = cluster.followers().get(0).id().value();
        assertThat(succeed("leader transfer " + next)).contains("node " + next + " leads");
        assertThat(run(0, "snapshot take")).startsWith("up to entry ");
        assertThat(nodes.get(0).status().snapshotIndex()).isPositive();
    }

    @Test
    void malformedMembersAreRefusedInOneLineAndNotAdded() {
        for (String wrong : List.of(
                "member add n4 memory", "member add n/4 memory:4", "member remove n/4", "leader transfer n/4")) {
            run(1, wrong);
        }
        assertThat(errors.toString())
                .contains("expected host:port", "a node id is")
                .doesNotContain("unexpected")
                .hasLineCount(4);
        assertThat(succeed("member list").lines()).hasSize(4);
    }

    @Test
    void wrongUsageIsOneLine() {
        for (String wrong : List.of("--client host", "--tls-cert a", "--client n1=:7100 --tls-cert a")) {
            CommandLine commandLine = Main.commandLine();
            commandLine.setErr(new PrintWriter(errors, true));
            assertThat(commandLine.execute(("status " + wrong).split(" "))).isEqualTo(2);
        }
        assertThat(errors.toString()).contains("expected id=address").hasLineCount(3);
    }
}
