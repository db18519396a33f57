package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With default settings, no limit makes a write wait for a second round trip of 20 ms. In virtual time. */
class RoundTripTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(20);

    /** Includes {@code linger}. */
    private static final Duration LITTLE_MORE = ROUND_TRIP.plusMillis(1);

    private static final Bytes COMMAND = Bytes.wrap(new byte[256]);

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<Duration> latencies = new ArrayList<>();
    private long lastArrival;

    @BeforeEach
    void start() {
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            cluster.start(
                    id,
                    builder -> builder.members(
                                    ids.stream().map(VirtualCluster::endpoint).toList())
                            .stateMachine(new Echo())
                            .transport(delayed(id)));
        }
        cluster.await(
                () -> ids.stream().anyMatch(id -> cluster.node(id).status().isLeader()));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    private Transport delayed(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("send")) {
                        return method.invoke(transport, arguments);
                    }
                    // Timers that are due at the same time run in any order, so each message gets its own nanosecond.
                    lastArrival = Math.max(lastArrival + 1, cluster.loop.nanoTime() + ROUND_TRIP.toNanos() / 2);
                    cluster.loop.schedule(
                            lastArrival - cluster.loop.nanoTime(),
                            () -> transport.send((NodeId) arguments[0], (Envelope) arguments[1]));
                    return null;
                });
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CompletableFuture<?> write(RaftNode leader) {
        long begin = cluster.loop.nanoTime();
        return leader.propose(COMMAND).thenRun(() -> latencies.add(Duration.ofNanos(cluster.loop.nanoTime() - begin)));
    }

    private void assertOneRoundTripEach(int writes) {
        cluster.await(() -> latencies.size() == writes);
        assertThat(Collections.min(latencies)).isGreaterThanOrEqualTo(ROUND_TRIP);
        assertThat(Collections.max(latencies)).isLessThan(LITTLE_MORE);
    }

    @Test
    void oneWriteAfterTheOtherTakesOneRoundTripEach() {
        for (int i = 0; i < 10; i++) {
            cluster.get(write(cluster.leader()));
        }
        assertOneRoundTripEach(10);
    }

    @Test
    void concurrentWritesShareOneRoundTrip() {
        RaftNode leader = cluster.leader();
        for (int client = 0; client < 4096; client++) {
            var _ = write(leader).thenCompose(done -> write(leader));
        }
        assertOneRoundTripEach(2 * 4096);
    }

    /** 50,000 writes a second that arrive one by one put a thousand messages in flight to each follower. */
    @Test
    void steadyStreamOfWritesIsSentAtOnce() {
        RaftNode leader = cluster.leader();
        for (int i = 0; i < 2000; i++) {
            var _ = write(leader);
            cluster.pass(Duration.ofNanos(20_000));
        }
        assertOneRoundTripEach(2000);
    }
}
