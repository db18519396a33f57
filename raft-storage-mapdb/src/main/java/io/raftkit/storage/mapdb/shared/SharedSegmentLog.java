package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.Verifier;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.files.Ownership;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import io.raftkit.storage.mapdb.format.Batch;
import io.raftkit.storage.mapdb.segment.ActiveSegment;
import io.raftkit.storage.mapdb.segment.DroppedWrite;
import io.raftkit.storage.mapdb.segment.SegmentFiles;
import io.raftkit.store.SharedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of all replicas to segments: {@link #sync} writes one batch, with a {@link Section} for each
 * changed replica.
 */
public final class SharedSegmentLog implements SharedDisk, RiskSource {
    private final NodeId host;
    private final MapDbOptions options;
    private final SegmentFiles files;
    private final Replicas replicas;
    private final SharedWriter writer;
    private final DroppedWrite dropped;
    private final Map<GroupId, ReplicaLog> logs = new ConcurrentHashMap<>();
    private @Nullable Reclaimer reclaimer;

    // The next batch.
    private final List<ReplicaLog> changed = new ArrayList<>();
    private long length = SharedBatch.FRAME_BYTES;

    /** Whether a write has found no space, and not enough was freed since. */
    private boolean isRefusing;

    private SharedSegmentLog(
            Ownership ownership, MapDbOptions options, SegmentFiles files, Replicas replicas, SharedWriter writer)
            throws IOException {
        this.host = ownership.identity().node();
        this.options = options;
        this.files = files;
        this.replicas = replicas;
        this.writer = writer;
        replicas.all().forEach(replica -> logs.put(replica.state().group(), new ReplicaLog(this, replica)));
        this.dropped = DroppedWrite.read(ownership, logs.keySet());
    }

    /** Creates the {@link Ownership.Claim} that identifies a host as the owner of its log directory. */
    public static Ownership.Claim claim(SharedLog.Context context, Supplier<Incarnation> incarnations) {
        return new Ownership.Claim(context.deployment(), context.self(), true, context.disk(), incarnations);
    }

    /**
     * Recovers the log in a directory that the caller owns, after creating its first segment if it is new.
     *
     * @throws io.raftkit.error.DamagedLogException if durable data is lost
     */
    public static SharedSegmentLog open(Ownership ownership, MapDbOptions options, LongSupplier nanoTime)
            throws IOException {
        StoreDirectory directory = ownership.directory();
        SegmentFiles files = new SegmentFiles(directory, options.volumes(), options.segmentBytes(), nanoTime);
        ActiveSegment.createFirst(ownership, files, SharedRecovery.headerContent(0));
        SharedRecovery.Result found = new SharedRecovery(
                        directory, files::open, ownership.identity(), new SharedRecovery.Observer() {})
                .run();
        try {
            ActiveSegment active = new ActiveSegment(ownership, files, found.end(), nanoTime);
            SharedWriter writer = new SharedWriter(ownership, files, active, found.replicas(), options.segmentBytes());
            return new SharedSegmentLog(ownership, options, files, found.replicas(), writer);
        } catch (IOException | RuntimeException e) {
            found.replicas().segments().close();
            throw e;
        }
    }

    NodeId host() {
        return host;
    }

    @Override
    public void reportTo(Events events) {
        reclaimer = new Reclaimer(writer, files, replicas, options, events);
    }

    private Reclaimer reclaimer() {
        return Objects.requireNonNull(reclaimer);
    }

    /** Limits a batch to a quarter of a segment, because a batch that does not fit wastes the rest of the segment. */
    @Override
    public long batchBytes() {
        return options.segmentBytes() / 4;
    }

    @Override
    public Map<GroupId, Incarnation> replicas() {
        Map<GroupId, Incarnation> found = new TreeMap<>();
        logs.forEach((group, log) -> found.put(group, log.replica().state().incarnation()));
        return Collections.unmodifiableMap(found);
    }

    @Override
    public @Nullable BlockingLog replica(GroupId group) {
        return logs.get(group);
    }

    @Override
    public void reportDroppedWrite(GroupId group, DiskListener listener) {
        dropped.report(group, listener);
    }

    @Override
    public void create(Map<GroupId, Incarnation> created) throws IOException {
        int first = replicas.unusedNumber();
        Batch empty = new Batch(LogId.ZERO, false, HardState.INITIAL, List.of());
        List<Section> sections = new ArrayList<>();
        created.forEach((group, incarnation) -> {
            Section.State state = new Section.State(group, incarnation, LogId.ZERO);
            sections.add(new Section(Math.addExact(first, sections.size()), Section.Kind.WRITE, empty, state));
        });
        // New replicas must not use the reserved bytes, which are for the terms and votes of existing replicas.
        fit(SharedWriter.length(sections), true);
        writer.write(sections, logs.size() + sections.size());
        for (Section section : sections) {
            Replica replica = replicas.get(section.replica());
            logs.put(replica.state().group(), new ReplicaLog(this, replica));
        }
    }

    @Override
    public void remove(GroupId group) throws IOException {
        Replica replica = Objects.requireNonNull(logs.get(group)).replica();
        Batch empty = new Batch(LogId.ZERO, false, HardState.INITIAL, List.of());
        List<Section> sections = List.of(new Section(replica.number(), Section.Kind.REMOVAL, empty, null));
        long bytes = replica.entryBytes();
        fit(SharedWriter.length(sections), false);
        writer.write(sections, logs.size() - 1);
        logs.remove(group);
        dropped.forget(group);
        reclaimer().changed(0, bytes);
    }

    /** See {@link SharedLog#entryBytes()}. From any thread. */
    public long entryBytes() {
        return replicas.segments().liveBytes();
    }

    /** See {@link SharedLog#entryBytes(GroupId)}. From any thread. */
    public long entryBytes(GroupId group) {
        ReplicaLog log = logs.get(group);
        return log == null ? 0 : log.replica().entryBytes();
    }

    boolean isUnsaved(Replica replica) {
        return !replicas.unsaved().isEmpty() && replicas.unsaved().contains(replica);
    }

    /** Makes room for {@code bytes} more in the next batch. */
    void grow(long bytes, boolean areEntries) throws IOException {
        if (bytes > 0) {
            fit(length + bytes, areEntries);
        }
        length += bytes;
    }

    private void fit(long batchBytes, boolean hasEntries) throws IOException {
        try {
            if (hasEntries) {
                writer.fitEntries(batchBytes);
            } else {
                writer.fit(batchBytes, false);
            }
        } catch (NoSpaceException e) {
            isRefusing = true;
            throw e;
        }
    }

    /** Registers a changed replica, so that the next batch includes its {@link Section}. */
    void include(ReplicaLog log) {
        changed.add(log);
    }

    @Override
    public void sync() throws IOException {
        if (changed.isEmpty()) {
            return;
        }
        List<Section> sections = new ArrayList<>(changed.size());
        for (ReplicaLog log : changed) {
            sections.add(log.takeSection());
        }
        changed.clear();
        long liveBefore = replicas.segments().liveBytes();
        writer.write(sections);
        reclaimer().changed(length, Math.max(0, liveBefore - replicas.segments().liveBytes()));
        length = SharedBatch.FRAME_BYTES;
    }

    /**
     * Compacts a replica in memory. The new start of its log is written with its next {@link Section}, or before a
     * segment is deleted.
     */
    void compact(Replica replica, LogId upTo) {
        long before = replica.entryBytes();
        replica.compact(upTo);
        replicas.unsaved().add(replica);
        reclaimer().changed(0, before - replica.entryBytes());
    }

    /** Does one {@link Reclaimer} step if one is due, and otherwise one step of preparing the next segment's file. */
    @Override
    public boolean preallocate() throws IOException {
        isRefusing = isRefusing && files.availableSegments() < 2;
        if (reclaimer().step(isRefusing || writer.isLastSegment())) {
            return true;
        }
        try {
            return writer.prepareNext();
        } catch (NoSpaceException e) {
            if (reclaimer().step(true)) {
                return true;
            }
            throw e;
        }
    }

    @Override
    public boolean needsMark() {
        return writer.active().needsMark();
    }

    @Override
    public void mark() throws IOException {
        writer.markIdle();
    }

    @Override
    public List<Risk> risks() {
        return writer.risks();
    }

    @Override
    public Verifier verifier() {
        return writer.verifier();
    }

    @Override
    public boolean hasFailed() {
        return writer.hasFailed();
    }

    @Override
    public boolean runsShort() {
        return files.runsShort();
    }

    @Override
    public OptionalLong usableBytes() throws IOException {
        return OptionalLong.of(files.usableBytes());
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
