package io.raftkit.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import io.raftkit.runtime.SingleNode;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.NodeObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Durations whose start another thread resets right after the clock was read. */
class ElapsedTimeTest {
    private static final long WAITED = 1000;

    private final NodeSettings settings = SingleNode.settings();
    private final RacingClock clock = new RacingClock();

    /** Runs no tasks. */
    private static final class RacingClock implements EventLoop, EventLoops {
        final Queue<Runnable> afterReading = new ArrayDeque<>();
        long now;

        @Override
        public long nanoTime() {
            long read = now;
            if (!afterReading.isEmpty()) {
                now++;
                afterReading.remove().run();
            }
            return read;
        }

        @Override
        public long currentTimeMillis() {
            return 0;
        }

        @Override
        public void execute(Runnable task) {}

        @Override
        public void schedule(long delayNanos, Runnable task) {}

        @Override
        public EventLoop open(String name) {
            return this;
        }

        @Override
        public void close() {}
    }

    @Test
    void proposalForTheNextBatchDoesNotChangeTheWaitOfThisOne() {
        List<Long> waits = new ArrayList<>();
        Measurements measurements = new Measurements(settings);
        measurements.observe(new NodeObserver() {
            @Override
            public void passed(NodeObserver.Stage stage, NodeId server, long nanos) {
                waits.add(nanos);
            }
        });
        NodeLoops loops = new NodeLoops(clock, new MemoryNetwork().transport(settings.self()), settings);
        Inbox inbox = new Inbox(loops, new Lifecycle(settings), measurements, settings);
        Proposal proposal = new Proposal(new RequestId(settings.self(), 1), Bytes.EMPTY);
        inbox.offer(proposal);
        clock.now += WAITED;
        clock.afterReading.add(() -> inbox.offer(proposal));

        inbox.take();
        inbox.take();

        assertThat(waits).containsExactly(WAITED, 0L);
    }

    @Test
    void leaderThatComesAndGoesDoesNotMakeTheTimeWithoutOneNegative() {
        Availability availability = new Availability(settings, clock);
        clock.now += WAITED;
        clock.afterReading.add(() -> {
            availability.roleChanged(following(NodeId.of("other")));
            availability.roleChanged(following(null));
        });

        assertThat(availability.withoutLeader()).hasNanos(WAITED);
    }

    private NodeStatus following(@Nullable NodeId leader) {
        Configuration members =
                Configuration.bootstrap(List.of(Member.joining(Endpoint.parse("n1=n1"), Suffrage.VOTER)));
        return new NodeStatus(settings.self(), ServerRole.FOLLOWER, 1, leader, 1, 1, 1, 1, 0, members, 0);
    }
}
