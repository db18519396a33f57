package io.raftkit.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Alarms;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TimerMetricTest {
    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    @Test
    void latenessIsTheAgeOfTheEarliestDeadlineInSeconds() {
        Alarms neverCleared = new Alarms() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                return command.equals(RING) ? Bytes.EMPTY : super.apply(context, command);
            }
        };
        RaftNode node = cluster.start("n1", builder -> builder.members("n1=n1").stateMachine(neverCleared));
        cluster.pass(Duration.ofMinutes(3));
        MeterRegistry registry = new SimpleMeterRegistry();
        new RaftMetrics(node).bindTo(registry);

        cluster.get(node.propose(Alarms.in(Duration.ofSeconds(-147))));
        cluster.pass(Duration.ofMillis(50));

        assertThat(registry.get("raftkit.timer.lateness").gauge().value()).isBetween(147.0, 148.0);
    }
}
