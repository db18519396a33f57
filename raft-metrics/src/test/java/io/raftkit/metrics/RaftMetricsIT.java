package io.raftkit.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.NodeObserver.Stage;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in memory, whose metrics share a registry. */
class RaftMetricsIT {
    private static final long LIMIT_SECONDS = 120;
    private static final int MAX_ATTEMPTS = 10;

    private MemoryNetwork network = new MemoryNetwork();
    private MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private List<RaftNode> nodes = List.of();
    private List<RaftMetrics> metrics = List.of();

    /** Answers every command with itself. */
    private static final class Echo implements StateMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return command;
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    /** A test of a cluster in which {@code leader} leads. */
    private interface Check {
        void run(RaftNode leader) throws Exception;
    }

    /** Runs a check on a new cluster. Repeats it if it fails after its leader was deposed, as a pause causes. */
    private void onCluster(Check check) throws Exception {
        for (int attempt = 1; ; attempt++) {
            NodeStatus elected = start();
            RaftNode leader = node(elected.id());
            try {
                check.run(leader);
                return;
            } catch (Exception | AssertionError e) {
                if (leadsTerm(leader, elected.term()) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            } finally {
                nodes.forEach(RaftNode::close);
            }
        }
    }

    /** Waits for a read first, because a request can fail just before the status shows the reason. */
    private static boolean leadsTerm(RaftNode node, long term) {
        node.query(Bytes.EMPTY).exceptionally(failure -> Bytes.EMPTY).join();
        NodeStatus status = node.status();
        return status.isLeader() && status.term() == term;
    }

    /** Starts a cluster with a new registry, and returns the status of its leader. */
    private NodeStatus start() {
        network = new MemoryNetwork();
        registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        nodes = Stream.of("n1", "n2", "n3").map(this::start).toList();
        metrics = nodes.stream().map(RaftMetrics::new).toList();
        metrics.forEach(each -> each.bindTo(registry));
        List<NodeStatus> leaders = new ArrayList<>();
        await("a leader that all follow", () -> {
            nodes.stream()
                    .map(RaftNode::status)
                    .filter(status -> status.isLeader() && isFollowed(status.id()))
                    .forEach(leaders::add);
            return !leaders.isEmpty();
        });
        return leaders.get(0);
    }

    private boolean isFollowed(NodeId leader) {
        return nodes.stream().allMatch(node -> leader.equals(node.status().leader()));
    }

    private RaftNode start(String id) {
        return RaftNode.builder()
                .id(NodeId.of(id))
                .members("n1=n1", "n2=n2", "n3=n3")
                .stateMachine(new Echo())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(network.transport(NodeId.of(id)))
                .build()
                .start();
    }

    private static void await(String what, BooleanSupplier condition) {
        long begun = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun))
                    .as("seconds to wait for " + what)
                    .isLessThan(LIMIT_SECONDS);
            Thread.onSpinWait();
        }
    }

    private RaftNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    private NodeId followerOf(RaftNode leader) {
        return nodes.stream()
                .map(RaftNode::id)
                .filter(id -> !id.equals(leader.id()))
                .findFirst()
                .orElseThrow();
    }

    private double gauge(RaftNode node, String name, String... tags) {
        return registry.get(name)
                .tags(Tags.of("node", node.id().value()).and(tags))
                .gauge()
                .value();
    }

    @Test
    void leaderMeasuresEachStageOfACommit() throws Exception {
        onCluster(leader -> {
            leader.propose(Bytes.utf8("command")).get();
            await("all stages", () -> stages(leader).size() == Stage.values().length);
            assertThat(stages(leader))
                    .containsExactlyInAnyOrder("queue", "leader_disk", "network", "follower_disk", "apply");
            Timer commands = registry.get("raftkit.requests")
                    .tags("node", leader.id().value(), "request", "command", "outcome", "ok")
                    .timer();
            await("the answer to be counted", () -> commands.count() == 1);
            assertThat(commands.takeSnapshot().histogramCounts()).isNotEmpty();
        });
    }

    private Set<String> stages(RaftNode leader) {
        return registry.find("raftkit.commit.stage").tag("node", leader.id().value()).timers().stream()
                .filter(timer -> timer.count() > 0)
                .map(timer -> String.valueOf(timer.getId().getTag("stage")))
                .collect(Collectors.toSet());
    }

    @Test
    void lagOfADisconnectedFollowerGrowsAndEnds() throws Exception {
        onCluster(leader -> {
            NodeId cutOff = followerOf(leader);
            network.disconnect(cutOff);
            for (int i = 0; i < 10; i++) {
                leader.propose(Bytes.utf8("command " + i)).get();
            }
            String[] peer = {"peer", cutOff.value()};
            await(
                    "its lag",
                    () -> gauge(leader, "raftkit.follower.lag.entries", peer) >= 10
                            && gauge(leader, "raftkit.follower.lag.bytes", peer) >= 100
                            && gauge(leader, "raftkit.follower.lag", peer) > 0);
            assertThat(gauge(leader, "raftkit.peer.connected", peer)).isZero();
            network.connect(cutOff);
            await("the end of its lag", () -> gauge(leader, "raftkit.follower.lag.entries", peer) == 0);
            assertThat(gauge(leader, "raftkit.follower.lag", peer)).isZero();
            assertThat(gauge(leader, "raftkit.peer.connected", peer)).isEqualTo(1);
        });
    }

    @Test
    void refusedRequestsAreCountedByReason() throws Exception {
        onCluster(leader -> {
            Configuration members = leader.status().configuration();
            leader.changeMembership(members, 12345).exceptionally(refused -> 0L).join();
            await(
                    "the refusal",
                    () -> registry.find("raftkit.requests").tag("outcome", "configuration_conflict").timers().stream()
                            .anyMatch(timer -> timer.count() == 1));
        });
    }

    @Test
    void aFormerMemberHasNoMeters() throws Exception {
        onCluster(leader -> {
            NodeId removed = followerOf(leader);
            leader.changeMembership(
                            leader.status().configuration().without(removed),
                            leader.status().configurationIndex())
                    .get();
            await(
                    "the end of its meters",
                    () -> registry.find("raftkit.peer.connected")
                            .tags("node", leader.id().value(), "peer", removed.value())
                            .gauges()
                            .isEmpty());
        });
    }

    @Test
    void closedMetricsLeaveNoGauges() throws Exception {
        onCluster(leader -> {
            metrics.forEach(RaftMetrics::close);
            assertThat(registry.find("raftkit.term").gauges()).isEmpty();
            assertThat(registry.find("raftkit.peer.connected").gauges()).isEmpty();
        });
    }

    @Test
    void pageListsAllMeters() throws Exception {
        onCluster(leader -> {
            leader.propose(Bytes.utf8("command")).get();
            leader.snapshot().get();
            new MeterObserver(leader.id(), registry, Tags.of("node", leader.id().value())).heldUp("a test");
            String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/METRICS.md"));
            Set<String> listed = Pattern.compile("`(raftkit\\.[a-z.]+)`")
                    .matcher(page.substring(page.indexOf("## Meters"), page.indexOf("### Stages")))
                    .results()
                    .map(name -> name.group(1))
                    .collect(Collectors.toSet());
            await(
                    "a meter for the snapshot",
                    () -> registry.find("raftkit.snapshots").meter() != null);
            assertThat(registry.getMeters().stream()
                            .map(meter -> meter.getId().getName())
                            .collect(Collectors.toSet()))
                    .isEqualTo(listed);
        });
    }

    @Test
    void flightRecorderGetsElectionsAndSnapshots(@TempDir Path directory) throws Exception {
        onCluster(leader -> {
            Path file = directory.resolve("events.jfr");
            try (Recording recording = new Recording()) {
                recording.start();
                leader.propose(Bytes.utf8("command")).get();
                leader.snapshot().get();
                leader.transferLeadership().get();
                await(
                        "the new leader",
                        () -> nodes.stream()
                                .allMatch(node -> node.status().leader() != null
                                        && !leader.id().equals(node.status().leader())));
                recording.dump(file);
            }
            assertThat(RecordingFile.readAllEvents(file).stream().map(RaftMetricsIT::name))
                    .contains("raftkit.Election", "raftkit.Snapshot");
        });
    }

    private static String name(RecordedEvent event) {
        return event.getEventType().getName();
    }
}
