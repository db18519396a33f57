package io.raftkit.testkit.contract;

import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the log that a store recovered against those that it may contain, and explains a difference.
 *
 * @param allowed the acknowledged log first, then the log after each later write
 * @param overwritten earlier logs, to recognize overwritten data that reappears
 * @param compacted entries up to this index may have been dropped
 */
record RecoveryCheck(List<LogModel> allowed, List<LogModel> overwritten, long compacted) {
    /** Returns {@code found} if it equals an allowed log, apart from compacted entries; otherwise empty. */
    Optional<LogModel> match(LogModel found) {
        for (LogModel candidate : allowed) {
            if (isBaseOf(candidate, found.base())
                    && candidate.from(found.base().index()).equals(found)) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    private boolean isBaseOf(LogModel candidate, LogId base) {
        return mayBeginAfter(candidate, base.index())
                && candidate.idAt(base.index()).equals(base);
    }

    private boolean mayBeginAfter(LogModel candidate, long index) {
        long most = Math.min(compacted, candidate.last().index());
        return index >= candidate.base().index()
                && index <= Math.max(candidate.base().index(), most);
    }

    /** Describes, for a failure message, which guarantee the recovered log {@code found} violates. */
    String explain(LogModel found) {
        String finding = base(found);
        if (finding == null) {
            finding = hardState(found);
        }
        if (finding == null) {
            finding = changedEntry(found);
        }
        if (finding == null) {
            finding = entries(found);
        }
        return finding + "\n  found:        " + found + "\n  acknowledged: " + allowed.getFirst() + "\n  last written: "
                + allowed.getLast();
    }

    private @Nullable String base(LogModel found) {
        LogId base = found.base();
        if (allowed.stream().anyMatch(each -> isBaseOf(each, base))) {
            return null;
        }
        LogModel acknowledged = allowed.getFirst();
        if (base.index() < acknowledged.base().index()) {
            return "entries that a reset or a compaction dropped have come back: the log begins after " + base;
        }
        boolean mayBeginThere = allowed.stream().anyMatch(each -> mayBeginAfter(each, base.index()));
        long needed = Math.max(acknowledged.base().index(), compacted) + 1;
        return mayBeginThere
                ? "the term of the log's base is wrong: the log begins after " + base + ", which was never written"
                : "compaction has dropped an entry that is still needed: index " + needed + " is gone";
    }

    private @Nullable String hardState(LogModel found) {
        boolean isKnown = allowed.stream().anyMatch(each -> each.hardState().equals(found.hardState()));
        if (isKnown) {
            return null;
        }
        List<LogModel> all = new ArrayList<>(overwritten);
        all.addAll(allowed);
        boolean wasWritten = all.stream().anyMatch(each -> each.hardState().equals(found.hardState()));
        return wasWritten
                ? "an acknowledged term and vote is lost: expected "
                        + allowed.getFirst().hardState() + ", found " + found.hardState()
                : "term and vote were not written atomically: " + found.hardState() + " combines two writes";
    }

    /** Describes the first entry that has the term and index of a written one, but was never written as it is. */
    private @Nullable String changedEntry(LogModel found) {
        for (LogEntry entry : found.entries()) {
            List<LogEntry> written = allowed.stream()
                    .flatMap(each -> Stream.ofNullable(each.entry(entry.index())))
                    .filter(each -> each.term() == entry.term())
                    .toList();
            if (!written.isEmpty() && !written.contains(entry) && !isOverwritten(entry)) {
                return EntryComparison.difference(written.getFirst(), entry);
            }
        }
        return null;
    }

    private String entries(LogModel found) {
        if (found.last().term() > found.hardState().term()) {
            return "an entry is durable without the term and vote that were written with it or before it: the last "
                    + "entry is "
                    + found.last() + ", and the term is " + found.hardState().term();
        }
        List<LogModel> ofThatTime = allowed.stream()
                .filter(each -> each.hardState().equals(found.hardState()))
                .toList();
        for (LogEntry entry : allowed.getFirst().after(found.base().index())) {
            boolean isSafe = ofThatTime.stream().allMatch(each -> entry.equals(each.entry(entry.index())));
            if (isSafe && !entry.equals(found.entry(entry.index()))) {
                return lost(entry, found.entry(entry.index()));
            }
        }
        for (LogEntry entry : found.entries()) {
            if (ofThatTime.stream().noneMatch(each -> entry.equals(each.entry(entry.index())))) {
                return isOverwritten(entry)
                        ? "an entry that was truncated has come back: " + entry
                        : "the log contains an entry that was not written: " + entry;
            }
        }
        return "the log contains a later write without an earlier one";
    }

    private String lost(LogEntry entry, @Nullable LogEntry instead) {
        String start = "an acknowledged entry is lost: index " + entry.index();
        if (instead == null) {
            return start + " is missing, expected " + entry.id();
        }
        return isOverwritten(instead)
                ? "an entry that was truncated has come back: " + EntryComparison.difference(entry, instead)
                : start + ": " + EntryComparison.difference(entry, instead);
    }

    private boolean isOverwritten(LogEntry entry) {
        return overwritten.stream().anyMatch(each -> entry.equals(each.entry(entry.index())));
    }
}
