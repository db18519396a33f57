package io.raftkit.examples.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds unused ports on loopback.
 *
 * <p>They are below the range from which operating systems choose the local ports of outgoing connections. While a
 * server is down, any outgoing connection may take a port from that range, and the server could not restart.
 */
public final class FreePorts {
    private static final int MIN_PORT = 10_000;
    private static final int END_PORT = 32_000;
    private static final int MAX_ATTEMPTS = 1000;

    private FreePorts() {}

    /**
     * Chooses {@code count} different ports.
     *
     * @throws IOException if too few free ports are found
     */
    public static List<Integer> choose(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int attempt = 0; held.size() < count; attempt++) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new IOException("no free ports from " + MIN_PORT + " to " + (END_PORT - 1) + " on loopback");
                }
                tryToHold(ThreadLocalRandom.current().nextInt(MIN_PORT, END_PORT), held);
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static void tryToHold(int port, List<ServerSocket> held) {
        try {
            held.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            // The port is in use: the caller tries another one.
        }
    }
}
