package io.raftkit.client.call;

import io.raftkit.transport.netty.wire.Sockets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** The loops that the clients of this process share (ADR 0062). Each ends with its last client. Thread-safe. */
final class ClientThreads {
    /** Static, because clients have no common owner. It is empty while no client is open. */
    static final ClientThreads OF_PROCESS = new ClientThreads();

    private final int maxLoops = Sockets.clientLoops();
    private final Map<SharedLoop, Integer> clients = new HashMap<>();

    private ClientThreads() {}

    /** A new loop, or the one with the fewest clients. */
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
