package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.segment.SegmentFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of one replica. Recovery and the running log build it in the same way, by applying
 * {@link Section}s.
 *
 * <p>The oldest segment may start at any point in a replica's history. Each entry's newest record is in the log, and so
 * are all later truncations, because segments are deleted oldest first. So the sections that are left give the same
 * entries as all sections would, and the newest {@link Section.State} tells where they begin.
 *
 * <p>Changes come one at a time. Its monitor guards the state against readers, and is never held during I/O.
 */
final class Replica {
    /** Extra bytes counted as live for each replica, to approximate the overhead of copying its entries. */
    private static final int COPY_OVERHEAD = 64;

    private final int number;
    private final SharedSegments segments;
    private final RunIndex index;
    private Section.@Nullable State state;
    private HardState hardState = HardState.INITIAL;
    private LogId last = LogId.ZERO;

    /** The number of the segment with this replica's newest {@link Section.State}; 0 if there is none. */
    private long stateSegment;

    private int stateBytes;

    Replica(int number, SharedSegments segments) {
        this.number = number;
        this.segments = segments;
        this.index = new RunIndex(segments);
    }

    int number() {
        return number;
    }

    /** Whether a {@link Section.State} of this replica was applied, and the replica was not removed since. */
    synchronized boolean exists() {
        return stateSegment != 0;
    }

    synchronized Section.State state() {
        return Objects.requireNonNull(state);
    }

    synchronized HardState hardState() {
        return hardState;
    }

    synchronized LogId last() {
        return last;
    }

    synchronized long entryBytes() {
        return index.bytes();
    }

    synchronized boolean hasStateIn(long segment) {
        return stateSegment == segment;
    }

    /** See {@link RunIndex#firstIn}. */
    synchronized RunIndex.@Nullable Span firstIn(long segment, long after, long maxBytes) {
        return index.firstIn(segment, after, maxBytes);
    }

    /** The {@link Run} with the entry at index {@code at}, which must be in the log. */
    synchronized Run runWith(long at) {
        return index.get(index.find(at));
    }

    /** The index of the first missing entry; 0 if the replica's log is complete. */
    synchronized long firstMissing() {
        long next = index.firstMissing(state().base().index());
        return next > last.index() ? 0 : next;
    }

    /** A {@link Section} that holds the current {@link Section.State}, and changes no entries. */
    synchronized Section stateSection() {
        return new Section(number, Section.Kind.WRITE, new Batch(last, false, hardState, List.of()), state());
    }

    /** Applies a durable {@link Section}, whose entries begin at {@code offset} in {@code segment}. */
    synchronized void apply(Section section, long segment, int offset) {
        Batch change = section.change();
        switch (section.kind()) {
            case WRITE -> {
                index.write(change, segment, offset);
                hardState = change.hardState();
                last = change.last();
            }
            case COPY -> index.move(change, segment, offset);
            case REMOVAL -> {
                index.dropUpTo(Long.MAX_VALUE);
                placeState(0, 0);
            }
        }
        Section.State written = section.state();
        if (written != null) {
            state = written;
            index.dropUpTo(written.base().index());
            placeState(segment, SectionFormat.headerBytes(section) + COPY_OVERHEAD);
        }
    }

    private void placeState(long segment, int bytes) {
        if (stateSegment != 0) {
            segments.addLive(stateSegment, -stateBytes);
        }
        if (segment != 0) {
            segments.addLive(segment, bytes);
        }
        stateSegment = segment;
        stateBytes = bytes;
    }

    /**
     * Drops the entries up to {@code base}, in memory only. A crash undoes this until the next {@link Section.State} is
     * written.
     */
    synchronized void compact(LogId base) {
        state = new Section.State(state().group(), state().incarnation(), base);
        index.dropUpTo(base.index());
    }

    /** See {@code LogStore.read}. Truncations that happen meanwhile are for the caller to notice. */
    List<LogEntry> read(long after, long upTo, long maxBytes) {
        EntryReader reader = new EntryReader(this, after, upTo, maxBytes);
        for (EntryReader.Piece piece = plan(reader); piece != null; piece = plan(reader)) {
            reader.read(piece);
        }
        return reader.entries();
    }

    /**
     * Chooses the next piece to read and acquires its file; null if the read is complete. The monitor keeps the
     * {@link Run}s in the index meanwhile, so their segment cannot be removed before it is acquired.
     */
    private synchronized EntryReader.@Nullable Piece plan(EntryReader reader) {
        List<Run> runs = reader.nextRuns(index);
        if (runs.isEmpty()) {
            return null;
        }
        SegmentFile file = segments.file(runs.getFirst().segment());
        file.acquire();
        return new EntryReader.Piece(file, runs);
    }

    /** The entry at {@code at}, which must be in the log. */
    LogEntry entry(long at) {
        return read(at - 1, at, 0).getFirst();
    }

    /**
     * Summarizes the log for a starting node. Reads only the entries that may start a term or hold a configuration
     * (landmarks), and the last entry. The log must not change meanwhile.
     */
    RecoveredLog summary() {
        RecoveredLog.Scan scan = new RecoveredLog.Scan(state().incarnation(), state().base());
        scan.hardState(hardState());
        long term = state().base().term();
        for (long at : landmarks()) {
            LogEntry entry = entry(at);
            scan.skipTo(new LogId(term, at - 1));
            // A copy: the entry may share a larger array.
            scan.append(LogEntry.of(entry.id(), entry.type(), entry.timestamp(), entry.payload()));
            term = entry.term();
        }
        return scan.finish();
    }

    private synchronized List<Long> landmarks() {
        List<Long> found = new ArrayList<>();
        for (int i = 0; i < index.size(); i++) {
            Run run = index.get(i);
            if (run.isLandmark() && run.first() < last.index()) {
                found.add(run.first());
            }
        }
        if (index.size() > 0) {
            found.add(last.index());
        }
        return found;
    }
}
