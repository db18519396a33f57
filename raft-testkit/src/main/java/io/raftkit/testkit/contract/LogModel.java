package io.raftkit.testkit.contract;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents that a log is expected to have.
 *
 * @param base the id of the entry before the first
 */
record LogModel(HardState hardState, LogId base, List<LogEntry> entries) {
    /** A new log. */
    static final LogModel EMPTY = new LogModel(HardState.INITIAL, LogId.ZERO, List.of());

    LogModel {
        entries = List.copyOf(entries);
    }

    /** Reads the whole log, and checks that the entries agree with the summary that {@code recover} returned. */
    static LogModel read(LogStore store, RecoveredLog recovered, String when) {
        long base = recovered.base().index();
        List<LogEntry> entries = store.read(base, Long.MAX_VALUE, Long.MAX_VALUE);
        RecoveredLog.Scan scan = new RecoveredLog.Scan(recovered.incarnation(), recovered.base());
        scan.hardState(recovered.hardState());
        try {
            entries.forEach(scan::append);
        } catch (IllegalStateException e) {
            throw new AssertionError(when + ": read() returns entries that are not consecutive: " + e.getMessage());
        }
        RecoveredLog read = scan.finish();
        check(when, "the last entry", recovered.lastIndex(), read.lastIndex());
        check(when, "where terms begin", recovered.termStarts(), read.termStarts());
        EntryComparison.checkEqual(
                when + ": recover() reports wrong data about the configurations, compared with read()",
                read.configurations(),
                recovered.configurations());
        if (recovered.lastTimestamp() < read.lastTimestamp()) {
            check(when, "the last timestamp", recovered.lastTimestamp(), read.lastTimestamp());
        }
        return new LogModel(recovered.hardState(), recovered.base(), entries);
    }

    private static void check(String when, String what, Object recovered, Object read) {
        if (!recovered.equals(read)) {
            throw new AssertionError(when + ": recover() reports wrong data about " + what + ": expected " + read
                    + " as in the entries, found " + recovered);
        }
    }

    /** The id of the last entry, or the base if the log is empty. */
    LogId last() {
        return entries.isEmpty() ? base : entries.getLast().id();
    }

    /** The entry at {@code index}; null if the log does not contain it. */
    @Nullable
    LogEntry entry(long index) {
        return index > base.index() && index <= last().index() ? entries.get(position(index)) : null;
    }

    /** The id at {@code index}, which must be that of an entry or of the base. */
    LogId idAt(long index) {
        return index == base.index() ? base : entries.get(position(index)).id();
    }

    /** The entries after {@code index}. */
    List<LogEntry> after(long index) {
        if (index >= last().index()) {
            return List.of();
        }
        return entries.subList(position(Math.max(index, base.index()) + 1), entries.size());
    }

    /** This log without the entries up to {@code index}, which must be in it or be its base. */
    LogModel from(long index) {
        return new LogModel(hardState, idAt(index), after(index));
    }

    /** The log after a write. */
    LogModel with(LogWrite write) {
        return with(write, write.entries().size());
    }

    /** The log after a write of which only the first {@code entryCount} entries were kept. */
    LogModel with(LogWrite write, int entryCount) {
        HardState next = write.hardState() == null ? hardState : write.hardState();
        long end = Math.min(last().index(), write.truncateAfter());
        List<LogEntry> kept = new ArrayList<>(entries.subList(0, position(end + 1)));
        kept.addAll(write.entries().subList(0, entryCount));
        return new LogModel(next, base, kept);
    }

    /** This log with another term and vote. */
    LogModel with(HardState other) {
        return new LogModel(other, base, entries);
    }

    /** An empty log that starts after {@code lastIncluded}. */
    LogModel reset(LogId lastIncluded) {
        return new LogModel(hardState, lastIncluded, List.of());
    }

    private int position(long index) {
        return Math.toIntExact(index - base.index() - 1);
    }

    /** For example {@code entries 5 to 9@3 after 4@2, term 3, vote n1}. */
    @Override
    public String toString() {
        return "entries " + (base.index() + 1) + " to " + last() + " after " + base + ", term " + hardState.term()
                + ", vote " + hardState.votedFor();
    }
}
