package io.raftkit.system.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import java.time.Duration;

/** Increments a counter of {@link Coordination} under a lock. */
final class CoordinationWorkload implements Workload {
    /** Long, so that no session expires on a busy machine. */
    private static final Duration SESSION_TIMEOUT = Duration.ofMinutes(1);

    private final Cluster cluster;
    private final String name;
    private long count;
    private long token;

    CoordinationWorkload(Cluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    @Override
    public void write(RaftAccess all) {
        try (Coordination coordination = Coordination.on(all.machine(name), SESSION_TIMEOUT)) {
            Held held = cluster.ask(() -> coordination.lock("lock").acquireAsync());
            assertThat(held.token()).as("the fencing token").isGreaterThan(token);
            token = held.token();
            count++;
            assertThat(cluster.get(coordination.counter("counter").incrementAndGetAsync()))
                    .as("the counter")
                    .isEqualTo(count);
            cluster.get(held.release());
        }
    }

    @Override
    public void checkReplicas() {
        for (RaftNode node : cluster.nodes()) {
            try (Coordination coordination = Coordination.on(node.machine(name), SESSION_TIMEOUT)) {
                assertThat(cluster.ask(() -> coordination.counter("counter").getAsync()))
                        .as("the counter at %s", node.id())
                        .isEqualTo(count);
            }
        }
    }
}
