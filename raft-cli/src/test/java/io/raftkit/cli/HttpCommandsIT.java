package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands against a server whose answers the test sets. */
@Tag("full")
class HttpCommandsIT {
    private record Answer(int status, String body, String code) {
        Answer(int status, String body) {
            this(status, body, "");
        }
    }

    private final Map<String, Answer> answers = new ConcurrentHashMap<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile String authorization = "";

    @TempDir
    private Path directory;

    HttpCommandsIT() throws IOException {
        server.createContext("/", exchange -> {
            authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            Answer answer = answers.getOrDefault(exchange.getRequestURI().getPath(), new Answer(404, "no such path"));
            byte[] body = answer.body().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            if (!answer.code().isEmpty()) {
                exchange.getResponseHeaders().add("Raftkit-Failure", answer.code());
            }
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        answers.put("/status", new Answer(200, "{'id': 'a'}"));
        answers.put("/ui/nodes", new Answer(200, "{'nodes': ['a', 'b']}"));
        answers.put(
                "/ui/nodes/b", new Answer(503, "this server does not know the HTTP address of node b", "no_address"));
        view("'b'", "");
    }

    private void view(String connected, String reason) {
        String view = "{'role': 'follower', 'leader': 'b', 'cause': 'none', 'connected': [" + connected
                + "], 'reason': '" + reason + "'}";
        answers.put("/ui/nodes/a", new Answer(200, view));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private Tool run(Object... arguments) {
        String address = "--server=127.0.0.1:" + server.getAddress().getPort();
        return Tool.run(Stream.concat(Stream.of(arguments), Stream.of(address)).toArray());
    }

    private static void assertFails(Tool result, String reason) {
        assertThat(result.output()).contains(reason).doesNotContain("unexpected");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @Test
    void memberWhoseHttpIsOnAnotherHostsLoopbackIsJudgedByItsConnection() {
        Tool connected = run("status");
        assertThat(connected.output()).containsPattern("b +leader").contains("were not asked");
        assertThat(connected.exitCode()).isZero();

        view("", "");
        assertFails(run("status"), "not connected to a");
    }

    @Test
    void twoLeadersFailTheStatusAlthoughNeitherReportsAProblem() {
        String view = "{'role': 'leader', 'leader': '%s', 'term': %d, 'connected': ['%s'], 'reason': ''}";
        answers.put("/ui/nodes/a", new Answer(200, view.formatted("a", 1, "b")));
        answers.put("/ui/nodes/b", new Answer(200, view.formatted("b", 2, "a")));

        assertFails(run("status"), "several members report that they lead: a, b");
    }

    @Test
    void portThatClosesWithoutAnAnswerIsNamed() {
        server.createContext("/status", exchange -> exchange.close());

        assertFails(run("status"), "this is not its HTTP port");
    }

    @Test
    void missingTokenIsNamedByItsOption() {
        answers.put("/status", new Answer(401, "send the header Authorization"));

        assertFails(run("status"), "--token-file");
    }

    @Test
    void problemFailsTheStatusAndCannotControlTheTerminal() {
        view("'b'", "no disk space\\u001b[2K\\nall is well\\u009b");
        assertFails(run("status"), "no disk space\\u001b[2K\\u000aall is well\\u009b");
        assertThat(run("status", "--json").output()).doesNotContain("\u001b", "\u009b");
    }

    /** The wildcard address is not loopback, but a connection to it stays on this machine. */
    @Test
    void tokenGoesToAnotherMachineOnlyWithTlsOrPlainText() throws IOException {
        String token = "--token-file=" + Files.writeString(directory.resolve("token"), "secret-0123456789");
        String remote = "--server=0.0.0.0:" + server.getAddress().getPort();

        assertFails(Tool.run("status", remote, token), "or --plain-text");
        assertFails(Tool.run("backup", directory.resolve("backup.raft"), remote, token), "or --plain-text");
        assertThat(authorization).isEmpty();

        assertThat(Tool.run("status", remote).output()).doesNotContain("--plain-text");
        assertThat(Tool.run("status", remote, token, "--plain-text").output()).doesNotContain("--plain-text");
    }

    @Test
    void webProxyOfTheJvmIsNotUsed() {
        List<URI> proxied = new CopyOnWriteArrayList<>();
        ProxySelector former = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                proxied.add(uri);
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
        });
        try {
            answers.put("/backup", new Answer(503, "no backup now"));
            assertThat(run("status").exitCode()).isZero();
            assertFails(run("backup", directory.resolve("backup.raft")), "no backup now");
        } finally {
            ProxySelector.setDefault(former);
        }
        assertThat(proxied)
                .noneMatch(uri -> uri.getPort() == server.getAddress().getPort());
    }

    @Test
    void tokenIsReadAsTheServerReadsItAndNeverPrinted() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFFsecret-0123456789\r\nsecret-of-tomorrow\r\n");
        assertThat(run("status", "--token-file", file).exitCode()).isZero();
        assertThat(authorization).isEqualTo("Bearer secret-0123456789");

        for (byte[] wrong : List.of(
                "secret\tsecret".getBytes(StandardCharsets.UTF_8),
                "secret\u20ac".getBytes(StandardCharsets.UTF_8),
                "secret".getBytes(StandardCharsets.UTF_16))) {
            Tool refused = run("status", "--token-file", Files.write(file, wrong));
            assertFails(refused, "must begin with a line");
            assertThat(refused.output()).doesNotContain("secret");
        }
    }

    @Test
    void staleSnapshotFailsUnlessItIsComplete() {
        answers.put("/snapshot", new Answer(200, "up to entry 7@2, 8 bytes"));
        assertThat(run("snapshot", "take", "--stale").exitCode()).isZero();

        answers.put("/snapshot", new Answer(202, "it is being written: see GET /status"));
        assertFails(run("snapshot", "take", "--stale"), "not complete");
    }

    @Test
    void problemOfAMemberIsAlsoReportedAsAnError() {
        view("'b'", "no disk space");

        assertFails(run("status"), "error: a member has a problem");
    }

    @Test
    void deletedOptionAndCommandSayWhatToDo() {
        Tool option = run("status", "--ignore-problems");
        Tool command =
                Tool.run("snapshot", "import", "--file", "f", "--id", "1", "--addr", ":6001", "--data", directory);

        assertThat(option.output()).contains("'status --ignore-problems' no longer exists", "--can-stop");
        assertThat(command.output()).contains("'snapshot import' no longer exists", "raftkit restore FILE");
        assertThat(List.of(option.exitCode(), command.exitCode())).containsOnly(2);
    }

    @ParameterizedTest
    @CsvSource({
        "0.4.0, true",
        "0.9.0, true",
        "0.9.1-SNAPSHOT, true",
        "0.10.0-SNAPSHOT, false",
        "0.10.0, false",
        "0.11.0-SNAPSHOT, false",
        "0.80.0, false",
        "1.0.0, false",
        "unknown, false"
    })
    void statusWarnsOfAServerThatIsTooOldForARollingUpgrade(String version, boolean isTooOld) {
        String view = "{'role': 'follower', 'leader': 'b', 'cause': 'none', 'connected': ['b'], 'version': '" + version
                + "'}";
        answers.put("/ui/nodes/a", new Answer(200, view));

        Tool status = run("status");

        assertThat(status.output().contains("upgrade a (" + version + ") to 0.10.0 first"))
                .isEqualTo(isTooOld);
        assertThat(status.exitCode()).isZero();
    }

    @Test
    void refusedSnapshotNamesTheOptionThatTakesIt() {
        answers.put("/backup", new Answer(503, "a is behind"));

        assertFails(run("snapshot", "take"), "--stale");
        assertFails(run("backup", directory.resolve("backup.raft")), "a is behind");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void mixedVersionsChangeOnlyTheEndOfTheHeading() {
        String view = "{'role': '%s', 'term': 1, 'committed': 7, 'applied': 6, 'version': '%s', 'featureLevel': 3,"
                + " 'supportedFeatureLevel': %d}";
        answers.put("/ui/nodes/a", new Answer(200, view.formatted("follower", "0.10.0", 4)));
        answers.put("/ui/nodes/b", new Answer(200, view.formatted("leader", "0.11.0", 3)));

        assertThat(run("status").output().lines())
                .containsExactly(
                        "NODE  ROLE      TERM  COMMITTED  APPLIED  CONNECTED TO  PROBLEM"
                                + "  (RaftKit 0.10.0/0.11.0, cluster ?, features 3 of 3/4, application 0 of 0)",
                        "a     follower  1     7          6",
                        "b     leader    1     7          6");
    }

    private void versions(String id, int runs, int declared, boolean isHeld) {
        String view = "{'role': 'leader', 'version': '0.10.0', 'clusterId': null, 'applicationVersion': 1,"
                + " 'supportedApplicationVersion': " + runs + ", 'declaredApplicationVersion': " + declared
                + ", 'awaitsConfirmation': " + isHeld + "}";
        answers.put("/ui/nodes/" + id, new Answer(200, view));
    }

    @Test
    void statusNamesEachMemberThatHoldsAVersionBack() {

        answers.put("/ui/nodes", new Answer(200, "{'nodes': ['a', 'b', 'c', 'd', 'e', 'f', 'g']}"));
        answers.put(
                "/ui/nodes/g", new Answer(503, "this server does not know the HTTP address of node g", "no_address"));
        view("'g'", "");
        versions("c", 1, 1, false);
        assertThat(run("status").output()).doesNotContain("HOLDS BACK");
        versions("b", 2, 2, false);
        versions("d", 2, 1, false);
        versions("e", 2, 1, true);

        assertThat(run("status").output().lines())
                .containsSequence(
                        "NODE  RUNS  IN FORCE  HOLDS BACK APPLICATION VERSION 2",
                        "a     0     1         runs an older version",
                        "b     2     1         no",
                        "c     1     1         runs an older version",
                        "d     2     1         has not caught up",
                        "e     2     1         waits for 'raftkit version confirm'",
                        "f     ?     1         does not answer",
                        "g     ?     1         unknown: not asked");
        assertThat(run("status", "--json").output())
                .containsSubsequence("older_version", "not_caught_up", "confirmation", "no_answer", "unknown");
    }

    @Test
    void confirmationFailsUnlessTheVersionIsInForce() {
        answers.put("/members/version/2/confirm", new Answer(202, "not in force yet"));
        assertFails(run("version", "confirm", 2), "not in force yet");
    }

    @Test
    void hostThatNeedsAGroupIsRecognisedByItsCode() {
        answers.put("/members", new Answer(404, "there is no /members", "group_needed"));

        assertFails(run("member", "list"), "--group");
    }
}
