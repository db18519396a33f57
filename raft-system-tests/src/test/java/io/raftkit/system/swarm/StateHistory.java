package io.raftkit.system.swarm;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The hash of a group's state after each command. Each replica must continue from the state that the others had. */
final class StateHistory {
    private final NavigableMap<Long, Long> hashes = new TreeMap<>(Map.of(0L, Books.EMPTY.hash()));

    /** For each replica that has had a wrong state, the last snapshot that it had received when that began. */
    private final Map<Replica, Long> wrong = new HashMap<>();

    /** For each replica, the oldest command that it has applied with the logic of a version that was not active. */
    final Map<Replica, Long> withoutGuard = new LinkedHashMap<>();

    private boolean hasHadBadRelease;

    void appliedWithoutGuard(Replica replica, long index) {
        hasHadBadRelease = true;
        withoutGuard.merge(replica, index, Math::min);
    }

    boolean hasHadBadRelease() {
        return hasHadBadRelease;
    }

    boolean wasWrong(Replica replica) {
        return wrong.containsKey(replica);
    }

    /** Whether any replica has had a wrong state. */
    boolean hasDiverged() {
        return !wrong.isEmpty();
    }

    void isWrong(Replica replica) {
        wrong.putIfAbsent(replica, replica.copiedAt);
    }

    /** The number of replicas that became wrong by themselves, or by a snapshot that ends before this entry. */
    long wrongBefore(long index) {
        return wrong.values().stream().filter(copiedAt -> copiedAt < index).count();
    }

    /** Begins with the history of another cluster up to an entry. */
    void inherit(StateHistory former, long lastIndex) {
        hashes.putAll(former.hashes.headMap(lastIndex, true));
    }

    void applied(Replica replica, long index, Books before, Books after) {

        Map.Entry<Long, Long> previous = Objects.requireNonNull(hashes.lowerEntry(index));
        replica.group.expect(
                previous.getValue() == before.hash(),
                "No Acknowledged Write Lost",
                () -> replica + " applies entry " + index + " to another state than that after entry "
                        + previous.getKey());
        hashes.putIfAbsent(index, after.hash());
    }
}
