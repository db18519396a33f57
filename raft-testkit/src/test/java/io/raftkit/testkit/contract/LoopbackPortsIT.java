package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopbackPortsIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void aPortRefusesConnectionsUntilAServerListens() throws IOException {
        int port = LoopbackPorts.next();
        assertThatThrownBy(() -> new Socket(LOOPBACK, port).close()).isInstanceOf(ConnectException.class);
        try (ServerSocket server = new ServerSocket(port, 1, LOOPBACK);
                Socket client = new Socket(LOOPBACK, server.getLocalPort())) {
            assertThat(client.isConnected()).isTrue();
        }
    }

    @Test
    void aPortThatIsNotHeldCanBeBoundExclusivelyAsOnWindows() throws IOException {
        try (ServerSocket server = new ServerSocket()) {
            server.setReuseAddress(false);
            server.bind(new InetSocketAddress(LOOPBACK, LoopbackPorts.reserve(false)));
            assertThat(server.isBound()).isTrue();
        }
    }

    /** Linux chooses at random among about 7,000 ports, so it would repeat some of these. */
    @Test
    void aPortThatIsNotHeldIsNeverReturnedTwice() {
        assertThat(IntStream.generate(() -> LoopbackPorts.reserve(false)).limit(400))
                .doesNotHaveDuplicates();
    }
}
