package io.raftkit.bench.compare.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.cluster.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("full")
class DelayingProxyIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration DELAY = Duration.ofMillis(10);

    @Test
    void delaysEachDirection() throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 1, LOOPBACK);
                DelayingProxy proxy = proxyTo(listening);
                Socket client = new Socket(LOOPBACK, proxy.port());
                Socket server = listening.accept()) {
            long begin = System.nanoTime();
            client.getOutputStream().write(7);
            server.getOutputStream().write(server.getInputStream().read());
            assertThat(client.getInputStream().read()).isEqualTo(7);
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(DELAY.multipliedBy(2));
        }
    }

    @Test
    void deliversMoreThanItHoldsInOrderAndThenTheEnd() throws Exception {
        byte[] sent = new byte[20 << 20];
        new Random(1).nextBytes(sent);
        try (ServerSocket listening = new ServerSocket(0, 1, LOOPBACK);
                DelayingProxy proxy = proxyTo(listening);
                Socket client = new Socket(LOOPBACK, proxy.port());
                Socket server = listening.accept()) {
            FutureTask<byte[]> received = new FutureTask<>(server.getInputStream()::readAllBytes);
            new Thread(received).start();
            client.getOutputStream().write(sent);
            client.shutdownOutput();
            assertThat(Arrays.mismatch(received.get(), sent)).isEqualTo(-1);
        }
    }

    @Test
    void closesAConnectionThatTheServerRefuses() throws IOException {
        List<Integer> ports = FreePorts.onLoopback(2);
        try (DelayingProxy proxy = new DelayingProxy(ports.get(0), ports.get(1), DELAY);
                Socket client = new Socket(LOOPBACK, proxy.port())) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static DelayingProxy proxyTo(ServerSocket server) throws IOException {
        return new DelayingProxy(0, server.getLocalPort(), DELAY);
    }
}
