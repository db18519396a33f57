package io.raftkit.storage.mapdb.inspection;

import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.LogReport.Damage;
import io.raftkit.storage.mapdb.LogReport.SegmentReport;
import io.raftkit.storage.mapdb.StoredBatch;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import io.raftkit.storage.mapdb.files.Identity;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.format.BatchReader;
import io.raftkit.storage.mapdb.format.SegmentHeader;
import io.raftkit.storage.mapdb.segment.Chain;
import io.raftkit.storage.mapdb.segment.DurableMark;
import io.raftkit.storage.mapdb.segment.Seal;
import io.raftkit.storage.mapdb.segment.SegmentFrame;
import io.raftkit.storage.mapdb.segment.SegmentKind;
import io.raftkit.storage.mapdb.segment.Tail;
import io.raftkit.storage.mapdb.segment.Window;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.volume.Volume;

/**
 * Reads a log that may be damaged, and reports all damage and all lost entries. Changes nothing. {@code Recovery} stops
 * at the first damage; a survey continues after it.
 */
public final class Survey {
    private final StoreDirectory directory;
    private final Identity identity;
    private final Consumer<StoredBatch> visitor;
    private SurveyedLog log = new SurveyedLog();
    private final List<SegmentReport> segments = new ArrayList<>();
    private final List<Damage> damages = new ArrayList<>();
    private long unfinished;

    /** True while the visitor runs, so that its exceptions are not mistaken for a concurrent compaction. */
    private boolean isVisiting;

    // The segment that is being read.
    private Path file = Path.of("");
    private long number;
    private long size;
    private long batches;
    private long entries;

    /** Header of the previous segment; null if there is none, it cannot be read, or that segment is cut short. */
    private @Nullable SegmentHeader previousHeader;

    public Survey(StoreDirectory directory, Identity identity, Consumer<StoredBatch> visitor) {
        this.directory = directory;
        this.identity = identity;
        this.visitor = visitor;
    }

    public LogReport run() throws IOException {
        List<Long> numbers = directory.segmentNumbers();
        if (numbers.isEmpty()) {
            damages.add(new Damage(directory.path(), 0, "it has an identity but no segments"));
        }
        for (int i = 0; i < numbers.size(); i++) {
            if (i > 0 && numbers.get(i) != numbers.get(i - 1) + 1) {
                Path lost = directory.segment(numbers.get(i - 1) + 1);
                damages.add(new Damage(lost, 0, "it is missing, but there are segments after it"));
            }
            if (!segment(numbers.get(i), i == numbers.size() - 1)) {
                return run();
            }
        }
        LogReport.Owner owner = new LogReport.Owner(identity.group(), identity.node(), identity.incarnation());
        return new LogReport(owner, log.shape(), segments, damages, log.unreadable(), unfinished);
    }

    /** Reads a segment. Returns false if compaction has deleted the newest listed one, so the survey must restart. */
    private boolean segment(long segmentNumber, boolean isActive) throws IOException {
        int known = damages.size();
        // A running node may delete the file, or rename it and then overwrite it, even while it is open here.
        Path path = directory.segment(segmentNumber);
        try {
            readSegment(segmentNumber, isActive);
            if (Files.exists(path) || (isActive && damages.size() == known)) {
                return true;
            }
        } catch (NoSuchFileException | RuntimeException e) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) || isVisiting) {
                throw e;
            }
        }
        // Compaction has removed this segment and all earlier ones meanwhile, so forget what they contained.
        log = new SurveyedLog();
        previousHeader = null;
        segments.clear();
        damages.clear();
        unfinished = 0;
        return !isActive;
    }

    private void readSegment(long segmentNumber, boolean isActive) throws IOException {
        long previousEnd = segments.isEmpty() ? 0 : segments.getLast().usedBytes();
        Path previous = file;
        number = segmentNumber;
        file = directory.segment(number);
        size = Files.size(file);
        batches = 0;
        entries = 0;
        long used = 0;
        if (size < SegmentHeader.BYTES) {
            damage(0, "it has only " + size + " bytes, and its entries are lost");
        } else {
            Volume volume = open();
            try {
                SegmentHeader header = header(volume);
                if (header != null) {
                    begin(header, previous, previousEnd);
                } else if (number == 1) {
                    log.start(LogId.ZERO, Chain.START, log.shape().hardState());
                }
                used = scan(volume, header == null ? guessFrame(volume) : header.frame(), isActive);
                checkSeals(volume, header, isActive, used == SegmentHeader.BYTES);
            } finally {
                volume.close();
            }
        }
        segments.add(new SegmentReport(file, size, used, batches, entries));
    }

    private Volume open() throws IOException {
        return open(file);
    }

    private static Volume open(Path file) throws IOException {
        try {
            return new DurableFileVolume(file, true);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private @Nullable SegmentHeader header(Volume volume) {
        byte[] bytes = new byte[SegmentHeader.BYTES];
        volume.getData(0, bytes, 0, bytes.length);
        try {
            SegmentHeader header = SegmentHeader.decode(bytes);
            if (header.number() == number && header.incarnation().equals(identity.incarnation())) {
                if (size < header.size()) {
                    damage(size, "it had " + header.size() + " bytes, and the entries at its end are lost");
                }
                size = Math.min(size, header.size());
                return header;
            }
            damage(0, "it is segment " + header.number() + " of incarnation " + header.incarnation());
        } catch (CorruptRecordException e) {
            damage(0, String.valueOf(e.getMessage()));
        }
        return null;
    }

    private void begin(SegmentHeader header, Path previous, long previousEnd) {
        if (!log.isStarted()) {
            log.start(header.base(), header.chain(), header.hardState());
        } else if (!log.isFollowedBy(header.chain())) {
            damages.add(new Damage(previous, previousEnd, Loss.between(log.last(), header.base())));
            log.jump(header.base(), header.chain(), header.hardState(), BatchReader.Salvage.NOTHING);
        }
    }

    /**
     * Reports damage if the previous segment lacks its {@link Seal}, unless this is the active segment and has no
     * batch. Also reports a missing segment if the last one is sealed.
     */
    private void checkSeals(Volume volume, @Nullable SegmentHeader header, boolean isActive, boolean isEmpty)
            throws IOException {
        SegmentHeader previous = previousHeader;
        if (previous != null
                && header != null
                && header.number() == previous.number() + 1
                && !(isActive && isEmpty)
                && !isSealed(previous, header.chain())) {
            damages.add(new Damage(
                    directory.segment(previous.number()), previous.frame().sealAt(), Seal.MISSING));
        }
        previousHeader = header != null && size == header.size() ? header : null;
        Path next = directory.segment(number + 1);
        // A running node may have created another segment meanwhile.
        if (isActive && previousHeader != null && Seal.isBegun(volume, previousHeader.frame()) && !Files.exists(next)) {
            damages.add(new Damage(next, 0, "it is missing, but the segment before it is sealed"));
        }
    }

    private boolean isSealed(SegmentHeader segment, Chain last) throws IOException {
        try {
            Volume volume = open(directory.segment(segment.number()));
            try {
                return Seal.isIntact(volume, segment.frame(), last)
                        || !Files.exists(directory.segment(segment.number()));
            } finally {
                volume.close();
            }
        } catch (NoSuchFileException e) {
            return true; // deleted by compaction meanwhile
        }
    }

    /**
     * Guesses the {@link SegmentFrame} of a segment with a corrupt header: format 1 if the whole log has that format,
     * or if a non-empty batch decodes in it.
     */
    private SegmentFrame guessFrame(Volume volume) {
        SegmentFrame original =
                new SegmentFrame(number, size, identity.incarnation(), SegmentKind.ORIGINAL, Chain.START);
        BatchReader reader = new BatchReader(Window.passing(volume, original.batchesEnd()), original);
        boolean isOriginal = identity.format() == 1;
        for (long at = reader.next(SegmentHeader.BYTES); at >= 0 && !isOriginal; at = reader.next(at + 1)) {
            isOriginal = !reader.at(at).orElseThrow().batch().entries().isEmpty();
        }
        return isOriginal
                ? original
                : new SegmentFrame(number, size, identity.incarnation(), SegmentKind.REUSED, Chain.START);
    }

    /** Reads all batches of the segment, and returns the end of the last one. */
    private long scan(Volume volume, SegmentFrame frame, boolean isActive) {
        // Read the DurableMark before the batches. Otherwise a running node could mark batches as durable that this
        // scan has not seen.
        long marked = size == frame.size() ? DurableMark.read(volume, frame) : -1;
        BatchReader reader = new BatchReader(Window.of(volume, Math.min(size, frame.batchesEnd())), frame);
        long at = SegmentHeader.BYTES;
        for (long next = at; next >= 0; ) {
            Optional<BatchFormat.Link> link = reader.at(at);
            if (link.isEmpty()) {
                next = reader.next(at + 1);
                // A running node may have written the batch since the window was read.
                link = reader.afresh(at);
            }
            if (link.isPresent()) {
                take(link.get(), at, at, BatchReader.Salvage.NOTHING);
                at += link.get().length();
                next = at;
            } else if (next >= 0) {
                BatchFormat.Link behind = reader.at(next).orElseThrow();
                take(behind, next, at, reader.salvage(at, next));
                at = next + behind.length();
            }
        }
        if (isActive) {
            end(reader, at, marked);
        }
        return at;
    }

    /** Checks the bytes after the last readable batch of the log. */
    private void end(BatchReader reader, long at, long marked) {
        Chain chain = log.chain();
        Tail tail = reader.tail(at, chain == null ? Chain.START : chain, marked);
        // A running node may have written more meanwhile.
        if (chain != null && tail.isDamaged() && reader.afresh(at).isEmpty()) {
            LogId lost = reader.lostUpTo(tail, chain, log.last());
            damage(at, Loss.ofTail(tail, log.last(), lost));
            log.lose(lost, reader.salvage(at, tail.end()));
        } else {
            unfinished = tail.bytes();
        }
    }

    /** Adds the next readable batch, at offset {@code at}. The bytes from {@code from} to there are unreadable. */
    private void take(BatchFormat.Link link, long at, long from, BatchReader.Salvage salvage) {
        Batch batch = link.batch();
        if (!log.isStarted()) {
            log.start(batch.after(), link.previous(), batch.hardState());
        }
        if (!log.isAhead(link.chain())) {
            damage(at, "batch " + link.chain().sequence() + " does not belong here");
            return;
        }
        if (!log.isFollowedBy(link.previous())) {
            damage(from, Loss.between(log.last(), batch.after()));
            log.jump(batch.after(), link.previous(), batch.hardState(), salvage);
        } else if (from < at) {
            damage(from, "there are bytes that belong to no batch");
        }
        log.apply(link);
        batches++;
        entries += batch.entries().size();
        isVisiting = true;
        visitor.accept(new StoredBatch(
                file, at, link.chain().sequence(), batch.after(), batch.reset(), batch.hardState(), batch.entries()));
        isVisiting = false;
    }

    private void damage(long offset, String what) {
        damages.add(new Damage(file, offset, what));
    }
}
