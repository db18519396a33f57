package io.raftkit.runtime.snapshot;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Finds the index after which the applied log is at most {@code limit} bytes long, so that compaction can keep those
 * entries for followers that lag a little. Accurate to 1/64 of the limit. Used on the apply loop.
 */
final class TrailingLog {
    private static final int MARKS = 64;

    /**
     * About how many {@link Mark}s are stored with a commit of the state on disk: fewer than in memory, to keep the
     * {@code StatePosition} small.
     */
    private static final int STORED_MARKS = 16;

    /** The minimum number of entries for a representative average size. */
    private static final int ENTRIES_FOR_AVERAGE = 10_000;

    /** The total of bytes applied up to {@code index}. */
    private record Mark(long index, long bytes) {}

    private long limit;
    private final Deque<Mark> marks = new ArrayDeque<>();
    private long bytes;
    private long firstIndex;
    private long lastIndex;

    /**
     * Whether the log before the first {@link Mark} was released for compaction, although a limit that has grown since
     * would allow it.
     */
    private boolean isCut;

    TrailingLog(long limit) {
        this.limit = limit;
    }

    /** Changes the limit. If it grows, the log has to grow first until more is kept. */
    void limitTo(long bytes) {
        limit = bytes;
        isCut |= this.bytes > limit;
        dropBeyondLimit();
    }

    /** Counts {@code moreBytes} of entries, the last of which is {@code index}. */
    void applied(long index, long moreBytes) {
        bytes += moreBytes;
        lastIndex = index;
        if (marks.isEmpty() || bytes - marks.getLast().bytes() >= limit / MARKS) {
            marks.add(new Mark(index, bytes));
        }
        dropBeyondLimit();
    }

    private void dropBeyondLimit() {
        while (!marks.isEmpty() && bytes - marks.getFirst().bytes() > limit) {
            marks.remove();
        }
    }

    /** The log up to this index is gone. */
    void droppedUpTo(long index) {
        isCut = true;
        long before = marks.isEmpty() ? bytes : marks.getFirst().bytes();
        while (!marks.isEmpty() && marks.getFirst().index() <= index) {
            before = marks.remove().bytes();
        }
        marks.addFirst(new Mark(index, before));
    }

    private boolean isWhole() {
        return !isCut && bytes <= limit;
    }

    /** The size of the counted entries that are kept. */
    long keptBytes() {
        if (isWhole()) {
            return bytes;
        }
        return marks.isEmpty() ? 0 : bytes - marks.getFirst().bytes();
    }

    /** The average size of the counted entries that are kept; {@link Long#MAX_VALUE} if there are too few. */
    long bytesPerEntry() {
        Mark first = marks.peekFirst();
        return first == null || first.index() >= lastIndex
                ? Long.MAX_VALUE
                : Math.max(1, (bytes - first.bytes()) / (lastIndex - first.index()));
    }

    /**
     * Encodes the byte counts, to be stored with a commit of the state on disk: a log store cannot compute them without
     * reading all entries.
     */
    Bytes encode() {
        ByteBuffer target = ByteBuffer.allocate(1 + (3 + 2 * marks.size()) * Long.BYTES);
        target.put((byte) (isCut ? 1 : 0)).putLong(limit).putLong(firstIndex).putLong(bytes);
        long step = keptBytes() / STORED_MARKS;
        long next = 0;
        for (Mark mark : marks) {
            if (mark.bytes() >= next) {
                target.putLong(mark.index()).putLong(mark.bytes());
                next = mark.bytes() + step + 1;
            }
        }
        return Bytes.wrap(Arrays.copyOf(target.array(), target.position()));
    }

    /** Loads the counts stored before a restart, which may be empty. Call it directly after {@link #continueAfter}. */
    void recall(Bytes encoded) {
        if (encoded.isEmpty()) {
            return;
        }
        ByteBuffer source = ByteBuffer.wrap(encoded.toByteArray());
        isCut = source.get() != 0;
        limit = Math.max(limit, source.getLong());
        firstIndex = source.getLong();
        bytes = source.getLong();
        while (source.hasRemaining()) {
            marks.add(new Mark(source.getLong(), source.getLong()));
        }
    }

    /** The entries after this index are within the limit; 0 if all are. */
    long beginsAfter() {
        if (isWhole()) {
            return Math.max(0, firstIndex - uncountedEntries());
        }
        return marks.isEmpty() ? lastIndex : marks.getFirst().index();
    }

    /**
     * Estimates how many entries up to {@link #firstIndex}, whose sizes are unknown, fit within the limit, from the
     * average size of the later entries. With too few later entries for an average, all are assumed to fit.
     */
    private long uncountedEntries() {
        long counted = lastIndex - firstIndex;
        return counted < ENTRIES_FOR_AVERAGE ? firstIndex : (long) ((double) (limit - bytes) / bytes * counted);
    }

    /** Starts again in a log that has entries up to {@code index}, whose sizes are not known. */
    void continueAfter(long index) {
        clear();
        firstIndex = index;
        lastIndex = index;
    }

    /** Starts again with an empty log. */
    void clear() {
        marks.clear();
        bytes = 0;
        isCut = false;
    }
}
