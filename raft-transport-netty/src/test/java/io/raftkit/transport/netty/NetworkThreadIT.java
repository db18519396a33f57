package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.internal.InternalThreadLocalMap;
import io.raftkit.RaftNode;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.TransportException;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport.Receiver;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.tls.TestCertificates;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Netty runs only on the transport's threads, and their failures reach the node. */
@Tag("full")
class NetworkThreadIT {
    @Test
    void callersThreadKeepsNoThreadLocalOfNetty(@TempDir Path directory) {
        TestCertificates certificates = new TestCertificates("authority");
        NettyOptions options = TestServer.steady()
                .tls(certificates.options(directory, certificates.of("n1")))
                .build();

        boolean hasThreadLocal = CompletableFuture.supplyAsync(
                        () -> {
                            try (TestServer one = TestServer.start(N1, options)) {
                                TestServer.join(one);
                            }
                            return InternalThreadLocalMap.getIfSet() != null;
                        },
                        task -> new Thread(task).start())
                .join();

        assertThat(hasThreadLocal).isFalse();
    }

    @Test
    void linkageErrorOnAConnectionIsReportedWithTheVersions() {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        int port = LoopbackPorts.next();
        try (NettyTransport broken = NettyTransport.listenOn("127.0.0.1", port);
                TestServer other = TestServer.start(N2)) {
            broken.start(Messages.local(N1, port), new Receiver() {
                @Override
                public void receive(NodeId from, Envelope envelope) {
                    throw new NoSuchMethodError("'int com.google.protobuf.ByteString.size()'");
                }

                @Override
                public void failed(Throwable cause) {
                    failure.complete(cause);
                }
            });
            List<Endpoint> members = List.of(
                    Messages.local(N1, port).self(),
                    Messages.local(N2, other.transport.port()).self());
            broken.reconfigure(Messages.CLUSTER, members, List.of());
            other.transport.reconfigure(Messages.CLUSTER, members, List.of());
            while (!failure.isDone() && !Thread.interrupted()) {
                other.transport.send(N1, Messages.numbered(1));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)); // dropped until it is connected
            }
        }

        assertThat(failure.join())
                .isInstanceOf(TransportException.class)
                .hasMessageContainingAll("found protobuf-java 4.", "needs protobuf-java 3.25");
    }

    @Test
    void nodeFailsWhenItsNetworkThreadEnds() {
        Endpoint self = LoopbackPorts.endpoint(N1);
        NettyTransport transport = NettyTransport.create();
        try (RaftNode node = RaftNode.builder()
                .id(N1)
                .members(List.of(self, LoopbackPorts.endpoint(N2)))
                .stateMachine(new Stateless())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(transport)
                .build()
                .start()) {
            CompletableFuture<?> waiting = node.events(1);

            var _ = transport.nodeLoop().close();

            assertThatThrownBy(waiting::join)
                    .hasCauseInstanceOf(NodeStoppedException.class)
                    .hasMessageContaining("the network thread has ended");
        }
    }

    private static final class Stateless implements StateMachine {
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
}
