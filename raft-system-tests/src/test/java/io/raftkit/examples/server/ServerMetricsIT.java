package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftNode;
import io.raftkit.examples.Repeated;
import io.raftkit.examples.Repeated.Leadership;
import io.raftkit.examples.Repeated.Refusal;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Leaders;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.server.routes.ServerMetrics;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What {@code GET /metrics} returns on the leader of three nodes. */
class ServerMetricsIT {
    /** An alarm in the manual's table: the expression, and how many minutes it must hold. */
    private static final Pattern ALARM = Pattern.compile("(?m)^\\| `([^`]+)`(?: for (\\d+) m)? \\|");

    @AutoClose
    private final TestCluster<KeyValueStore> cluster = TestCluster.start(3, KeyValueStore::new);

    private String text = "";

    @BeforeEach
    void scrape() {
        text = Repeated.afterChangeOf(() -> Repeated.awaitLeadership(cluster.nodes()), this::scrape);
    }

    private String scrape(Leadership leadership) {
        RaftNode leader = cluster.node(NodeId.of(leadership.leader()));
        try (ServerMetrics metrics = ServerMetrics.of(leader, null)) {
            Leaders.propose(cluster::leader, Commands.set("key", Bytes.utf8("value")));
            leader.snapshot().join();
            String scraped = Eventually.returns(
                    "metrics of the followers and the snapshot",
                    () -> Optional.of(metrics.scrape().body().toUtf8())
                            .filter(all -> !leads(leader, leadership)
                                    || (all.contains("stage=\"network\"") && all.contains("raftkit_snapshots"))));
            if (!leads(leader, leadership)) {
                throw new Refusal(leader.id() + " has lost its leadership");
            }
            return scraped;
        }
    }

    private static boolean leads(RaftNode node, Leadership leadership) {
        NodeStatus status = node.status();
        return status.isLeader() && status.term() == leadership.term();
    }

    @Test
    void queriesOfTheDashboardNameExistingMetrics() throws IOException {
        JsonNode dashboard = new ObjectMapper()
                .readTree(Path.of("")
                        .toAbsolutePath()
                        .resolveSibling("docs/grafana.json")
                        .toFile());
        Set<String> queried = dashboard.findValuesAsString("expr").stream()
                .flatMap(query -> Pattern.compile("([a-z_]+)\\{").matcher(query).results())
                .map(name -> name.group(1))
                .filter(name -> !name.equals("up")) // Prometheus' own
                .collect(Collectors.toSet());
        Set<String> existing =
                text.lines().map(line -> line.split("[{ ]", 2)[0]).collect(Collectors.toSet());

        assertThat(queried).hasSizeGreaterThan(10);
        assertThat(existing).containsAll(queried);
    }

    @Test
    void alarmsOfTheManualNameExistingMetrics() throws IOException {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/operations/OPERATIONS.md"));
        Set<String> named = Pattern.compile("raftkit_[a-z_]+")
                .matcher(page)
                .results()
                .map(MatchResult::group)
                .filter(name -> !name.equals("raftkit_certificate_expiry_seconds")) // only with TLS
                .collect(Collectors.toSet());

        assertThat(named).hasSizeGreaterThan(8).allMatch(text::contains);
        assertThat(page.substring(page.indexOf("## Alarms")).lines().filter(ALARM.asPredicate()))
                .isNotEmpty()
                .allMatch(row -> row.contains("]("), "links to a runbook");
    }

    @Test
    void aNodeWithTlsPublishesWhenItsCertificateExpires(@TempDir Path directory) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=node")
                .addSanDnsName("n1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path file = Files.writeString(directory.resolve("n1.pem"), own.getPrivateKeyPEM() + own.getCertificatePEM());
        try (TestCluster<KeyValueStore> secured = TestCluster.builder(1, id -> new KeyValueStore())
                        .addresses(id -> LoopbackPorts.endpoint(id).address())
                        .transport(id -> NettyTransport.tls(TlsOptions.pem(file, file, file)))
                        .start();
                ServerMetrics metrics = ServerMetrics.of(secured.leader(), null)) {
            assertThat(metrics.scrape().body().toUtf8().lines())
                    .contains("raftkit_certificate_expiry_seconds{node=\"n1\"} "
                            + (double) own.getCertificate()
                                    .getNotAfter()
                                    .toInstant()
                                    .getEpochSecond());
        }
    }

    @Test
    @Tag("full")
    void promtoolFindsNothingWrongInTheMetrics(@TempDir Path directory) throws Exception {
        promtool(Files.writeString(directory.resolve("metrics.txt"), text), "check", "metrics");
    }

    @Test
    void processorMetricsFollowTheNamingRules() {
        assertThat(text.lines().map(line -> line.split(" ", 2)[0]))
                .contains("system_cpu_cores", "process_cpu_seconds_total")
                .doesNotContain("system_cpu_count", "process_cpu_time_ns_total");
    }

    @Test
    @Tag("full")
    void promtoolAcceptsTheAlarmsOfTheManual(@TempDir Path directory) throws Exception {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/operations/OPERATIONS.md"));
        String section = page.substring(page.indexOf("## Alarms")).split("\n#", 2)[0];
        List<String> rules = ALARM.matcher(section)
                .results()
                .map(row -> "  - {alert: Row" + row.start() + ", expr: '" + row.group(1) + "', for: "
                        + (row.group(2) == null ? "0" : row.group(2)) + "m}")
                .toList();
        Path file = Files.writeString(
                directory.resolve("rules.yml"), "groups:\n- name: raftkit\n  rules:\n" + String.join("\n", rules));

        assertThat(rules).isNotEmpty().hasSize(section.split("\n\\| `", -1).length - 1);
        assertThat(promtool(file, "check", "rules", file.toString())).contains(rules.size() + " rules found");
    }

    /** Runs promtool, which must succeed, and returns its output. */
    private static String promtool(Path input, String... arguments) throws Exception {
        ProcessBuilder command =
                new ProcessBuilder("promtool").redirectInput(input.toFile()).redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        Process process;
        try {
            process = command.start();
        } catch (IOException e) {
            return abort("skipped, because promtool is not installed: .ci/run installs it");
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
