package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NodeObserver;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that runs on the loop of its transport, with a state machine that never blocks. */
class LoopOfTransportTest {
    private final VirtualCluster cluster = new VirtualCluster();

    private static final class Failing extends Echo {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            throw new IllegalStateException("out of luck");
        }
    }

    /** Its loop ends when it is closed. */
    private record WithLoop(Transport transport, VirtualLoop loop, AtomicBoolean isClosed) implements Transport {
        @Override
        public Optional<EventLoop> openLoop(String name) {
            return Optional.of(new ForwardingLoop(loop) {
                @Override
                public void execute(Runnable task) {
                    schedule(0, task);
                }

                @Override
                public void schedule(long delayNanos, Runnable task) {
                    loop.schedule(delayNanos, () -> {
                        if (!isClosed.get()) {
                            task.run();
                        }
                    });
                }
            });
        }

        @Override
        public void start(Local local, Receiver receiver) {
            transport.start(local, receiver);
        }

        @Override
        public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
            transport.reconfigure(cluster, members, others);
        }

        @Override
        public void send(NodeId to, Envelope envelope) {
            transport.send(to, envelope);
        }

        @Override
        public int maxPayloadBytes() {
            return transport.maxPayloadBytes();
        }

        @Override
        public void close() {
            transport.close();
            isClosed.set(true);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aFailedNodeIsNotReportedAsHeldUp() {
        Transport transport = cluster.network.transport(NodeId.of("n1"));
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members("n1=memory:n1")
                        .stateMachine(new Failing())
                        .nonBlocking()
                        .transport(new WithLoop(transport, cluster.loop, new AtomicBoolean())));
        cluster.await(() -> node.status().isLeader());
        List<String> reports = new ArrayList<>();
        node.observe(new NodeObserver() {
            @Override
            public void heldUp(String what) {
                reports.add(what);
            }
        });
        var _ = node.propose(Bytes.EMPTY);
        cluster.await(() -> node.failure().isPresent());
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        assertThat(reports).isEmpty();
    }
}
