package io.raftkit.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Help;

/** The first commands of a new user, against a port that answers unknown paths as Spring Boot does. */
@Tag("full")
class FirstStepsIT {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String address = "127.0.0.1:" + server.getAddress().getPort();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile Set<String> paths = Set.of();
    private volatile int statusOfUnknownPost = 404;

    @TempDir
    private Path directory;

    FirstStepsIT() throws IOException {
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().toString();
            requests.add(path + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            int refusal = exchange.getRequestMethod().equals("POST") ? statusOfUnknownPost : 404;
            byte[] body = (paths.contains(path) ? "{}" : "{\"status\":404,\"error\":\"Not Found\"}").getBytes(UTF_8);
            exchange.sendResponseHeaders(paths.contains(path) ? 200 : refusal, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app_kv_1:8001", "http://app_kv_1", "1=https://kv.app_default:8001/ui"})
    void anUnderscoreInTheHostNameIsNamedAsTheCause(String given) {
        Tool result = Tool.run("status", "--server", given);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains("a host name with an underscore", "alias", "--client");
    }

    @Test
    void anUnderscoreInThePathIsNotBlamed() {
        assertThat(Tool.run("status", "--server", "localhost:99999/my_proxy").output())
                .contains("expected host:port");
    }

    private void assertRuns(String command, int exitCode, String output) {
        Tool result = Tool.run(Stream.of((command + " --server " + address).split(" "))
                .map(word ->
                        word.equals("FILE") ? directory.resolve("backup.raft").toString() : word)
                .toArray());
        assertThat(result.output()).contains(output);
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void raftkitAloneListsItsCommandsAndIsWrongUsage() {
        StringWriter errors = new StringWriter();
        var raftkit = Main.commandLine()
                .setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF))
                .setErr(new PrintWriter(errors));
        assertThat(raftkit.execute()).isEqualTo(2);
        assertThat(errors.toString())
                .startsWith("error: Missing required subcommand")
                .contains(raftkit.getSubcommands().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n4=localhost:6004", "n4 localhost:6004"})
    void newMemberHasTwoForms(String member) {
        paths = Set.of("/members");
        assertRuns("member add " + member, 0, "node n4 is added");
        assertThat(requests).containsExactly("/members{\"id\":\"n4\",\"addr\":\"localhost:6004\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"member add", "member replace n3"})
    void newMemberNeedsAReachableAddress(String command) {
        assertRuns(command + " n4", 2, "Missing required parameter: 'HOST:PORT'");
        assertRuns(command + " n4=localhost:0", 1, "localhost:0");
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "http://@/ui, ''",
        "http://@/ui/, ''",
        "@/ui, ''",
        "n1=http://@/ui?a=b#c, ''",
        "http://@/groups/a/ui, ''",
        "http://@/proxy/ui, /proxy",
        "http://@/gui, /gui"
    })
    void serverMayBeTheUrlOfAPage(String url, String prefix) {
        paths = Set.of(prefix + "/members/n4");
        Tool result = Tool.run("member", "remove", "n4", "--server", url.replace("@", address));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "member list", "member remove n4", "backup FILE", "snapshot take", "group list"})
    void anotherProgramIsNotARaftKitServer(String command) {
        assertRuns(command, 1, address + " is not a RaftKit server");
    }

    @Test
    void anotherProgramMayAnswerWithItsPage() {
        server.createContext("/status", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("<html></html>".getBytes(UTF_8));
            exchange.close();
        });
        assertRuns("status", 1, address + " is not a RaftKit server");
    }

    /** The demo's page accepts no body. */
    @ParameterizedTest
    @ValueSource(ints = {405, 413})
    void anotherProgramMayRefuseTheMethodOrBodyFirst(int status) {
        statusOfUnknownPost = status;
        assertRuns("member add n4 localhost:6004", 1, address + " is not a RaftKit server");
    }

    @ParameterizedTest
    @ValueSource(strings = {"member add n4 localhost:6004", "member remove n4", "backup FILE"})
    void changeIsNotSentAgainIfTheConnectionEndsBeforeTheAnswer(String command) {
        List.of("/members", "/backup")
                .forEach(path -> server.createContext(path, exchange -> {
                    requests.add(exchange.getRequestMethod());
                    exchange.close();
                }));
        assertRuns(command, 1, address + " sent no HTTP answer");
        assertThat(requests).filteredOn(each -> !each.equals("/status")).hasSize(1);
    }

    @Test
    void answerThatIsCutOffIsNoSuccess() {
        server.createContext("/members", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
            throw new IOException("the server stops");
        });
        assertRuns("member remove n4", 1, "the answer is incomplete");
    }

    @Test
    void changeWithAWrongTokenNamesTheToken() throws IOException {
        statusOfUnknownPost = 401;
        Path token = Files.writeString(directory.resolve("token"), "wrong");
        assertRuns("member readmit n3", 1, "it needs a token");
        assertThat(Tool.run("member", "readmit", "n3", "--server", address, "--token-file", token)
                        .output())
                .contains("this token is wrong")
                .doesNotContain("comment");
        Files.writeString(token, "#wrong");
        assertThat(Tool.run("member", "readmit", "n3", "--server", address, "--token-file", token)
                        .output())
                .contains("this token is wrong", "# begins a comment");
    }

    @Test
    void serverThatLacksOnlyTheRouteIsARaftKitServer() {
        paths = Set.of("/status");
        assertRuns("backup FILE", 1, "refused the request");
        assertRuns("member readmit n3", 1, "refused the request");
    }
}
