package io.raftkit.storage.mapdb.shared;

import io.raftkit.storage.mapdb.segment.SegmentFile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The segments of a shared log, oldest first, and the live bytes in each: those that must be written again before it
 * can be deleted. Readers may call {@link #file} and {@link #files} on any thread; other calls come one at a time.
 */
final class SharedSegments {
    private static final class Counted {
        final SegmentFile file;
        long liveBytes;

        Counted(SegmentFile file) {
            this.file = file;
        }
    }

    /** The segments, oldest first. The list is immutable and replaced on each change, so any thread can read it. */
    private volatile List<Counted> segments = List.of();

    private long fileBytes;
    private final AtomicLong liveBytes = new AtomicLong();

    void add(SegmentFile file) {
        List<Counted> more = new ArrayList<>(segments);
        more.add(new Counted(file));
        segments = more;
        fileBytes += file.frame().size();
    }

    /** Removes the oldest segment from the log, and leaves its file to the caller. */
    SegmentFile retireOldest() {
        SegmentFile oldest = oldest();
        if (oldestLiveBytes() != 0 || !hasSealed()) {
            throw new IllegalStateException(oldest.path() + " is still needed: " + oldestLiveBytes() + " live bytes");
        }
        segments = new ArrayList<>(segments.subList(1, segments.size()));
        fileBytes -= oldest.frame().size();
        oldest.retire();
        return oldest;
    }

    SegmentFile file(long number) {
        return get(number).file;
    }

    List<SegmentFile> files() {
        return segments.stream().map(counted -> counted.file).toList();
    }

    private Counted get(long number) {
        List<Counted> now = segments;
        return now.get((int) (number - now.getFirst().file.frame().number()));
    }

    SegmentFile oldest() {
        return segments.getFirst().file;
    }

    /** Whether there is a segment before the active one. */
    boolean hasSealed() {
        return segments.size() > 1;
    }

    void addLive(long segment, long bytes) {
        get(segment).liveBytes += bytes;
        liveBytes.addAndGet(bytes);
    }

    /** The live bytes of all segments. May be called from any thread. */
    long liveBytes() {
        return liveBytes.get();
    }

    long oldestLiveBytes() {
        return segments.getFirst().liveBytes;
    }

    /** Size of the segments before the active one. */
    long sealedBytes() {
        return fileBytes - segments.getLast().file.frame().size();
    }

    /** Releases all segments. */
    void close() {
        segments.forEach(segment -> segment.file.release());
    }
}
