package io.raftkit.storage.mapdb.log;

import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.format.SegmentHeader;
import io.raftkit.storage.mapdb.segment.SegmentFile;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A segment file, and the entries in it that are still part of the log.
 *
 * <p>Its state is guarded by {@link Segments}.
 */
final class Segment {
    private final SegmentFile file;
    private final SegmentHeader header;
    private SparseIndex index = new SparseIndex();
    private LogId floor;

    /** The header of the next segment, if recovery has skipped this one. */
    private @Nullable SegmentHeader next;

    /** The index of the last entry while the segment is {@linkplain #isUnread unread}; -1 once it has been read. */
    private long unreadEnd = -1;

    Segment(SegmentFile file, SegmentHeader header) {
        this.file = file;
        this.header = header;
        this.floor = header.base();
    }

    SegmentFile file() {
        return file;
    }

    SegmentHeader header() {
        return header;
    }

    SparseIndex index() {
        return index;
    }

    /** The entry before the first one in this segment. Lower than the header's base if a truncation went below that. */
    LogId floor() {
        return floor;
    }

    /** Index of the last entry in this segment, {@code floor().index()} if there is none. */
    long lastIndex() {
        return isUnread() ? unreadEnd : floor.index() + index.size();
    }

    /** Removes all entries; the next one follows {@code after}. */
    void restart(LogId after) {
        floor = after;
        index.truncate(0);
        unreadEnd = isUnread() ? after.index() : -1;
    }

    /** Removes the entries after index {@code last}. */
    void truncateAfter(long last) {
        if (isUnread()) {
            unreadEnd = Math.min(unreadEnd, last);
        } else {
            index.truncate((int) Math.min(index.size(), last - floor.index()));
        }
    }

    /** Whether recovery skipped the segment and it is still not scanned, so its entries' offsets are unknown. */
    boolean isUnread() {
        return unreadEnd >= 0;
    }

    /** Marks the segment as skipped by recovery. It holds the entries up to {@code following.base()}. */
    void skippedTo(SegmentHeader following) {
        next = following;
        unreadEnd = following.base().index();
    }

    /** The header of the next segment; available only if recovery skipped this segment. */
    SegmentHeader next() {
        return Objects.requireNonNull(next);
    }

    /**
     * Adopts the index of {@code read}, a scanned copy of this segment, without the entries that later segments
     * replaced.
     */
    void read(Segment read) {
        long last = unreadEnd;
        unreadEnd = -1;
        if (last > floor.index()) {
            floor = read.floor;
            index = read.index;
            truncateAfter(last);
            index.trim();
        }
    }
}
