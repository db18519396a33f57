package io.raftkit.transport.netty;

import io.raftkit.codec.MalformedMessageException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.testkit.contract.TransportContract;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** The transport contract without TLS. */
@Timeout(1800)
@Tag("full")
class NettyTransportContractIT extends TransportContract {
    private static final int MIB = 1 << 20;

    private final List<AutoCloseable> deafServers = new CopyOnWriteArrayList<>();

    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    @AfterEach
    void closeDeafServers() throws Exception {
        for (AutoCloseable each : deafServers) {
            each.close();
        }
    }

    @Override
    protected Transport create(Endpoint self) {
        return NettyTransport.create();
    }

    @Override
    protected Endpoint endpoint(NodeId id) {
        return LoopbackPorts.endpoint(id);
    }

    @Override
    protected int largestPayloadBytes() {
        return 3 * MIB;
    }

    @Override
    protected OptionalInt tooLargePayloadBytes() {
        return OptionalInt.of(4 * MIB);
    }

    /** Completes the handshake of each connection, and reads nothing after it. */
    @Override
    protected Optional<AutoCloseable> deafServer(Endpoint self) throws Exception {
        int port = HostPort.parse(self.address()).port();
        ServerSocket listening = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        deafServers.add(listening);
        Thread welcoming = new Thread(() -> {
            while (!listening.isClosed()) {
                try {
                    deafServers.add(RawConnection.welcomeNext(listening, self.id()));
                } catch (IOException | MalformedMessageException e) {
                    // The other side gave up, or the test has ended.
                }
            }
        });
        welcoming.setDaemon(true);
        welcoming.start();
        return Optional.of(listening);
    }

    @Override
    protected boolean triesHintedAddresses() {
        return true;
    }

    @Override
    protected boolean tellsThatAPeerHasClosed() {
        return true;
    }
}
