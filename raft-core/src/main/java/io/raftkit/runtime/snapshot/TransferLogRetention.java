package io.raftkit.runtime.snapshot;

import io.raftkit.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The part of a leader's log that receivers of a snapshot still need: from the offer until they have fetched what was
 * appended meanwhile. Without it, a transfer under load could end with the need for another one. Thread-safe.
 */
final class TransferLogRetention {
    /** Long enough for a receiver to restart, and to verify the gigabytes that it has received. */
    private static final long MAX_SILENCE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A follower that receives or has installed a snapshot, and needs the entries after {@code index}. */
    private record Receiver(long index, boolean hasInstalled, long progressedAt) {}

    private final Map<NodeId, Receiver> receivers = new ConcurrentHashMap<>();

    /** A follower was offered the snapshot up to {@code index}, or has received more of it. */
    void receives(NodeId follower, long index, long now) {
        receivers.put(follower, new Receiver(index, false, now));
    }

    boolean isEmpty() {
        return receivers.isEmpty();
    }

    boolean isKeptFor(NodeId follower) {
        return receivers.containsKey(follower);
    }

    /** A follower has the log up to {@code index}. */
    void acknowledged(NodeId follower, long index, long now) {
        receivers.computeIfPresent(
                follower, (id, known) -> index > known.index() ? new Receiver(index, true, now) : known);
    }

    /**
     * The index after which to keep the log. Forgets receivers that have stalled, or have installed their snapshot and
     * need no more than is kept anyway.
     */
    long keepAfter(long keptAnywayAfter, long now) {
        receivers
                .values()
                .removeIf(each -> now - each.progressedAt() > MAX_SILENCE_NANOS
                        || (each.hasInstalled() && each.index() >= keptAnywayAfter));
        return receivers.values().stream().mapToLong(Receiver::index).reduce(keptAnywayAfter, Math::min);
    }

    void clear() {
        receivers.clear();
    }
}
