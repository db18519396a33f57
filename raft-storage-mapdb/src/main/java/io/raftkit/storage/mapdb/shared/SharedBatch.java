package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.storage.mapdb.format.BatchEncoder;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.segment.Chain;
import io.raftkit.storage.mapdb.segment.Place;
import io.raftkit.storage.mapdb.segment.SegmentWriter;
import io.raftkit.storage.mapdb.segment.Stamp;
import io.raftkit.storage.mapdb.segment.Window;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A batch of a shared log that was read, and its encoding after the fields of {@link SegmentWriter}:
 *
 * <pre>
 *   8  int    crc32c    of the place, bytes 0 to 8 and 12 to 28, the sections' headers and the records' digests
 *  24  int    replicas  how many the log has after this batch
 *  28  int    crc32c    of the place and the header up to here
 *  32  bytes  sections  see {@link SectionFormat}
 *      bytes  end       see {@link Stamp}
 * </pre>
 *
 * @param replicas lets recovery notice that a replica was lost with all its sections
 */
record SharedBatch(int length, Chain previous, Chain chain, int replicas, List<SectionFormat.Decoded> sections) {
    static final int HEADER_BYTES = 32;

    /** Length of a batch without sections. */
    static final int FRAME_BYTES = HEADER_BYTES + Stamp.BYTES;

    private static final int REPLICAS_AT = 24;
    private static final int HEADER_CHECKSUM_AT = 28;

    /** Encodes the next batch of {@code writer}, which has {@code length} bytes in all. */
    static ByteBuffer encode(List<Section> sections, int replicas, int length, SegmentWriter writer) {
        ByteBuffer target = writer.begin(length).putInt(replicas).putInt(0);
        CRC32C crc = writer.checksum();
        BatchEncoder.update(crc, target, 0, SegmentWriter.CHECKSUM_AT);
        BatchEncoder.update(crc, target, BatchFormat.CHECKED_FROM, HEADER_CHECKSUM_AT);
        for (Section section : sections) {
            SectionFormat.put(section, target, crc, writer.salt());
        }
        target.putInt(SegmentWriter.CHECKSUM_AT, (int) crc.getValue());
        CRC32C header = writer.checksum();
        BatchEncoder.update(header, target, 0, HEADER_CHECKSUM_AT);
        return target.putInt(HEADER_CHECKSUM_AT, (int) header.getValue());
    }

    /** Whether an intact batch header begins at {@code place}. */
    static boolean isHead(Window window, Place place) {
        Bytes header = window.read(place.offset(), HEADER_BYTES);
        if (header.length() < HEADER_BYTES || header.intAt(0) != SegmentWriter.MAGIC) {
            return false;
        }
        CRC32C crc = place.checksum();
        header.update(crc, 0, HEADER_CHECKSUM_AT);
        return header.intAt(HEADER_CHECKSUM_AT) == (int) crc.getValue();
    }

    /** The batch at this place, valid as long as the window's bytes; null if there is none, or it is damaged. */
    static @Nullable SharedBatch read(Window window, Place place) {
        if (!isHead(window, place)) {
            return null;
        }
        int length = window.read(place.offset(), HEADER_BYTES).intAt(Integer.BYTES);
        if (length < FRAME_BYTES || place.offset() + length > window.size()) {
            return null;
        }
        byte[] bytes = window.copy(window.read(place.offset(), length));
        try {
            return decode(bytes, length, place);
        } catch (CorruptRecordException | RuntimeException e) { // sections are decoded before they can be verified
            return null;
        }
    }

    /** See {@link SectionFormat#hasFlippedBit}. An intact header must begin at {@code place}. */
    static boolean hasFlippedBit(Window window, Place place) {
        int length = window.read(place.offset(), HEADER_BYTES).intAt(Integer.BYTES);
        Bytes sections = window.read(place.offset() + HEADER_BYTES, length - FRAME_BYTES);
        return SectionFormat.hasFlippedBit(sections, place.segment().salt());
    }

    private static SharedBatch decode(byte[] bytes, int length, Place place) throws CorruptRecordException {
        int end = length - Stamp.BYTES;
        ByteBuffer source = ByteBuffer.wrap(bytes, HEADER_BYTES, end - HEADER_BYTES);
        CRC32C crc = place.checksum();
        crc.update(bytes, 0, SegmentWriter.CHECKSUM_AT);
        crc.update(bytes, BatchFormat.CHECKED_FROM, HEADER_CHECKSUM_AT - BatchFormat.CHECKED_FROM);
        List<SectionFormat.Decoded> sections = new ArrayList<>();
        while (source.hasRemaining()) {
            sections.add(SectionFormat.get(bytes, source, crc, place.segment().salt()));
        }
        Chain chain = new Chain(source.getLong(SegmentWriter.SEQUENCE_AT), source.getInt(SegmentWriter.CHECKSUM_AT));
        if ((int) crc.getValue() != chain.checksum()
                || Stamp.sequence(Bytes.wrap(bytes, end, Stamp.BYTES), Stamp.BATCH, place.plus(end))
                        != chain.sequence()) {
            throw new CorruptRecordException("the batch's checksum or end marker is invalid");
        }
        Chain previous = new Chain(chain.sequence() - 1, source.getInt(BatchFormat.CHECKED_FROM));
        return new SharedBatch(length, previous, chain, source.getInt(REPLICAS_AT), sections);
    }
}
