package io.raftkit.client.port;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the pending event requests of a server, and shares the limit among its clients. At the limit, the client with
 * the most requests loses one slot to a client with fewer. Used on the event loop of the port.
 */
public final class EventRequestQuota {
    /** Lower than the node's own limit, which leaves slots for callers in the node's process. */
    public static final int SLOTS = 8_000;

    private final Map<ServedClient, Integer> taken = new HashMap<>();
    private int total;

    /** Takes a slot; returns false if there is none for this client. The slot stays taken until {@link #release}. */
    boolean take(ServedClient client) {
        if (total >= SLOTS) {
            Map.Entry<ServedClient, Integer> most =
                    taken.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
            if (most.getValue() <= taken.getOrDefault(client, 0) + 1) {
                return false;
            }
            most.getKey().evictEventRequest();
        }
        total++;
        taken.merge(client, 1, Integer::sum);
        return true;
    }

    void release(ServedClient client) {
        total--;
        taken.computeIfPresent(client, (each, slots) -> slots == 1 ? null : slots - 1);
    }
}
