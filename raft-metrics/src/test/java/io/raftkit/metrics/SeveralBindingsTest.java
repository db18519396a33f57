package io.raftkit.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.NodeObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node in several registries, and several nodes in one. */
class SeveralBindingsTest {
    private static final String ID = "bound-twice";

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private final RaftNode node = start(cluster, GroupId.DEFAULT);
    private final PrometheusMeterRegistry first = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final MeterRegistry second = new SimpleMeterRegistry();

    private static RaftNode start(VirtualCluster in, GroupId group) {
        RaftNode started = in.start(
                ID, builder -> builder.members(ID + "=" + ID).group(group).stateMachine(new Counter()));
        in.pass(Duration.ofSeconds(10));
        return started;
    }

    private static RaftMetrics bind(RaftNode of, MeterRegistry to) {
        RaftMetrics metrics = new RaftMetrics(of);
        metrics.bindTo(to);
        return metrics;
    }

    private void propose() {
        cluster.get(node.propose(Bytes.utf8("command")));
        cluster.pass(Duration.ofSeconds(1));
    }

    private static long commands(MeterRegistry in, String id) {
        return in.get("raftkit.requests")
                .tags("node", id, "request", "command", "outcome", "ok")
                .timer()
                .count();
    }

    @Test
    void eachRegistryCountsUntilItsOwnMetricsAreClosed() {
        bind(node, first);
        RaftMetrics later = bind(node, second);
        propose();
        later.close();
        propose();

        assertThat(commands(first, ID)).isEqualTo(2);
        assertThat(commands(second, ID)).isEqualTo(1);
    }

    @Test
    void observerOfTheApplicationReplacesOnlyItsPredecessor() {
        List<String> snapshots = new ArrayList<>();
        bind(node, first);
        for (String name : List.of("earlier", "later")) {
            node.observe(new NodeObserver() {
                @Override
                public void snapshotTaken(Snapshot snapshot) {
                    snapshots.add(name);
                    throw new IllegalStateException("must not affect the metrics");
                }
            });
        }
        bind(node, second);
        takeSnapshot();
        node.observe(NodeObserver.NONE);
        takeSnapshot();

        assertThat(snapshots).containsExactly("later");
        assertThat(List.of(first, second))
                .allSatisfy(registry -> assertThat(registry.get("raftkit.snapshots")
                                .tag("event", "taken")
                                .summary()
                                .count())
                        .isEqualTo(2));
    }

    private void takeSnapshot() {
        propose();
        cluster.get(node.snapshot());
        cluster.pass(Duration.ofSeconds(1));
    }

    @Test
    void flightRecorderGetsEachEventOnceWhileAnyMetricsAreBound(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("events.jfr");
        List<RaftMetrics> bound = List.of(bind(node, first), bind(node, second));
        try (Recording recording = new Recording()) {
            recording.enable("raftkit.Snapshot");
            recording.start();
            for (RaftMetrics metrics : bound) {
                takeSnapshot();
                metrics.close();
            }
            takeSnapshot();
            recording.dump(file);
        }

        assertThat(RecordingFile.readAllEvents(file))
                .filteredOn(event -> event.getEventType().getName().equals("raftkit.Snapshot")
                        && event.getString("node").equals(ID))
                .hasSize(2);
    }

    @Test
    void nodeThatIsBoundTwiceToOneRegistryCountsOnce() {
        bind(node, first);
        RaftMetrics again = bind(node, first);
        propose();
        again.close();
        propose();

        assertThat(commands(first, ID)).isEqualTo(2);
        assertThat(first.scrape()).doesNotContain(ID + "/default");
    }

    @Test
    void secondNodeWithTheSameIdGetsItsOwnMeters() {
        try (VirtualCluster other = new VirtualCluster()) {
            bind(start(other, GroupId.of("locks")), first);
            bind(node, first);
            propose();
        }

        assertThat(commands(first, ID)).isZero();
        assertThat(commands(first, ID + "/default")).isOne();
        assertThat(first.scrape())
                .contains("raftkit_live{node=\"" + ID + "\"} 0", "raftkit_live{node=\"" + ID + "/default\"} 1");
    }
}
