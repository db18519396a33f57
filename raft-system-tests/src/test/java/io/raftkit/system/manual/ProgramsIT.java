package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.Session;
import io.raftkit.cli.Main;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.RaftServer;
import io.raftkit.system.consumers.SeparateMaven;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.TlsOptions;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of the manual as processes, with other ports. {@link TutorialIT} runs those of the tutorial. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("runbooks")
@Tag("serial") // fills both cores
class ProgramsIT {
    private static final String CLASS_PATH = "." + File.pathSeparator + System.getProperty("java.class.path");
    private static final String EXAMPLES = "raft-examples/src/main/java/io/raftkit/examples/quickstart/";
    private static final Pattern ADDRESS = Pattern.compile("(host\\d)?:[78]\\d{3}");
    private static final Pattern SUM = Pattern.compile("the sum is (\\d+)\\R");
    private static final Pattern READY = Pattern.compile("n\\d is ready");

    /** A person takes longer to open the next terminal than a request waits for a leader. */
    private static final Duration NEXT_TERMINAL =
            RaftConfig.DEFAULTS.requestTimeout().plusSeconds(2);

    private record Terminal(Process process, Path output) {
        String printed() throws IOException {
            return Files.readString(output);
        }

        void assertRuns() throws IOException {
            assertThat(process.isAlive()).as("still runs: %s", printed()).isTrue();
        }

        void await(Pattern text) throws IOException {
            Eventually.holds(
                    text + " in " + output,
                    () -> !process.isAlive() || text.matcher(printed()).find());
            assertRuns();
        }

        void stop() {
            process.destroy();
            process.onExit().join();
        }

        String result() throws Exception {
            assertThat(process.waitFor()).as("%s", printed()).isZero();
            return printed();
        }
    }

    @TempDir
    private Path directory;

    private final List<Terminal> terminals = new ArrayList<>();
    private final Map<String, String> ports = new HashMap<>();

    @AfterEach
    void stop() {
        terminals.forEach(each -> each.process().destroyForcibly().onExit().join());
    }

    @Test
    void manualHasNoOtherPrograms() throws IOException {
        Map<String, Integer> programs = new HashMap<>();
        try (Stream<Path> pages = Files.walk(Path.of("../docs"))) {
            for (Path page :
                    pages.filter(each -> each.toString().endsWith(".md")).toList()) {
                listings(page.subpath(1, page.getNameCount()).toString(), "void main(")
                        .forEach(_ -> programs.merge(page.getFileName().toString(), 1, Integer::sum));
            }
        }
        assertThat(programs)
                .as("listings with a main method; run a new one in a test, and count it here")
                .isEqualTo(Map.of("TUTORIAL.md", 2, "USING.md", 2, "DAGGER.md", 1, "CLIENTS.md", 2));
    }

    /** One test for all servers, so that they share the pause. */
    @Test
    void serversWaitForTheOtherTerminalsAndKeepRunning() throws Exception {
        Path readme = saveCounterOfReadme();
        Path modules = buildWithModules();
        String libraries = "target/classes" + File.pathSeparator + "target/dependency/*";
        Terminal first = start(readme, CLASS_PATH, "Counter.java", "n1");
        Terminal builder = start(modules, libraries, "WithBuilder", "n1");
        Terminal dagger = start(modules, libraries, "WithDagger", "n2");
        startExcerpt("SERVER");
        startExcerpt("GROUPS");
        for (Terminal each : terminals) {
            each.await(Pattern.compile("listening on"));
        }
        first.process().waitFor(NEXT_TERMINAL.toMillis(), TimeUnit.MILLISECONDS);

        assertCounts(
                first,
                start(readme, CLASS_PATH, "Counter.java", "n2"),
                start(readme, CLASS_PATH, "Counter.java", "n3"));
        assertCounts(builder, dagger, start(modules, libraries, "WithBuilder", "n3"));
        dagger.process().waitFor(2, TimeUnit.SECONDS); // time for a JVM to exit if its main method has returned
        for (Terminal each : terminals) {
            each.assertRuns();
        }
    }

    /** Each node is restarted, so at least one of them stops as the leader. */
    @Test
    void counterStartsRestartsAndStopsWithoutAWarning() throws Exception {
        Path readme = saveCounterOfReadme();
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            if (!terminals.isEmpty()) {
                terminals.get(0).process().waitFor(10, TimeUnit.SECONDS);
            }
            start(readme, CLASS_PATH, "Counter.java", id);
        }
        for (Terminal each : terminals) {
            each.await(SUM);
            each.await(READY);
        }
        for (String id : ids) {
            terminals.get(ids.indexOf(id)).stop();
            Terminal again = start(readme, CLASS_PATH, "Counter.java", id);
            again.await(SUM);
            again.await(READY);
        }
        terminals.forEach(each -> each.process().destroy()); // together: a node that is left alone has reason to warn

        for (Terminal each : terminals) {
            each.process().waitFor();
            assertThat(each.printed())
                    .doesNotContain("WARNING", " WARN ", " ERROR ", "Exception", "serves requests again")
                    .containsOnlyOnce(" is ready")
                    .containsPattern(" raftkit-n\\d-shutdown .* has stopped");
        }
    }

    @Test
    void embeddedNodesAnswerTheirProbesAndTheCommandLine() throws Exception {
        Path project = compile("ports", "WithPorts", listing("docs/guides/USING.md", "class WithPorts"));
        List<Integer> clients = Stream.generate(LoopbackPorts::next).limit(3).toList();
        List<Integer> probes = Stream.generate(LoopbackPorts::next).limit(3).toList();
        for (int i = 0; i < 3; i++) {
            int probe = probes.get(i);
            start(project, CLASS_PATH, "WithPorts", "n" + (i + 1), "" + clients.get(i), "" + probe);
            if (i == 0) {
                Eventually.holds("n1 answers that it is not ready", () -> readiness(probe) == 503);
            }
        }
        for (int probe : probes) {
            Eventually.holds("a ready node at port " + probe, () -> readiness(probe) == 200);
        }

        String client = "--client=n1=:" + clients.get(0);
        Eventually.holds(
                "raftkit allows n2 to stop", () -> Main.commandLine().execute("status", "--can-stop=n2", client) == 0);
        terminals.get(1).stop();
        assertThat(terminals.get(1).printed()).contains("n2 has stopped");
    }

    @Test
    void embeddedNodeEndsItsProcessAfterAFailure() throws Exception {
        String failing = """
            new io.raftkit.spi.ForwardingStateMachine(new Counter()) {
                public io.raftkit.model.Bytes apply(ApplyContext context, io.raftkit.model.Bytes command) {
                    throw new IllegalStateException("a local fault");
                }
            }""";
        String program = listing("docs/guides/USING.md", "class WithPorts")
                .replaceAll(", \"n[23]=[^\"]*\"", "")
                .replace("new Counter()", failing);
        int clients = LoopbackPorts.next();
        int probe = LoopbackPorts.next();
        Terminal node = start(
                compile("failing", "WithPorts", program), CLASS_PATH, "WithPorts", "n1", "" + clients, "" + probe);
        Eventually.holds("a ready node", () -> readiness(probe) == 200);

        try (RaftClient client = RaftClient.connect("n1=:" + clients)) {
            var _ = Session.open(client).join().propose(Bytes.utf8("1"));
            assertThat(node.process().waitFor(55, TimeUnit.SECONDS))
                    .as("has exited: %s", node.printed())
                    .isTrue();
        }
        assertThat(node.process().exitValue()).isOne();
        assertThat(node.printed()).contains("a local fault", "n1 has stopped");
    }

    /** The status of the probe's answer; 0 if nothing listens yet. */
    private static int readiness(int port) throws IOException {
        URL probe = URI.create("http://127.0.0.1:" + port + "/ready").toURL();
        try {
            return ((HttpURLConnection) probe.openConnection(Proxy.NO_PROXY)).getResponseCode();
        } catch (ConnectException e) {
            return 0;
        }
    }

    @Test
    void serverNeedsNoFlightRecorder() throws Exception {
        Terminal server = start(
                compile("small", "CounterServer", example("CounterServer")),
                CLASS_PATH,
                "--limit-modules=java.se,jdk.unsupported",
                "CounterServer",
                "--id=n1",
                "--members=n1=:" + LoopbackPorts.next(),
                "--data=data",
                "--http=:" + LoopbackPorts.next());
        server.await(READY);
        server.stop();

        assertThat(server.printed()).doesNotContain("jfr", "\tat ");
    }

    private static void assertCounts(Terminal... cluster) throws IOException {
        List<String> sums = new ArrayList<>();
        for (Terminal each : cluster) {
            each.await(SUM);
            SUM.matcher(each.printed()).results().forEach(sum -> sums.add(sum.group(1)));
        }
        assertThat(sums).containsExactlyInAnyOrder("42", "84", "126");
    }

    @Test
    void clientAddsToTheCounter() throws Exception {
        Path project = compile("client", "CounterServer", example("CounterServer"));
        compile("client", "CounterClient", listing("docs/guides/CLIENTS.md", "class CounterClient"));
        String port = ":" + LoopbackPorts.next();
        start(
                        project,
                        CLASS_PATH,
                        "CounterServer",
                        "--id=n1",
                        "--members=n1=:" + LoopbackPorts.next(),
                        "--data=data",
                        "--clients=" + port)
                .await(Pattern.compile("LEADER"));

        assertThat(start(project, CLASS_PATH, "CounterClient", "n1=" + port).result())
                .contains("the sum was 0 and is 42");
    }

    @Test
    void clientDoesNotWarnOfTheFirstRefusedConnection() throws Exception {
        Path project = compile("early", "CounterClient", example("CounterClient"));
        Terminal client = start(project, CLASS_PATH, "CounterClient", "n1=:" + LoopbackPorts.next());

        Eventually.holds("the client has tried", () -> client.printed().contains("n1"));

        assertThat(client.printed()).contains("waits for").doesNotContain(" WARN ");
    }

    @Test
    void administratorAddsAMember() throws Exception {
        Path project = compile(
                "admin", "CounterAdministrator", listing("docs/guides/CLIENTS.md", "class CounterAdministrator"));
        writeCertificates(project);
        String token = "the-token-of-this-test";
        try (RaftServer server = RaftServer.builder()
                .id("n1")
                .members("n1=:" + LoopbackPorts.next())
                .directory(project.resolve("data"))
                .stateMachine(new Counter())
                .tls(TlsOptions.pem(project.resolve("n1.crt"), project.resolve("n1.key"), project.resolve("ca.crt")))
                .clients(":0")
                .arguments("--admin-token-file=" + Files.writeString(project.resolve("admin.token"), token))
                .start()) {
            Eventually.holds("n1 is ready", () -> server.node().health().isReady());
            String added = "n2=127.0.0.1:" + LoopbackPorts.next();
            String address = "n1=" + server.clientAddress().orElseThrow();

            assertThat(start(project, CLASS_PATH, "CounterAdministrator", token, added, address)
                            .result())
                    .contains("n2");
            assertThat(server.node().status().configuration().member(NodeId.of("n2")))
                    .isPresent();
        }
    }

    /** Follows "Combine modules" with Maven, so that the dependencies and the processor are tested too. */
    private Path buildWithModules() throws Exception {
        String page = "docs/guides/USING.md";
        String dagger = "docs/guides/DAGGER.md";
        Path project = directory.resolve("modules");
        String modules = String.join(
                "</artifactId></dependency><dependency><groupId>io.raftkit</groupId><artifactId>",
                "raft-storage-mapdb",
                "raft-snapshot",
                "raft-transport-netty",
                "raft-client");
        String compiler = "<artifactId>maven-compiler-plugin</artifactId>";
        SeparateMaven.write(
                project.resolve("pom.xml"),
                listing("docs/guides/TUTORIAL.md", "<project")
                        .replace("raft-server", modules)
                        .replace(compiler, compiler + listing(dagger, "dagger-compiler")));
        SeparateMaven.write(project.resolve("src/main/java/Counter.java"), example("Counter"));
        for (String name : List.of("WithBuilder", "WithDagger", "WithPorts")) {
            SeparateMaven.write(
                    project.resolve("src/main/java/" + name + ".java"),
                    withFreePorts("modules", listing(name.equals("WithDagger") ? dagger : page, "class " + name)));
        }
        String goals = listing(page, "mvn compile").replaceFirst("(?s)mvn ([^\n]*).*", "$1");
        new SeparateMaven(directory, TutorialIT.MODULES).run(project, goals.split(" ", -1));
        return project;
    }

    /** Starts the body of a main method that leaves its state machine and certificates to the reader. */
    private void startExcerpt(String page) throws Exception {
        String body = listing("docs/guides/" + page + ".md", "RaftServer server =")
                .replace("new Bank()", "new Counter()")
                .replace("new Orders(group.id())", "new Counter()");
        Path project = compile(page, "Main", """
            import io.raftkit.server.RaftServer;
            import io.raftkit.transport.netty.TlsOptions;
            import java.nio.file.Path;

            class Main {
                public static void main(String[] args) throws Exception {
                    TlsOptions tls = TlsOptions.pem(Path.of("n1.crt"), Path.of("n1.key"), Path.of("ca.crt"));
                    %s
                }
            }
            """.formatted(body));
        writeCertificates(project);
        Files.writeString(
                project.resolve("cluster.json"),
                withFreePorts(page, "{\"n1\": {\"id\": \"n1\", \"addr\": \":7000\"}}"));
        start(project, CLASS_PATH, "Main");
    }

    private static void writeCertificates(Path project) throws Exception {
        CertificateBuilder template = new CertificateBuilder().ecp256();
        X509Bundle authority = template.copy()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(project.resolve("ca.crt"), authority.getCertificatePEM());
        for (String name : List.of("n1", "admin")) {
            X509Bundle own =
                    template.copy().subject("CN=" + name).addSanDnsName(name).buildIssuedBy(authority);
            Files.writeString(project.resolve(name + ".crt"), own.getCertificatePathPEM());
            Files.writeString(project.resolve(name + ".key"), own.getPrivateKeyPEM());
        }
    }

    private Path saveCounterOfReadme() throws IOException {
        Path project = Files.createDirectory(directory.resolve("readme"));
        Files.writeString(project.resolve("Counter.java"), withFreePorts("readme", listing("README.md", "void main(")));
        return project;
    }

    private Path compile(String name, String main, String source) throws IOException {
        Path project = Files.createDirectories(directory.resolve(name));
        Path counter = Files.writeString(project.resolve("Counter.java"), example("Counter"));
        Path program = Files.writeString(project.resolve(main + ".java"), withFreePorts(name, source));
        String[] arguments = {"-proc:none", "-cp", CLASS_PATH, counter.toString(), program.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("javac %s", main)
                .isZero();
        return project;
    }

    private Terminal start(Path project, String classPath, String... arguments) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(
                List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-cp", classPath));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("-Dlogback.configurationFile="
                + Path.of("../raft-examples/src/main/resources/logback.xml").toAbsolutePath());
        command.addAll(List.of(arguments));
        Path output = project.resolve(terminals.size() + ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Terminal terminal = new Terminal(builder.start(), output);
        terminals.add(terminal);
        return terminal;
    }

    private String withFreePorts(String cluster, String code) {
        return ADDRESS.matcher(code)
                .replaceAll(
                        address -> ports.computeIfAbsent(cluster + address.group(), any -> ":" + LoopbackPorts.next()));
    }

    private static String example(String name) throws IOException {
        return Files.readString(Path.of("..", EXAMPLES + name + ".java")).replaceFirst("package .*", "");
    }

    static String listing(String page, String text) throws IOException {
        List<String> found = listings(page, text);
        assertThat(found).as("listings with '%s' in %s", text, page).isNotEmpty();
        return found.get(0);
    }

    private static List<String> listings(String page, String text) throws IOException {
        return Pattern.compile("(?s)```\\w*\n(.*?)```")
                .matcher(Files.readString(Path.of("..", page)))
                .results()
                .map(block -> block.group(1))
                .filter(code -> code.contains(text))
                .toList();
    }
}
