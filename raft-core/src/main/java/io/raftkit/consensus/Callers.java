package io.raftkit.consensus;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster that have called a {@link Newcomer} which lists only itself. That cluster may have grown
 * from this server before it lost its disk. The newcomer has no other server to ask, so it listens for calls before it
 * begins a cluster, and asks each caller for its configuration.
 */
final class Callers {
    private static final int MAX_CALLERS = 16;

    /** Election timeouts that a caller has to answer. */
    private static final int TIMEOUTS_PER_ANSWER = 10;

    private final Server server;
    private final long listeningNanos;
    private final Map<NodeId, Long> calledAt = new TreeMap<>();

    /** Null before the first step: the transport does not listen yet while the server recovers. */
    private @Nullable Long listensSince;

    Callers(Server server, Duration listening) {
        this.server = server;
        this.listeningNanos = listening.toNanos();
    }

    void add(NodeId caller) {
        if (calledAt.size() < MAX_CALLERS || calledAt.containsKey(caller)) {
            calledAt.put(caller, server.now());
        }
    }

    /** The servers that have called or answered lately. */
    List<NodeId> recent() {
        calledAt.values().removeIf(time -> server.now() - time > TIMEOUTS_PER_ANSWER * server.electionTimeout());
        return List.copyOf(calledAt.keySet());
    }

    /** Whether a former cluster may still call or answer. The time begins with the first call of this method. */
    boolean areAwaited() {
        if (listensSince == null) {
            listensSince = server.now();
        }
        return server.now() - listensSince < listeningNanos || !recent().isEmpty();
    }

    /** Whether this server listens at all. */
    boolean takeTime() {
        return listeningNanos > 0;
    }
}
