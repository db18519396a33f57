package io.raftkit.storage.mapdb.segment;

import io.raftkit.error.DamagedLogException;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.phrases.Log;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.files.Identity;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.mapdb.volume.Volume;

/**
 * Opens the segments of a log, and repairs its end after a crash. The caller reads the batches in between. Damage is a
 * {@link DamagedLogException}, and is found before any file changes.
 *
 * <p>A batch is written only after the one before it is durable. So a torn write is always the last one in the active
 * segment. It was never acknowledged, and recovery removes it. If the {@link Tail} shows that an invalid batch had been
 * durable, it is damaged: recovery refuses the log without changes. It also refuses a log that ends with a sealed
 * segment, because the next segment was durable before the seal. A last batch that only looks corrupt is removed too,
 * and recorded as a {@link DroppedWrite}.
 */
public final class SegmentRecovery {
    private static final Log LOG = Log.of(SegmentRecovery.class);

    private final StoreDirectory directory;
    private final Opener files;
    private final Identity identity;
    private final List<SegmentFile> opened = new ArrayList<>();

    public SegmentRecovery(StoreDirectory directory, Opener files, Identity identity) {
        this.directory = directory;
        this.files = files;
        this.identity = identity;
    }

    /** Opens the file of a segment. */
    public interface Opener {
        Volume open(Path file, boolean readOnly, long size);
    }

    /** Decodes the header of a segment. */
    public interface Decoder<T> {
        T decode(byte[] header) throws CorruptRecordException;
    }

    /**
     * The end of the readable batches of a segment.
     *
     * @param lastBatchAt offset of the last one; 0 if there is none
     * @param tail offset after it
     * @param last the last batch of the log up to there
     */
    public record End(SegmentFile segment, long lastBatchAt, long tail, Chain last) {
        /** The sequence number of the batch that the segment's {@link DurableMark} names; -1 if it has no mark. */
        public long marked() {
            return DurableMark.read(segment.volume(), segment.frame());
        }
    }

    /**
     * The numbers of the segments, ascending. Throws {@link DamagedLogException} if there are none or there is a gap.
     */
    public List<Long> numbers() throws IOException {
        List<Long> numbers = directory.segmentNumbers();
        if (numbers.isEmpty()) {
            throw new DamagedLogException(directory + " has an identity but no segments", List.of());
        }
        for (int i = 1; i < numbers.size(); i++) {
            long expected = numbers.get(i - 1) + 1;
            if (numbers.get(i) != expected) {
                throw new DamagedLogException(
                        directory.segment(expected) + " is missing, but there are segments after it", List.of());
            }
        }
        return numbers;
    }

    /** Verifies that a file is complete, and is the segment that its name says. Returns its decoded header. */
    public <T> T header(long number, Decoder<T> decoder) throws IOException {
        Path file = directory.segment(number);
        long length = Files.size(file);
        if (length < SegmentFrame.HEADER_BYTES) {
            throw damage(file, 0, "it has only " + length + " bytes, and its entries are lost");
        }
        Volume volume = files.open(file, true, length);
        try {
            byte[] bytes = new byte[SegmentFrame.HEADER_BYTES];
            volume.getData(0, bytes, 0, bytes.length);
            SegmentFrame header = SegmentFrame.decode(bytes);
            if (header.number() != number || !header.incarnation().equals(identity.incarnation())) {
                throw damage(
                        file,
                        0,
                        "it is segment " + header.number() + " of incarnation " + header.incarnation() + ", not "
                                + number + " of " + identity.incarnation());
            }
            if (length < header.size()) {
                throw damage(file, length, "it had " + header.size() + " bytes, and the entries at its end are lost");
            }
            return decoder.decode(bytes);
        } catch (CorruptRecordException e) {
            throw damage(file, 0, e.getMessage() + ", and its entries cannot be read");
        } finally {
            volume.close();
        }
    }

    /** Opens a segment, and remembers it for the later checks. Call it for each segment, oldest first. */
    public SegmentFile open(SegmentFrame frame, boolean readOnly) {
        Path file = directory.segment(frame.number());
        SegmentFile segment = new SegmentFile(file, frame, files.open(file, readOnly, frame.size()));
        opened.add(segment);
        return segment;
    }

    /** Closes the segments, after recovery has failed. */
    public void release() {
        opened.forEach(SegmentFile::release);
        opened.clear();
    }

    /**
     * Checks that the last segment has no {@link Seal}, and that the earlier ones have theirs. Changes no file.
     *
     * @param torn the bytes after the last readable batch, which must not be {@linkplain Tail#isDamaged damaged}
     */
    public void check(End end, Tail torn) {
        SegmentFile active = end.segment();
        if (Seal.isBegun(active.volume(), active.frame())) {
            throw new DamagedLogException(
                    directory.segment(active.frame().number() + 1) + " is missing: " + active.path() + " is sealed,"
                            + " which proves that the next segment existed",
                    List.of());
        }
        checkSeals(end.tail() == SegmentFrame.HEADER_BYTES && torn.bytes() == 0);
    }

    /** {@linkplain #check Checks} the seals, removes temporary files and a torn write, and makes the log durable. */
    public void finish(End end, Tail torn) throws IOException {
        check(end, torn);
        directory.deleteSpares();
        directory.delete(directory.newSegment());
        directory.delete(directory.newIdentity());
        long oldest = opened.getFirst().frame().number();
        if (oldest > 1) {
            directory.deleteAgain(oldest - 1);
        }
        clearTornWrite(end.segment(), torn);
        if (end.tail() == SegmentFrame.HEADER_BYTES) {
            redoSegmentStart(end.segment(), end.last());
        }
        makeDurable(end);
    }

    /**
     * Each segment but the active one must have a {@link Seal}. The second-last may lack it if the active one is empty.
     */
    private void checkSeals(boolean isActiveEmpty) {
        for (int i = 0; i < opened.size() - 1; i++) {
            SegmentFile segment = opened.get(i);
            SegmentFile next = opened.get(i + 1);
            boolean isIntact = Seal.isIntact(
                    segment.volume(), segment.frame(), next.frame().chain());
            boolean mayBeMissing = i == opened.size() - 2 && isActiveEmpty;
            if (!isIntact && !mayBeMissing) {
                throw damage(segment.path(), segment.frame().sealAt(), Seal.MISSING);
            }
        }
    }

    /**
     * Repeats the steps that precede the first batch of a segment, because the previous process may have ended when it
     * could not make one of them durable. A later sync does not write the pages that a failed sync dropped.
     */
    private void redoSegmentStart(SegmentFile active, Chain last) throws IOException {
        if (opened.size() == 1) {
            identity.write(directory.newIdentity());
            directory.publish(directory.newIdentity(), directory.identity());
            return;
        }
        SegmentFile previous = opened.get(opened.size() - 2);
        // Rename only if sealing has not started. Even a torn seal proves that the new segment's name is durable, and a
        // crash between the two renames would then leave a log that ends with a sealed segment.
        if (!Seal.isBegun(previous.volume(), previous.frame())) {
            active.volume().close(); // Windows may refuse to rename an open file
            directory.publish(active.path(), directory.newSegment());
            directory.publish(directory.newSegment(), active.path());
            active.reopened(files.open(active.path(), false, active.frame().size()));
        }
        seal(previous, last);
    }

    private void seal(SegmentFile segment, Chain last) {
        Volume volume = files.open(segment.path(), false, segment.frame().size());
        try {
            Seal.write(volume, segment.frame(), last);
        } finally {
            volume.close();
        }
    }

    private void clearTornWrite(SegmentFile active, Tail torn) throws IOException {
        Path copy = torn.looksCorrupt() ? DroppedWrite.record(directory, active, torn) : null;
        if (torn.bytes() > 0) {
            LOG.warn(
                    "{}/{}: overwrote {} bytes with zeros at offset {} of {}: {}",
                    identity.group(),
                    identity.node(),
                    torn.bytes(),
                    torn.offset(),
                    active.path(),
                    copy != null
                            ? "the last write, which is complete but corrupt, and may have been acknowledged. Its bytes"
                                    + " are in " + copy + ". This server does not vote until another voter or an"
                                    + " operator has settled that. Check the disk"
                            : "a write that a crash interrupted before it was acknowledged");
            torn.erase(active.volume());
        }
    }

    /**
     * Syncs the log, because the node acknowledges all entries in it: the previous process may have been killed between
     * a write and its sync. After a failed sync the operating system may treat unwritten pages as clean, so the last
     * batch, or the header of a segment without batches, is written again.
     */
    private void makeDurable(End end) throws IOException {
        Volume active = end.segment().volume();
        byte[] window = new byte[Window.BYTES];
        for (long at = end.lastBatchAt(); at < end.tail(); at += window.length) {
            int count = (int) Math.min(window.length, end.tail() - at);
            active.getData(at, window, 0, count);
            active.putData(at, window, 0, count);
        }
        active.sync();
        directory.sync();
    }

    static DamagedLogException damage(Path file, long offset, String what) {
        LogReport.Damage place = new LogReport.Damage(file, offset, what);
        DamagedLogException error = new DamagedLogException(place.toString(), List.of());
        error.addSuppressed(new Found(place));
        return error;
    }

    /**
     * The file and offset of the damage that {@code error} reports. If it names no file, returns the directory with
     * offset 0.
     */
    public static LogReport.Damage place(DamagedLogException error, StoreDirectory directory) {
        for (Throwable each : error.getSuppressed()) {
            if (each instanceof Found found) {
                return found.place;
            }
        }
        return new LogReport.Damage(directory.path(), 0, String.valueOf(error.getMessage()));
    }

    /** A suppressed exception that carries the file and offset of the damage, for {@link #place} to read. */
    private static final class Found extends Exception {
        private static final long serialVersionUID = 1;

        private final transient LogReport.Damage place;

        Found(LogReport.Damage place) {
            super(place.toString(), null, false, false);
            this.place = place;
        }
    }
}
