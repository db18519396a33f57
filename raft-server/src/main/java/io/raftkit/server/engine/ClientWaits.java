package io.raftkit.server.engine;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Connections on which the server waits for the client. Each wait has a timeout, and the total number or size of the
 * waits is limited. Beyond that limit, the oldest wait of the address with the largest share is aborted. So clients at
 * other addresses are not affected, and a fast client is served even if other clients at its address are slow.
 */
final class ClientWaits {
    /** A connection that waits for its client. */
    interface Waiting {
        /** The client's address. */
        InetAddress address();

        /** Called when the wait has timed out or was evicted to stay within the limit. The wait has already ended. */
        void givenUp(boolean isTimeout);
    }

    private record Wait(long size, long until) {}

    /** The waits of one address, the oldest first. */
    private static final class Host {
        private final Map<Waiting, Wait> waits = new LinkedHashMap<>();
        private long size;

        long size() {
            return size;
        }
    }

    private final long limit;
    private final long timeoutNanos;
    private final LongSupplier clock;
    private final Map<InetAddress, Host> hosts = new HashMap<>();
    private long size;

    /**
     * Creates an empty set of waits.
     *
     * @param limit the limit for the sum of their sizes
     * @param clock in nanoseconds
     */
    ClientWaits(long limit, Duration timeout, LongSupplier clock) {
        this.limit = limit;
        this.timeoutNanos = timeout.toNanos();
        this.clock = clock;
    }

    /**
     * Begins a wait, or changes its size but not its timeout. If that exceeds the limit, waits are aborted, possibly
     * including this one.
     */
    void begin(Waiting client, long waitSize) {
        Host host = hosts.computeIfAbsent(client.address(), address -> new Host());
        Wait before = host.waits.getOrDefault(client, new Wait(0, clock.getAsLong() + timeoutNanos));
        host.waits.put(client, new Wait(waitSize, before.until()));
        host.size += waitSize - before.size();
        size += waitSize - before.size();
        while (size > limit) {
            Host largest = hosts.values().stream()
                    .max(Comparator.comparingLong(Host::size))
                    .orElseThrow();
            giveUp(largest.waits.keySet().iterator().next(), false);
        }
    }

    /** Ends a wait because the client has acted or disconnected. */
    void end(Waiting client) {
        Host host = hosts.get(client.address());
        Wait wait = host == null ? null : host.waits.remove(client);
        if (host != null && wait != null) {
            host.size -= wait.size();
            size -= wait.size();
            if (host.waits.isEmpty()) {
                hosts.remove(client.address());
            }
        }
    }

    /** Aborts all waits that have timed out. */
    void expire() {
        long now = clock.getAsLong();
        hosts.values().stream()
                .flatMap(host -> host.waits.entrySet().stream())
                .filter(wait -> wait.getValue().until() - now <= 0)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(client -> giveUp(client, true));
    }

    private void giveUp(Waiting client, boolean isTimeout) {
        end(client);
        client.givenUp(isTimeout);
    }
}
