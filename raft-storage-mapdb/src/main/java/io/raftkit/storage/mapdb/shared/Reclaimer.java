package io.raftkit.storage.mapdb.shared;

import io.raftkit.error.StorageException;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.segment.SegmentFiles;
import io.raftkit.store.SharedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Frees the oldest segment, a step at a time, so that all files stay under twice the live bytes plus three segments.
 * Only the oldest is ever freed: a truncation or removal record must outlive the entries that it deletes, or recovery
 * would bring those entries back.
 *
 * <p>Entries may fit so badly into segments that copying gains nothing. After a whole round (one pass over all
 * segments) without success, copying therefore pauses until the log has changed enough.
 */
final class Reclaimer {
    /** Copying is done in small steps, because a log write may have to wait for one step. */
    private static final long SMALLEST_STEP = 1 << 18;

    private static final long LARGEST_STEP = 1 << 24;

    /** Bytes to copy for each byte written. One is needed to keep up; two leaves a margin. */
    private static final int COPIES_PER_BYTE = 2;

    /** A segment is freed immediately if at most 1/64 of it is live. */
    private static final int NEGLIGIBLE = 64;

    /** A replica whose log is at least 1/4 of a segment is asked to compact when its entries have to be copied. */
    private static final int LARGE = 4;

    private final SharedWriter writer;
    private final SegmentFiles files;
    private final Replicas replicas;
    private final SharedSegments segments;
    private final MapDbOptions options;
    private final SharedDisk.Events events;
    private @Nullable Evacuation evacuation;

    /**
     * The number of the segment that was active when the current pass over all segments began; 0 while no copying is
     * needed.
     */
    private long roundEnd;

    /** The bytes that replicas have written or dropped since the current pass over all segments began. */
    private long changedInRound;

    private long writtenSinceStep;

    Reclaimer(
            SharedWriter writer,
            SegmentFiles files,
            Replicas replicas,
            MapDbOptions options,
            SharedDisk.Events events) {
        this.writer = writer;
        this.files = files;
        this.replicas = replicas;
        this.segments = replicas.segments();
        this.options = options;
        this.events = events;
    }

    /** Notes that replicas have written or dropped entries. */
    void changed(long written, long dropped) {
        changedInRound += written + dropped;
        writtenSinceStep = written;
    }

    /**
     * Does one step, if any is due: copies live data out of the oldest segment, removes that segment, or deletes a file
     * that was kept for reuse. Returns whether it did a step.
     *
     * @param isShort whether the disk is short of space: copying then starts as soon as it can free half a segment
     */
    boolean step(boolean isShort) throws IOException {
        if (segments.hasSealed() && (evacuation != null || isDue(isShort))) {
            evacuate();
            return true;
        }
        if (files.hasSpares() && files.waitingFiles() > 1 && excess(files.waitingFiles()) > 0) {
            writer.deleteSpare();
            return true;
        }
        return false;
    }

    /** The bytes by which the files exceed the size limit, counting {@code waitingFiles} files for future segments. */
    private long excess(int waitingFiles) {
        long live = segments.liveBytes();
        long limit = 2 * live - live / 8; // less than twice, because the live bytes are in part estimated
        return segments.sealedBytes() + (waitingFiles - 2L) * options.segmentBytes() - limit;
    }

    private boolean isDue(boolean isShort) {
        long live = segments.liveBytes();
        long half = options.segmentBytes() / 2;
        if (segments.oldestLiveBytes() <= options.segmentBytes() / NEGLIGIBLE
                || writer.verifier().damage().isPresent()) {
            return true;
        }
        long garbage = segments.sealedBytes() + writer.active().tail() - live;
        if (excess(1) <= 0 && !(isShort && garbage >= half)) {
            roundEnd = isShort ? roundEnd : 0;
            return false;
        }
        if (segments.oldest().frame().number() > roundEnd) {
            if (roundEnd != 0 && changedInRound < (isShort ? half / 8 : Math.max(half, live / 2))) {
                return false;
            }
            roundEnd = writer.active().file().frame().number();
            changedInRound = 0;
        }
        return true;
    }

    private void evacuate() throws IOException {
        Evacuation current = evacuation == null ? begin() : evacuation;
        evacuation = null; // stays null if the write fails, so that the evacuation starts over
        long step = Math.min(LARGEST_STEP, Math.max(SMALLEST_STEP, COPIES_PER_BYTE * writtenSinceStep));
        writtenSinceStep = 0;
        List<Section> sections = next(current, Math.min(step, writer.active().room(true)) - SharedBatch.FRAME_BYTES);
        if (!sections.isEmpty()) {
            long length = SharedWriter.length(sections);
            try {
                writer.fit(length, true);
            } catch (NoSpaceException e) {
                writer.fit(length, false); // takes the bytes reserved for votes, to free a whole segment
            }
            writer.write(sections);
        }
        if (current.current() != null || !replicas.unsaved().isEmpty()) {
            evacuation = current;
            return;
        }
        int waiting = files.waitingFiles();
        // excess() still counts the oldest segment, and its file takes the same space if it is kept for reuse.
        writer.removeOldest(options.reuseSegments() && (waiting == 0 || excess(waiting) <= 0));
        events.spaceFreed();
    }

    private Evacuation begin() {
        Evacuation begun = new Evacuation(replicas, segments.oldest().frame().number());
        if (segments.oldestLiveBytes() > options.segmentBytes() / NEGLIGIBLE) {
            begun.largerThan(options.segmentBytes() / LARGE)
                    .forEach(replica -> events.shouldCompact(replica.state().group()));
        }
        return begun;
    }

    /** Reads the next sections to copy. If entries are unreadable, asks their node to compact, and rethrows. */
    private List<Section> next(Evacuation current, long maxBytes) {
        try {
            return current.next(maxBytes);
        } catch (StorageException e) {
            events.shouldCompact(
                    Objects.requireNonNull(current.current()).state().group());
            throw e;
        }
    }
}
