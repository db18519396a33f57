package io.raftkit.storage.mapdb.shared;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The durable state of a shared log: its segments and replicas. Changes come one at a time. */
final class Replicas {
    private final SharedSegments segments = new SharedSegments();
    private final Map<Integer, Replica> byNumber = new LinkedHashMap<>();

    /** The replicas that were compacted since their {@link Section.State} was last written. */
    private final Set<Replica> unsaved = new LinkedHashSet<>();

    private int highestNumber;

    SharedSegments segments() {
        return segments;
    }

    Collection<Replica> all() {
        return byNumber.values();
    }

    Replica get(int number) {
        return Objects.requireNonNull(byNumber.get(number));
    }

    /**
     * The replicas whose compaction is not yet on disk. No segment may be deleted while there are any, because recovery
     * would still expect the compacted entries.
     */
    Set<Replica> unsaved() {
        return unsaved;
    }

    /** A replica number that no {@link Section} in the log uses. */
    int unusedNumber() {
        return Math.incrementExact(highestNumber);
    }

    /** Applies a durable {@link Section} that begins at {@code offset}. */
    void apply(Section section, long segment, int offset) {
        Replica replica = byNumber.get(section.replica());
        if (replica == null) {
            replica = new Replica(section.replica(), segments);
            byNumber.put(section.replica(), replica);
            highestNumber = Math.max(highestNumber, section.replica());
        }
        replica.apply(section, segment, offset + SectionFormat.headerBytes(section));
        if (section.kind() == Section.Kind.REMOVAL) {
            byNumber.remove(section.replica());
        }
        if (section.kind() == Section.Kind.REMOVAL || section.state() != null) {
            unsaved.remove(replica);
        }
    }
}
