package io.raftkit.storage.mapdb;

import io.raftkit.error.DamagedLogException;
import io.raftkit.storage.mapdb.format.GroupFormat;
import io.raftkit.storage.mapdb.format.GroupReader;
import io.raftkit.storage.mapdb.format.SegmentHeader;
import io.raftkit.storage.mapdb.format.Window;
import io.raftkit.storage.mapdb.inspection.Loss;
import java.util.List;
import java.util.Optional;

/** Verifies the groups of a segment, one after the other, and applies them to a {@link Replay}. */
final class SegmentScan {
    private final Segment segment;
    private final Replay replay;
    private final GroupReader reader;
    private long lastGroupAt;
    private long tail = SegmentHeader.BYTES;

    SegmentScan(Segment segment, Replay replay) {
        this.segment = segment;
        this.replay = replay;
        this.reader = reader(segment);
        replay.add(segment);
    }

    static GroupReader reader(Segment segment) {
        SegmentHeader header = segment.header();
        Window window = Window.passing(segment.volume(), header.groupsEnd());
        return new GroupReader(window, header.incarnation(), header.number());
    }

    /**
     * Continues reading at least up to {@code offset}.
     *
     * @return whether there may be more groups
     * @throws DamagedLogException if a group does not follow the one before
     */
    boolean readTo(long offset) {
        while (tail < offset) {
            Optional<GroupFormat.Link> link = reader.at(tail);
            if (link.isEmpty()) {
                return false;
            }
            try {
                replay.apply(link.get(), tail);
            } catch (IllegalStateException e) {
                throw damage(String.valueOf(e.getMessage()));
            }
            lastGroupAt = tail;
            tail += link.get().length();
        }
        return true;
    }

    /**
     * Checks that the next segment, with header {@code next}, continues the log after the last group.
     *
     * @throws DamagedLogException if groups are missing in between
     */
    void checkEnd(SegmentHeader next) {
        if (!replay.isFollowedBy(next)) {
            throw damage(Loss.between(replay.last(), next.base()));
        }
    }

    private DamagedLogException damage(String what) {
        return new DamagedLogException(new LogReport.Damage(segment.path(), tail, what).toString(), List.of());
    }

    Segment segment() {
        return segment;
    }

    /** Offset of the last group that was read; 0 if there is none. */
    long lastGroupAt() {
        return lastGroupAt;
    }

    /** Offset after that group. */
    long tail() {
        return tail;
    }
}
