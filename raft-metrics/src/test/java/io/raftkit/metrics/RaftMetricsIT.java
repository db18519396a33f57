package io.raftkit.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.NodeObserver.Stage;
import io.raftkit.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in memory, whose metrics share a registry. */
class RaftMetricsIT {
    /** The meters of a leader are checked, so no pause of the process may depose it. */
    private static final RaftConfig CONFIG =
            RaftConfig.builder().electionTimeout(Duration.ofSeconds(30)).build();

    private final MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @AutoClose
    private final TestCluster<Echo> cluster =
            TestCluster.builder(3, id -> new Echo()).config(CONFIG).start();

    private final RaftNode leader = cluster.leader();
    private final NodeId follower = cluster.followers().get(0).id();
    private final List<RaftMetrics> metrics =
            cluster.nodes().stream().map(RaftMetrics::new).toList();

    @BeforeEach
    void bind() {
        metrics.forEach(each -> each.bindTo(registry));
        cluster.await("the meters of all peers", () -> cluster.nodes().stream().allMatch(this::hasMetersOfPeers));
    }

    private boolean hasMetersOfPeers(RaftNode node) {
        return registry.find("raftkit.peer.connected")
                        .tag("node", node.id().value())
                        .gauges()
                        .size()
                == 2;
    }

    private double gauge(String name, String... tags) {
        return registry.get(name)
                .tags(Tags.of("node", leader.id().value()).and(tags))
                .gauge()
                .value();
    }

    @Test
    void leaderMeasuresEachStageOfACommit() throws Exception {
        leader.propose(Bytes.utf8("command")).get();
        cluster.await("all stages", () -> stages().size() == Stage.values().length);
        assertThat(stages()).containsExactlyInAnyOrder("queue", "leader_disk", "network", "follower_disk", "apply");
        Timer commands = registry.get("raftkit.requests")
                .tags("node", leader.id().value(), "request", "command", "outcome", "ok")
                .timer();
        cluster.await("the answer to be counted", () -> commands.count() == 1);
        assertThat(commands.takeSnapshot().histogramCounts()).isNotEmpty();
    }

    private Set<String> stages() {
        return registry.find("raftkit.commit.stage").tag("node", leader.id().value()).timers().stream()
                .filter(timer -> timer.count() > 0)
                .map(timer -> String.valueOf(timer.getId().getTag("stage")))
                .collect(Collectors.toSet());
    }

    @Test
    void lagOfADisconnectedFollowerGrowsAndEnds() throws Exception {
        cluster.isolate(follower);
        for (int i = 0; i < 10; i++) {
            leader.propose(Bytes.utf8("command " + i)).get();
        }
        String[] peer = {"peer", follower.value()};
        cluster.await(
                "its lag",
                () -> gauge("raftkit.follower.lag.entries", peer) >= 10
                        && gauge("raftkit.follower.lag.bytes", peer) >= 100
                        && gauge("raftkit.follower.lag", peer) > 0);
        assertThat(gauge("raftkit.peer.connected", peer)).isZero();
        cluster.heal();
        leader.propose(Bytes.utf8("shows the follower its gap")).get(); // or half an election timeout passes
        cluster.await("the end of its lag", () -> gauge("raftkit.follower.lag.entries", peer) == 0);
        assertThat(gauge("raftkit.follower.lag", peer)).isZero();
        assertThat(gauge("raftkit.peer.connected", peer)).isEqualTo(1);
    }

    @Test
    void refusedRequestsAreCountedByReason() {
        Configuration members = leader.status().configuration();
        leader.administration()
                .changeMembership(members, 12345)
                .exceptionally(refused -> 0L)
                .join();
        cluster.await(
                "the refusal",
                () -> registry.find("raftkit.requests").tag("outcome", "configuration_conflict").timers().stream()
                        .anyMatch(timer -> timer.count() == 1));
    }

    @Test
    void metersExistBeforeTheirFirstEventAndHaveADescription() {
        String[] own = {"node", leader.id().value()};
        assertThat(registry.get("raftkit.held.up").tags(own).counters()).hasSize(2);
        assertThat(registry.get("raftkit.snapshots").tags(own).summaries()).hasSize(2);
        assertThat(registry.get("raftkit.requests.failed").tags(own).counters()).hasSize(3);
        assertThat(registry.get("raftkit.commit.stage").tags(own).timers()).hasSize(7);
        assertThat(registry.getMeters())
                .allSatisfy(meter -> assertThat(meter.getId().getDescription()).isNotBlank());
    }

    @Test
    void theCauseOfAProblemIsAMeter() {
        assertThat(gauge("raftkit.problem", "cause", "stopped")).isZero();
        cluster.stop(leader.id());
        assertThat(gauge("raftkit.problem", "cause", "stopped")).isOne();
    }

    @Test
    void aLateAnswerOfAFormerMemberCreatesNoMeter() {
        MeterObserver observer = new MeterObserver(leader.id(), registry, Tags.of("node", "other"));
        observer.configurationChanged(leader.status().configuration().without(follower));
        observer.passed(Stage.NETWORK, follower, 1);
        assertThat(registry.find("raftkit.commit.stage")
                        .tags("node", "other", "server", follower.value())
                        .meters())
                .isEmpty();
    }

    @Test
    void aFormerMemberHasNoMeters() throws Exception {
        leader.propose(Bytes.utf8("command")).get();
        leader.administration()
                .changeMembership(
                        leader.status().configuration().without(follower),
                        leader.status().configurationIndex())
                .get();
        cluster.await(
                "the end of its meters",
                () -> registry.getMeters().stream()
                        .map(Meter::getId)
                        .filter(id -> leader.id().value().equals(id.getTag("node")))
                        .flatMap(id -> id.getTags().stream())
                        .noneMatch(tag -> tag.getValue().equals(follower.value())));
    }

    @Test
    void closedMetricsLeaveNoGauges() {
        assertThat(registry.find("raftkit.term").gauges()).hasSize(3);
        metrics.forEach(RaftMetrics::close);
        assertThat(registry.find("raftkit.term").gauges()).isEmpty();
        assertThat(registry.find("raftkit.peer.connected").gauges()).isEmpty();
    }

    @Test
    void pageListsAllMeters() throws Exception {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/reference/METRICS.md"));
        Set<String> listed = Pattern.compile("`(raftkit\\.[a-z.]+)`")
                .matcher(page.substring(page.indexOf("## Meters"), page.indexOf("### Stages")))
                .results()
                .map(name -> name.group(1))
                .filter(name -> !name.equals("raftkit.certificate.expiry")) // only with TLS
                .collect(Collectors.toSet());
        assertThat(registry.getMeters().stream()
                        .map(meter -> meter.getId().getName())
                        .collect(Collectors.toSet()))
                .isEqualTo(listed);
    }

    @Test
    void flightRecorderGetsElectionsAndSnapshots(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.start();
            leader.propose(Bytes.utf8("command")).get();
            leader.snapshot().get();
            cluster.await(
                    "the snapshot to be reported",
                    () -> registry.find("raftkit.snapshots").summaries().stream()
                            .anyMatch(each -> each.count() > 0));
            leader.administration().transferLeadership().get();
            cluster.await(
                    "the new leader",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> node.status().leader() != null
                                    && !leader.id().equals(node.status().leader())));
            recording.dump(file);
        }
        assertThat(RecordingFile.readAllEvents(file).stream().map(RaftMetricsIT::name))
                .contains("raftkit.Election", "raftkit.Snapshot");
    }

    private static String name(RecordedEvent event) {
        return event.getEventType().getName();
    }
}
