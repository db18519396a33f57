package io.raftkit.client.call;

import io.raftkit.transport.netty.wire.Sockets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The {@link SharedLoop}s of all clients in this process (ADR 0062). A loop shuts down when its last client closes.
 * Thread-safe.
 */
final class ClientThreads {
    /** Static, because clients have no common owner. It is empty while no client is open. */
    static final ClientThreads OF_PROCESS = new ClientThreads();

    private final int maxLoops = Sockets.clientLoops();
    private final Map<SharedLoop, Integer> clients = new HashMap<>();

    private ClientThreads() {}

    /**
     * Assigns a loop to a client: a new loop while there are fewer than {@code maxLoops}, else the one with the fewest
     * clients.
     */
    synchronized SharedLoop acquire() {
        SharedLoop loop = clients.size() < maxLoops
                ? new SharedLoop()
                : Collections.min(clients.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
        clients.merge(loop, 1, Integer::sum);
        return loop;
    }

    /** Returns whether this was the last client of the loop, which then starts to shut down. */
    synchronized boolean release(SharedLoop loop) {
        boolean isLast = clients.merge(loop, -1, Integer::sum) == 0;
        if (isLast) {
            clients.remove(loop);
            loop.shutDown();
        }
        return isLast;
    }
}
