package io.raftkit.system.mistakes;

import io.raftkit.model.ClusterId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The acknowledged writes of one group, and those that a restore or recovery has said it gives up. */
final class Ledger {
    /** Index and time are those of its entry. */
    record Write(String key, ClusterId cluster, long index, long time) {}

    private final List<Write> writes = new ArrayList<>();
    private final Set<ClusterId> clusters = new HashSet<>();
    private final List<Predicate<Write>> givenUp = new ArrayList<>();

    synchronized void writesGoTo(ClusterId cluster) {
        clusters.add(cluster);
    }

    synchronized Set<ClusterId> clusters() {
        return Set.copyOf(clusters);
    }

    synchronized void acknowledge(Write write) {
        writes.add(write);
    }

    synchronized List<Write> writes() {
        return List.copyOf(writes);
    }

    synchronized void giveUp(Predicate<Write> some) {
        givenUp.add(some);
    }

    /** A cluster never gives up its own writes. */
    synchronized boolean mayLack(ClusterId cluster, Write write) {
        return !write.cluster().equals(cluster) && givenUp.stream().anyMatch(some -> some.test(write));
    }
}
