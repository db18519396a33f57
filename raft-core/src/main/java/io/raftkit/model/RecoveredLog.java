package io.raftkit.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a log when its store was opened. Contains no payloads except configurations.
 *
 * @param incarnation identifies this log among all that the node has had
 * @param former the previous incarnation, whose log was quarantined because it was damaged; null if there was none
 * @param hardState the last term and vote written
 * @param base the entry before the first one in the log: the last compacted entry, or {@link LogId#ZERO}
 * @param termStarts the first entry of each term, in order
 * @param lastIndex the last entry; {@code base.index()} if the log is empty
 * @param lastTimestamp the last entry's timestamp; 0 if the log is empty
 * @param configurations the configuration entries, in order; those that the server's state on disk contains may be
 *     missing
 */
public record RecoveredLog(
        Incarnation incarnation,
        @Nullable Incarnation former,
        HardState hardState,
        LogId base,
        List<LogId> termStarts,
        long lastIndex,
        long lastTimestamp,
        List<LogEntry> configurations) {

    public RecoveredLog {
        termStarts = List.copyOf(termStarts);
        configurations = List.copyOf(configurations);
    }

    /** Whether nothing was ever written. */
    public boolean isEmpty() {
        return hardState.equals(HardState.INITIAL) && lastIndex == 0;
    }

    /** The last entry, or the base if the log is empty. */
    public LogId last() {
        long term = termStarts.isEmpty() ? base.term() : termStarts.getLast().term();
        return new LogId(term, lastIndex);
    }

    /** Whether the log has this entry, or begins directly after it. */
    public boolean contains(LogId entry) {
        long term = base.term();
        for (LogId start : termStarts) {
            term = start.index() <= entry.index() ? start.term() : term;
        }
        return entry.index() >= base.index() && entry.index() <= lastIndex && entry.term() == term;
    }

    /**
     * The index of the entry with which a recovery from a lost majority began a new cluster; 0 if there is none. That
     * entry is recognized as a configuration, after index 1, that is the first entry of its term. An ordinary term
     * never begins with a configuration, because a leader first appends a no-op.
     */
    public long recoveryIndex() {
        return configurations.stream()
                .filter(entry -> entry.index() > 1 && termStarts.contains(entry.id()))
                .mapToLong(LogEntry::index)
                .max()
                .orElse(0);
    }

    /** Collects the state of a log while a store reads it from the beginning. */
    public static final class Scan {
        private final Incarnation incarnation;
        private @Nullable Incarnation former;
        private final List<LogId> termStarts = new ArrayList<>();
        private final List<LogEntry> configurations = new ArrayList<>();
        private HardState hardState = HardState.INITIAL;
        private LogId base;
        private long lastTerm;
        private long lastIndex;
        private long lastTimestamp;

        /** Begins a log whose first entry follows {@code base}. */
        public Scan(Incarnation incarnation, LogId base) {
            this.incarnation = incarnation;
            this.base = base;
            this.lastTerm = base.term();
            this.lastIndex = base.index();
        }

        /** Records that this log replaces one of an earlier incarnation, which was damaged. */
        public void follows(Incarnation earlier) {
            former = earlier;
        }

        /** Records a new term or vote. */
        public void hardState(HardState value) {
            hardState = value;
        }

        /**
         * Adds the next entry.
         *
         * @throws IllegalStateException if it does not follow the one before
         */
        public void append(LogEntry entry) {
            if (entry.index() != lastIndex + 1 || entry.term() < lastTerm) {
                throw new IllegalStateException(entry.id() + " cannot follow " + lastIndex + "@" + lastTerm);
            }
            if (entry.term() > lastTerm) {
                termStarts.add(entry.id());
                lastTerm = entry.term();
            }
            if (entry.type() == EntryType.CONFIGURATION) {
                configurations.add(entry);
            }
            lastIndex = entry.index();
            lastTimestamp = entry.timestamp();
        }

        /**
         * Skips to {@code last} without reading the entries. All skipped entries must have the same term as the
         * preceding entry.
         *
         * @throws IllegalStateException if {@code last} is of another term, or before the last entry
         */
        public void skipTo(LogId last) {
            if (last.term() != lastTerm || last.index() < lastIndex) {
                throw new IllegalStateException("cannot skip from " + lastIndex + "@" + lastTerm + " to " + last);
            }
            lastIndex = last.index();
        }

        /** Removes the entries after {@code index}. */
        public void truncateAfter(long index) {
            termStarts.removeIf(start -> start.index() > index);
            configurations.removeIf(entry -> entry.index() > index);
            lastIndex = Math.min(lastIndex, index);
            lastTerm = termStarts.isEmpty() ? base.term() : termStarts.getLast().term();
        }

        /** Removes all entries: a snapshot that ends at {@code lastIncluded} has replaced them. */
        public void reset(LogId lastIncluded) {
            base = lastIncluded; // first, because truncateAfter takes the last term from it
            truncateAfter(0);
            lastIndex = lastIncluded.index();
        }

        /** The index of the last entry so far. */
        public long lastIndex() {
            return lastIndex;
        }

        /** The collected state. */
        public RecoveredLog finish() {
            return new RecoveredLog(
                    incarnation, former, hardState, base, termStarts, lastIndex, lastTimestamp, configurations);
        }
    }
}
