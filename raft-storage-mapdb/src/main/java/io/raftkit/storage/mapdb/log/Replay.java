package io.raftkit.storage.mapdb.log;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.format.SegmentHeader;
import io.raftkit.storage.mapdb.segment.Chain;
import org.jspecify.annotations.Nullable;

/** Applies the batches that recovery reads, one after the other, and so rebuilds the state of the log. */
final class Replay {
    private final Segments segments = new Segments();
    private final SegmentHeader oldest;
    private final RecoveredLog.Scan scan;
    private Chain chain;
    private LogId last;
    private HardState hardState;

    /** Starts with the state in the header of the oldest segment. */
    Replay(SegmentHeader oldest, @Nullable Incarnation former) {
        this.oldest = oldest;
        scan = new RecoveredLog.Scan(oldest.incarnation(), oldest.base());
        if (former != null) {
            scan.follows(former);
        }
        scan.hardState(oldest.hardState());
        chain = oldest.chain();
        last = oldest.base();
        hardState = oldest.hardState();
    }

    void add(Segment segment) {
        segments.add(segment);
    }

    /**
     * Skips a segment without reading it, if its batches change neither the entries before it nor the term.
     *
     * <p>This holds if the log ended in the same term when the next segment began, and not earlier: two logs with the
     * same entry are equal up to there (§5.3).
     *
     * <pre>
     *   segment 7   begins after 100@3      no term begins in it: skipped
     *   segment 8   begins after 180@3      read
     *   segment 9   begins after 250@4
     * </pre>
     *
     * @return whether the segment was skipped; never for the oldest segment, in which the log may have been reset
     */
    boolean skip(Segment segment, SegmentHeader next) {
        LogId end = next.base();
        if (segment.header().equals(oldest) || end.term() != last.term() || end.index() < last.index()) {
            return false;
        }
        scan.skipTo(end);
        scan.hardState(next.hardState());
        segments.add(segment);
        segment.skippedTo(next);
        chain = next.chain();
        last = end;
        hardState = next.hardState();
        return true;
    }

    /** Whether a segment with this header continues the log. */
    boolean isFollowedBy(SegmentHeader header) {
        return header.chain().equals(chain) && header.base().equals(last);
    }

    /**
     * Applies the next batch.
     *
     * @throws IllegalStateException if it does not follow the last one
     */
    void apply(BatchFormat.Link link, long offset) {
        Batch batch = link.batch();
        LogId after = batch.after();
        if (!link.previous().equals(chain)) {
            throw new IllegalStateException(
                    "batch " + link.chain().sequence() + " does not continue the preceding batch " + chain.sequence());
        }
        boolean fits = batch.reset() || after.index() < last.index() || after.equals(last);
        if (!fits) {
            throw new IllegalStateException(
                    "the log ends at " + last + ", but the next batch continues after " + after);
        }
        if (batch.reset() || after.index() < segments.base().index()) {
            scan.reset(after);
        } else {
            scan.truncateAfter(after.index());
        }
        scan.hardState(batch.hardState());
        for (LogEntry entry : batch.entries()) {
            scan.append(detached(entry));
        }
        segments.apply(batch, Math.toIntExact(offset + link.headerBytes()));
        chain = link.chain();
        last = batch.last();
        hardState = batch.hardState();
    }

    /**
     * Copies the payload of configurations: {@link #scan} keeps configuration entries, and their bytes belong to a
     * reused buffer.
     */
    private static LogEntry detached(LogEntry entry) {
        return entry.type() == EntryType.CONFIGURATION
                ? LogEntry.of(
                        entry.id(),
                        entry.type(),
                        entry.timestamp(),
                        Bytes.wrap(entry.payload().toByteArray()))
                : entry;
    }

    Segments segments() {
        return segments;
    }

    Chain chain() {
        return chain;
    }

    /** The end of the log. */
    LogId last() {
        return last;
    }

    HardState hardState() {
        return hardState;
    }

    RecoveredLog finish() {
        return scan.finish();
    }
}
