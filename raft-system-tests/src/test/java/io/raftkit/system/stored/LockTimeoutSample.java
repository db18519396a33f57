package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** A log in which a waiter leaves the queue. If that command had no effect, the waiter would hold the lock. */
final class LockTimeoutSample implements Sample {
    private static final Duration HOUR = Duration.ofHours(1);

    @Override
    public void write(Path directory) throws Exception {
        Coordination holder = Coordination.start(Nodes.server(directory), Coordination.stateMachine(), HOUR);
        RaftNode node = Nodes.serving(holder.server().node());
        Nodes.awaitVersion(node, 0);
        Held held = holder.lock("a").acquire();
        assertThatThrownBy(() -> Coordination.on(node, HOUR).lock("a").acquire(Duration.ofSeconds(1)))
                .hasCauseInstanceOf(TimeoutException.class); // the cluster has decided
        held.release().join();
        holder.counter("done").incrementAndGet();
    }

    @Override
    public void check(Path directory) throws Exception {
        try (Coordination coordination = Coordination.start(Nodes.server(directory))) {
            Nodes.serving(coordination.server().node());
            assertThat(coordination.counter("done").get()).isOne();
            assertThat(coordination.lock("a").tryAcquire()).isPresent();
        }
    }
}
