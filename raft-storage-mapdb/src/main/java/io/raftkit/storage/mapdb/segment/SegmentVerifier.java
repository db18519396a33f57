package io.raftkit.storage.mapdb.segment;

import io.raftkit.damage.DamageRecord;
import io.raftkit.error.DamagedLogException;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.phrases.Log;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scans an open log for corruption that would prevent the next startup. The report is cleared when compaction removes
 * the corrupt segments.
 */
public final class SegmentVerifier extends DamageRecord {
    private static final Log LOG = Log.of(SegmentVerifier.class);

    private final Supplier<List<SegmentFile>> segments;
    private final Batches batches;

    /** Guarded by this. */
    private final Set<SegmentFile> damaged = new HashSet<>();

    /** The format of batches. */
    public interface Batches {
        /** Returns a function from an offset to the length of the intact batch there, or to 0 if there is none. */
        LongUnaryOperator lengthsIn(Window window, SegmentFrame frame);
    }

    /** Creates a verifier. {@code segments} lists the log's segments, oldest first, and may be called on any thread. */
    public SegmentVerifier(StoreDirectory directory, Supplier<List<SegmentFile>> segments, Batches batches) {
        super(directory.path());
        this.segments = segments;
        this.batches = batches;
    }

    /** Reports corruption in a segment, unless compaction has already removed the segment. */
    public synchronized void found(SegmentFile file, String description) {
        if (!file.isRetired()) {
            damaged.add(file);
            file.foundDamaged();
            report(description);
        }
    }

    /**
     * If a segment that was removed from the log is corrupt, tries to keep its file in a {@code damaged-N} directory,
     * and returns true: the file must then not be reused.
     */
    public synchronized boolean keepIfDamaged(SegmentFile retired) {
        if (!damaged.remove(retired)) {
            return false;
        }
        try {
            keepAside(List.of(retired.path()));
        } catch (IOException e) { // not fatal: a snapshot or the state on disk covers the entries
            LOG.warn(
                    "cannot keep the damaged segment {} for inspection; its entries are no longer needed: {}",
                    retired.path(),
                    e.getMessage());
        }
        repaired();
        damaged.forEach(other -> report(other.path() + " is damaged"));
        return true;
    }

    @Override
    public Pass begin() {
        return new Reading(segments.get());
    }

    private final class Reading implements Pass {
        private final List<SegmentFile> files;
        private int current;
        private long offset = SegmentFrame.HEADER_BYTES;
        private long count;

        Reading(List<SegmentFile> files) {
            this.files = files;
        }

        @Override
        public long next() {
            if (current == files.size()) {
                return -1;
            }
            SegmentFile file = files.get(current);
            long begin = offset;
            boolean hasMore = false;
            if (file.tryToAcquire()) {
                try {
                    hasMore = readPiece(
                            file,
                            current + 1 < files.size()
                                    ? files.get(current + 1).frame().chain()
                                    : null);
                } catch (DamagedLogException e) {
                    found(file, String.valueOf(e.getMessage()));
                } finally {
                    file.release();
                }
            }
            long read = offset - begin;
            if (!hasMore) {
                current++;
                offset = SegmentFrame.HEADER_BYTES;
                count = 0;
            }
            return read;
        }

        /**
         * Verifies the next piece of a segment, and returns whether more of it remains.
         *
         * @param last the segment's last batch if the segment is sealed; otherwise null
         */
        private boolean readPiece(SegmentFile file, @Nullable Chain last) {
            SegmentFrame frame = file.frame();
            long end = last == null ? file.durableEnd() : frame.batchesEnd();
            LongUnaryOperator lengths = batches.lengthsIn(Window.passing(file.volume(), end), frame);
            // Stop a little before the end of the window's buffer, so that a piece usually needs only one read.
            long pause = offset + Window.BYTES - Window.BYTES / 8;
            while (last == null ? offset < end : frame.chain().sequence() + count < last.sequence()) {
                if (offset >= pause) {
                    return true;
                }
                long length = lengths.applyAsLong(offset);
                if (length == 0) {
                    throw file.damage(offset, "a durable batch cannot be read");
                }
                offset += length;
                count++;
            }
            if (last != null && !Seal.isIntact(file.volume(), frame, last)) {
                throw file.damage(frame.sealAt(), Seal.MISSING);
            }
            checkHeader(file);
            return false;
        }

        private static void checkHeader(SegmentFile file) {
            byte[] header = new byte[SegmentFrame.HEADER_BYTES];
            file.volume().getData(0, header, 0, header.length);
            try {
                SegmentFrame.decode(header);
            } catch (CorruptRecordException e) {
                throw file.damage(0, String.valueOf(e.getMessage()));
            }
        }
    }
}
