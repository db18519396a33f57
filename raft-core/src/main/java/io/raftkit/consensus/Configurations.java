package io.raftkit.consensus;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configurations in the log. The latest is active as soon as it is appended; truncating its entry restores the one
 * before (§6).
 */
final class Configurations {
    /** A configuration and the index of its entry. */
    record At(long index, Configuration configuration) {}

    private static final int MAX_FORMER = 64;

    private final Deque<At> history = new ArrayDeque<>();

    /** The last {@link #MAX_FORMER} incarnations in compacted configurations, the latest last. Not durable. */
    private List<Incarnation> former = List.of();

    /** Adds the configurations among {@code entries}. */
    void append(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.type() == EntryType.CONFIGURATION) {
                history.addLast(new At(entry.index(), Configuration.decode(entry.payload())));
            }
        }
    }

    void truncateAfter(long index) {
        history.removeIf(at -> at.index() > index);
    }

    /** Replaces the configurations up to {@code index}, all committed, by the one of a snapshot that ends there. */
    void reset(long index, At configuration) {
        removeBefore(index + 1);
        history.addFirst(configuration);
    }

    /** Removes configurations that were already replaced at {@code index}. */
    void compact(long index) {
        At inForce = committed(index);
        if (inForce != null) {
            removeBefore(inForce.index());
        }
    }

    private void removeBefore(long index) {
        while (!history.isEmpty() && history.getFirst().index() < index) {
            List<Incarnation> all = Stream.concat(former.stream(), incarnations(history.removeFirst()))
                    .distinct()
                    .toList();
            former = all.subList(Math.max(0, all.size() - MAX_FORMER), all.size());
        }
    }

    /** Whether this incarnation is a member or has been one, as far as this server remembers. */
    boolean haveNamed(Incarnation incarnation) {
        return former.contains(incarnation) || firstNaming(incarnation) > 0;
    }

    /** The index of the first configuration here that has this incarnation as a member; 0 if none has. */
    long firstNaming(Incarnation incarnation) {
        return history.stream()
                .filter(at -> incarnations(at).anyMatch(incarnation::equals))
                .mapToLong(At::index)
                .findFirst()
                .orElse(0);
    }

    /** The index of the oldest configuration that compaction has left. */
    long firstIndex() {
        return history.getFirst().index();
    }

    private static Stream<Incarnation> incarnations(At at) {
        return Stream.concat(at.configuration().members().stream(), at.configuration().outgoing().stream())
                .map(Member::incarnation);
    }

    /** The current configuration; null before the cluster is bootstrapped. */
    @Nullable
    At latest() {
        return history.peekLast();
    }

    /**
     * Whether the entry at {@code index} holds the current configuration, or one that differs from it only in the
     * feature level or application version.
     */
    boolean isCurrentExceptLevels(long index) {
        Configuration later = null;
        for (Iterator<At> fromLast = history.descendingIterator(); fromLast.hasNext(); ) {
            At at = fromLast.next();
            if (later != null && !at.configuration().with(later.levels()).equals(later)) {
                return false;
            }
            if (at.index() == index) {
                return true;
            }
            later = at.configuration();
        }
        return false;
    }

    /** The latest configuration up to {@code commitIndex}; null if there is none. */
    @Nullable
    At committed(long commitIndex) {
        for (Iterator<At> fromLast = history.descendingIterator(); fromLast.hasNext(); ) {
            At at = fromLast.next();
            if (at.index() <= commitIndex) {
                return at;
            }
        }
        return null;
    }

    /**
     * Whether {@code condition} holds for the current configuration, or for any that truncating uncommitted entries
     * could restore.
     */
    boolean anyFrom(long commitIndex, Predicate<Configuration> condition) {
        return latestFrom(commitIndex, condition) != null;
    }

    /** The committed configuration or, until a commit is known, the cluster's first one; null if there is none. */
    @Nullable
    At earliestFrom(long commitIndex) {
        At known = committed(commitIndex);
        return known == null ? history.peekFirst() : known;
    }

    /** The latest of the configurations that {@link #anyFrom} finds; null if it finds none. */
    @Nullable
    At latestFrom(long commitIndex, Predicate<Configuration> condition) {
        for (Iterator<At> fromLast = history.descendingIterator(); fromLast.hasNext(); ) {
            At at = fromLast.next();
            if (condition.test(at.configuration())) {
                return at;
            }
            if (at.index() <= commitIndex) {
                break;
            }
        }
        return null;
    }
}
