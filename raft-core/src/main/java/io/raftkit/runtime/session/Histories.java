package io.raftkit.runtime.session;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Limits the total size of all sessions' {@link History} objects. The largest one shrinks, so a busy client does not
 * harm others.
 */
final class Histories {
    /** Fixed by {@code Levels.REVISED_RULES}: all replicas must use the same limit. */
    static final long MAX_BYTES = 64 << 20;

    /** The non-empty histories, by size. A history must be removed from this set before it changes. */
    private final NavigableSet<History> bySize =
            new TreeSet<>(Comparator.comparingLong(History::bytes).thenComparingLong(history -> history.session));

    private long bytes;

    void add(History history) {
        if (history.bytes() > 0) {
            bySize.add(history);
            bytes += history.bytes();
        }
    }

    void remove(History history) {
        bySize.remove(history);
        bytes -= history.bytes();
    }

    void change(History history, Consumer<History> change) {
        remove(history);
        change.accept(history);
        add(history);
        while (bytes > MAX_BYTES) {
            History largest = bySize.last();
            remove(largest);
            largest.shrink();
            add(largest);
        }
    }
}
