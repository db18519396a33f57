package io.raftkit.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class DifferenceMetricIT {
    private static final NodeId ODD = NodeId.of("n3");

    /** The meters of a leader are checked, so no pause of the process may depose it. */
    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Duration.ofSeconds(30))
            .heartbeatInterval(Duration.ofMillis(50))
            .build();

    private final MeterRegistry registry = new SimpleMeterRegistry();

    @AutoClose
    private final TestCluster<Counter> cluster =
            TestCluster.builder(3, DifferenceMetricIT::machine).config(CONFIG).start();

    private static Counter machine(NodeId id) {
        return new Counter() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                return id.equals(ODD) ? super.apply(context, command) : command; // only its state changes
            }
        };
    }

    private double index(NodeId node, NodeId server) {
        return registry
                .find("raftkit.difference.index")
                .tags("node", node.value(), "server", server.value())
                .gauges()
                .stream()
                .mapToDouble(gauge -> gauge.value())
                .sum();
    }

    @Test
    void theLeaderAndTheOddMemberNameItAndItsFirstEntry() throws Exception {
        RaftNode leader = cluster.leader();
        cluster.nodes().forEach(node -> new RaftMetrics(node).bindTo(registry));
        assertThat(index(leader.id(), ODD)).isZero();

        long entry = leader.apply(Bytes.utf8("command")).get().index();

        cluster.await("the difference", () -> index(leader.id(), ODD) > 0 && index(ODD, ODD) > 0);
        assertThat(index(leader.id(), ODD)).isEqualTo(index(ODD, ODD)).isLessThanOrEqualTo((double) entry);
        assertThat(index(leader.id(), NodeId.of("n2"))).isZero();
    }
}
