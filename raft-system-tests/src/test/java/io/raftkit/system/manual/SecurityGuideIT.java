package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkit.cli.Main;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Runs the recipe of docs/operations/SECURITY.md, and servers with its files and flags. */
@Tag("full")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh and openssl")
class SecurityGuideIT {
    private static final String APP = " --tls-cert app.pem --tls-key app.key --tls-trust ca.pem";

    @TempDir
    private Path directory;

    private final List<RaftServer> servers = new ArrayList<>();
    private final List<String> members =
            Stream.of(1, 2).map(id -> id + "=127.0.0.1:" + LoopbackPorts.next()).toList();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftkit");
    private final AppenderBase<ILoggingEvent> recorder = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
        }
    };

    private static String block(int number) throws IOException {
        return Files.readString(Path.of("../docs/operations/SECURITY.md")).split("```", -1)[2 * number - 1];
    }

    @BeforeEach
    void runRecipe() throws Exception {
        recorder.start();
        logger.addAppender(recorder);
        shell(block(1));
    }

    private void shell(String script) throws Exception {
        Process shell = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(printed).isZero();
    }

    @AfterEach
    void stop() {
        servers.forEach(RaftServer::close);
        logger.detachAppender(recorder);
    }

    private String[] words(String line) {
        return Stream.of(line.strip().split("[\\s\\\\]+", -1))
                .map(word -> word.matches("[\\w-]+\\.[a-z]+")
                        ? directory.resolve(word).toString()
                        : word)
                .toArray(String[]::new);
    }

    private RaftServerBuilder server(String id) {
        return RaftServer.builder()
                .id(id)
                .directory(directory.resolve(id))
                .set("segmentBytes", "64KiB")
                .stateMachine(new Counter());
    }

    private RaftServerBuilder member(String id) throws IOException {
        String flags = block(2).substring(block(2).indexOf("--tls-cert"), block(2).indexOf("curl"));
        return server(id)
                .members(members.toArray(String[]::new))
                .clients(":0")
                .http(":" + LoopbackPorts.next())
                .arguments(words(flags.replace("1.", id + ".")));
    }

    private RaftServer start(RaftServerBuilder builder) {
        servers.add(builder.start());
        return servers.get(servers.size() - 1);
    }

    /** The exit code, and the output. */
    private String raftkit(String line) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        return Main.commandLine().setOut(out).setErr(out).execute(words(line)) + " " + text;
    }

    @Test
    void operatorsUseBothPortsOverTlsAndAreLogged() throws IOException {
        RaftServer first = start(member("1"));
        start(member("2"));
        int port = first.httpAddress().orElseThrow().port();
        String https = " --server https://localhost:" + port + " --tls-trust ca.pem";
        String client = " --client 1=" + first.clientAddress().orElseThrow() + APP;
        String admin = Files.readString(directory.resolve("admin.token")).strip();
        Files.writeString(directory.resolve("own.token"), "#since-last-december\n" + admin);

        for (String way : List.of(https, client)) {
            Eventually.holds(
                    "both members are healthy",
                    () -> raftkit("status --token-file monitor.token" + way).startsWith("0"));
            assertThat(raftkit("member remove 2 --token-file monitor.token" + way))
                    .startsWith("1");
            assertThat(raftkit("backup b.raft --token-file own.token" + way)).startsWith("0");
            Files.delete(directory.resolve("b.raft"));
        }

        assertThat(log)
                .containsOnlyOnce("1: POST /backup, role administer, from 127.0.0.1: 200")
                .anyMatch(line -> line.endsWith("BACKUP in default, role administer, from 127.0.0.1: done"))
                .anyMatch(line -> line.startsWith("1: DELETE /members/2, role monitor, from 127.0.0.1: refused"))
                .anyMatch(line -> line.contains("REMOVE_MEMBER 2 in default, role monitor, from 127.0.0.1: refused"))
                .noneMatch(line -> line.contains(admin));
    }

    @Test
    void commandLineChecksTheCertificateOfHttps() throws Exception {
        shell(block(1).replace(",DNS:localhost,IP:127.0.0.1", ""));
        HostPort address =
                start(member("1").members(members.get(0))).httpAddress().orElseThrow();
        String list = "member list --token-file monitor.token --server ";

        assertThat(raftkit(list + "1=https://" + address + " --tls-trust ca.pem"))
                .startsWith("0");
        assertThat(raftkit(list + "2=https://" + address + " --tls-trust ca.pem"))
                .startsWith("1")
                .contains("not 2");
        assertThat(raftkit(list + "https://" + address + " --tls-trust ca.pem"))
                .startsWith("1")
                .contains("ID=https://");
        assertThat(raftkit(list + "1=https://" + address + " --tls-trust clients-ca.pem"))
                .startsWith("1")
                .contains("is refused");
        assertThat(raftkit(list + address)).startsWith("1").contains("this port uses TLS");
    }

    @Test
    void httpsAndTheClientPortTakeUpNewAuthoritiesAndCertificates() throws Exception {
        TlsOptions tls =
                TlsOptions.pem(directory.resolve("1.pem"), directory.resolve("1.key"), directory.resolve("ca.pem"));
        RaftServer server = start(member("1").members(members.get(0)).tls(tls.reloadEvery(Duration.ofMillis(50))));
        String list = "member list --token-file monitor.token";

        shell(block(1));

        Eventually.holds(
                "HTTPS is renewed",
                () -> raftkit(list + " --tls-trust ca.pem --server 1=https://"
                                + server.httpAddress().orElseThrow())
                        .startsWith("0"));
        Eventually.holds(
                "the client port is renewed",
                () -> raftkit(list + APP + " --client 1="
                                + server.clientAddress().orElseThrow())
                        .startsWith("0"));
    }

    @Test
    void clientCannotPassAsAMemberEvenWhereJoiningIsOpen() throws IOException {
        RaftServer first = start(member("1").members(members.get(0)).set("openJoin", "true"));

        start(server("app")
                .address(":" + LoopbackPorts.next())
                .join(members.get(0))
                .arguments(words(APP)));

        Eventually.holds(
                "the transport refuses it",
                () -> log.stream().anyMatch(line -> line.startsWith("1/") && line.contains("TLS: ")));
        assertThat(first.node().status().configuration().concerns(NodeId.of("app")))
                .isFalse();
    }

    @Test
    void memberThatJoinsIsLoggedOnce() throws IOException {
        RaftServer first = start(member("1").members(members.get(0)));

        start(member("2").join(members.get(0)));

        Eventually.holds(
                "it votes", () -> first.node().status().configuration().voters().size() == 2);
        assertThat(log)
                .filteredOn(line -> line.startsWith("1: JOIN 2, role join, from "))
                .hasSize(1);
    }

    @Test
    void authorityOfTheMembersIsRefusedForClients() throws IOException {
        RaftServerBuilder builder = member("1").arguments(words("--tls-client-trust ca.pem"));

        assertThatThrownBy(builder::start).hasMessageContaining("its clients could pass as members");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerWithoutHttpsAsksThoseThatHaveIt(boolean isHost) {
        String[] three = {members.get(0), members.get(1), "3=127.0.0.1:" + LoopbackPorts.next()};
        for (String id : List.of("1", "2", "3")) {
            RaftServerBuilder builder = RaftServer.builder()
                    .id(id)
                    .directory(directory.resolve(id))
                    .set("segmentBytes", "256KiB")
                    .members(three)
                    .http(":" + LoopbackPorts.next())
                    .arguments(words("--tls-cert " + id + ".pem --tls-key " + id + ".key --tls-trust ca.pem"
                            + " --monitor-token-file monitor.token" + (id.equals("1") ? " --https" : "")));
            if (isHost) {
                start(builder.groups(group -> group.stateMachine(new Counter())))
                        .host()
                        .group("a")
                        .members(three)
                        .start();
            } else {
                start(builder.stateMachine(new Counter()));
            }
        }
        String check = "status --can-stop 2 --token-file monitor.token --server ";

        Eventually.holds(
                "2 can stop",
                () -> raftkit(check + servers.get(1).httpAddress().orElseThrow())
                        .startsWith("0"));
        assertThat(raftkit(check + "https://" + servers.get(0).httpAddress().orElseThrow() + " --tls-trust ca.pem"))
                .as("a request over HTTPS is never repeated in the clear")
                .startsWith("1");
    }
}
