package io.raftkit.storage.mapdb.log;

import io.raftkit.error.DamagedLogException;
import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.storage.mapdb.files.RootCause;
import io.raftkit.storage.mapdb.segment.SegmentVerifier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the segments that {@link Recovery} skipped, and builds their indexes. A segment is scanned on demand when
 * one of its entries is read. The others are scanned in pieces on the disk loop, the newest first.
 *
 * <p>The durable state machine has already applied their entries. If a segment is damaged, it and all earlier ones are
 * hidden from readers, and the node compacts its log.
 */
final class SkippedSegments {
    private static final Log LOG = Log.of(SkippedSegments.class);
    private static final int PIECE_BYTES = 1 << 20;

    /** The pause after each piece, as a multiple of the time that the piece took. */
    private static final int PAUSE_FACTOR = 9;

    private static final long REPORT_NANOS = 1_000_000_000L;

    private final Segments segments;
    private final SegmentVerifier verifier;
    private final LogStore.Context context;

    /** The segment that the disk loop is scanning; null between segments. */
    private @Nullable Reading current;

    private record Reading(Segment segment, SegmentScan scan) {
        /** Starts a scan of the segment. The index is built in a copy of the {@link Segment} until it is complete. */
        static Reading of(Segment segment) {
            Segment copy = new Segment(segment.file(), segment.header());
            return new Reading(segment, new SegmentScan(copy, new Replay(segment.header(), null)));
        }
    }

    SkippedSegments(Segments segments, SegmentVerifier verifier, LogStore.Context context) {
        this.verifier = verifier;
        this.segments = segments;
        this.context = context;
    }

    /** Scans all skipped segments in the background, if there are any. */
    void start() {
        if (segments.newestUnread().isPresent()) {
            context.disk().execute(this::readNextPiece);
        }
    }

    private void readNextPiece() {
        EventLoop disk = context.disk();
        if (current == null) {
            current = segments.newestUnread().map(Reading::of).orElse(null);
        }
        // Checked after choosing the next segment, because a reader on another thread may find damage meanwhile.
        if (segments.hasLost()) {
            context.listener().unreadable();
            disk.schedule(REPORT_NANOS, this::readNextPiece);
            return;
        }
        Reading reading = current;
        if (reading != null) {
            long begun = disk.nanoTime();
            current = readTo(reading, reading.scan().end().tail() + PIECE_BYTES) ? reading : null;
            disk.schedule(PAUSE_FACTOR * (disk.nanoTime() - begun), this::readNextPiece);
        }
    }

    /** Scans a segment now, on any thread. Afterwards its entries are readable, or hidden if it is damaged. */
    synchronized void read(Segment segment) {
        readTo(Reading.of(segment), Long.MAX_VALUE);
    }

    /** Continues reading at least up to {@code offset}, and returns whether there is more to read. */
    private boolean readTo(Reading reading, long offset) {
        Segment segment = reading.segment();
        if (!segments.acquireUnread(segment)) {
            return false;
        }
        try {
            if (reading.scan().readTo(offset)) {
                return true;
            }
            reading.scan().checkEnd(segment.next());
            segments.read(segment, reading.scan().segment());
        } catch (RuntimeException e) {
            lose(segment, e);
        } finally {
            segment.file().release();
        }
        return false;
    }

    private void lose(Segment segment, RuntimeException cause) {
        String description = cause instanceof DamagedLogException
                ? String.valueOf(cause.getMessage())
                : segment.file().path() + " cannot be read: " + RootCause.of(cause);
        if (segments.lose(segment)) {
            verifier.found(segment.file(), description);
            LOG.error(
                    "{}/{}: {}. The state on disk contains these entries, so the node continues, and compacts its log."
                            + " Replace the disk if it has errors",
                    context.group(),
                    context.self(),
                    description);
        }
    }
}
