package io.raftkit.storage.mapdb.inspection;

import io.raftkit.error.DamagedLogException.Range;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.format.BatchReader;
import io.raftkit.storage.mapdb.segment.Chain;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the readable batches of a log in which others are lost, and determines which entries are lost with them.
 *
 * <pre>
 *   batch 7   8 9 10 @2           readable
 *   batch 8   ? ? ?               damaged; only the records of 11 and 13 are intact
 *   batch 9   after 13@2 ..       so entry 12 is lost
 * </pre>
 */
public final class SurveyedLog {
    private final List<LogId> termStarts = new ArrayList<>();

    /** The runs of readable entries, in order. Lost batches may hide a reset to a far higher index. */
    private final Deque<Range> readable = new ArrayDeque<>();

    private LogId base = LogId.ZERO;
    private LogId last = LogId.ZERO;
    private HardState hardState = HardState.INITIAL;
    private @Nullable Chain chain;

    /** Begins with the first known state of the log, which then ended at {@code at}. */
    public void start(LogId at, Chain after, HardState state) {
        base = at;
        last = at;
        chain = after;
        hardState = state;
    }

    public boolean isStarted() {
        return chain != null;
    }

    public boolean isFollowedBy(Chain previous) {
        return previous.equals(chain);
    }

    /** Whether the batch {@code link} has a higher sequence number than the last known batch, or none is known. */
    public boolean isAhead(Chain link) {
        return chain == null || link.sequence() > chain.sequence();
    }

    public LogId last() {
        return last;
    }

    /** The last known batch; null before the first. */
    @Nullable
    public Chain chain() {
        return chain;
    }

    /** Skips over lost batches. After those batches, the log ended at {@code end}. */
    public void jump(LogId end, Chain after, HardState state, BatchReader.Salvage salvage) {
        // If the log still ends in the same term, no leader has truncated it meanwhile (§5.3).
        boolean isSame = end.term() == last.term() && end.index() >= last.index();
        long known = Math.max(salvage.floor(), base.index());
        long kept = isSame ? last.index() : Math.min(Math.min(known, last.index()), end.index());
        if (end.index() < base.index()) {
            reset(end);
        }
        drop(Math.max(kept, base.index()));
        for (LogEntry entry : salvage.entries()) {
            if (entry.index() > kept && entry.index() <= end.index()) {
                append(entry);
            }
        }
        note(end);
        last = end;
        chain = after;
        hardState = state;
    }

    /** Records that the last batches of the log are lost. */
    public void lose(LogId end, BatchReader.Salvage salvage) {
        jump(end, Objects.requireNonNull(chain), hardState, salvage);
    }

    /** Applies the next batch, which follows the last known one. */
    public void apply(BatchFormat.Link link) {
        Batch batch = link.batch();
        if (batch.reset() || batch.after().index() < base.index()) {
            reset(batch.after());
        } else {
            drop(batch.after().index());
        }
        last = batch.after();
        batch.entries().forEach(this::append);
        last = batch.last();
        chain = link.chain();
        hardState = batch.hardState();
    }

    private void reset(LogId at) {
        readable.clear();
        termStarts.clear();
        base = at;
    }

    private void drop(long after) {
        while (!readable.isEmpty() && readable.getLast().last() > after) {
            Range cut = readable.removeLast();
            if (cut.first() <= after) {
                readable.add(new Range(cut.first(), after));
            }
        }
        termStarts.removeIf(start -> start.index() > after);
    }

    private void append(LogEntry entry) {
        boolean continuesRun = !readable.isEmpty() && readable.getLast().last() == entry.index() - 1;
        readable.add(new Range(continuesRun ? readable.removeLast().first() : entry.index(), entry.index()));
        note(entry.id());
    }

    /** Records the term of an entry, which need not be readable. */
    private void note(LogId id) {
        long lastTerm =
                termStarts.isEmpty() ? base.term() : termStarts.getLast().term();
        if (id.index() > base.index() && id.term() > lastTerm) {
            termStarts.add(id);
        }
    }

    public LogReport.Shape shape() {
        return new LogReport.Shape(hardState, base, last, termStarts);
    }

    /** The lost entries between base and last. */
    public List<Range> unreadable() {
        List<Range> ranges = new ArrayList<>();
        long from = base.index() + 1;
        for (Range run : readable) {
            if (run.first() > from) {
                ranges.add(new Range(from, run.first() - 1));
            }
            from = Math.max(from, run.last() + 1);
        }
        if (from <= last.index()) {
            ranges.add(new Range(from, last.index()));
        }
        return ranges;
    }
}
