package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A lease and a read lock in a server's directory, once in a snapshot and once in the log after it. */
final class LeasesSample implements Sample {
    private static final List<String> NAMES = List.of("in-snapshot", "in-log");
    private static final Duration HOUR = Duration.ofHours(1);

    @Override
    public void write(Path directory) throws Exception {
        Coordination coordination = Coordination.start(Nodes.server(directory), Coordination.stateMachine(), HOUR);
        RaftNode node = Nodes.ready(coordination.server().node());
        for (String name : NAMES) {
            node.snapshot().join();
            assertThat(coordination.leases().tryAcquire(name, Duration.ofDays(10_000), HOUR))
                    .isPresent();
            assertThat(coordination.readWriteLock(name).readLock().tryAcquire()).isPresent();
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        try (Coordination coordination = Coordination.start(Nodes.server(directory))) {
            Nodes.ready(coordination.server().node());
            for (String name : NAMES) {
                assertThat(coordination.leases().tryAcquire(name, HOUR, HOUR)).isEmpty();
                assertThat(coordination.readWriteLock(name).writeLock().tryAcquire())
                        .isEmpty();
                assertThat(coordination.readWriteLock(name).readLock().tryAcquire())
                        .isPresent();
            }
        }
    }
}
