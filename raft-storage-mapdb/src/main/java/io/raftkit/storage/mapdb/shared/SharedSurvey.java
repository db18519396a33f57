package io.raftkit.storage.mapdb.shared;

import io.raftkit.error.DamagedLogException;
import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.LogReport.SegmentReport;
import io.raftkit.storage.mapdb.StoredBatch;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import io.raftkit.storage.mapdb.files.Identity;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import io.raftkit.storage.mapdb.segment.SegmentFile;
import io.raftkit.storage.mapdb.segment.SegmentRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a shared log as recovery does, but without a lock and without changes. It stops at the first damage. The files
 * stay open until it is closed.
 */
public final class SharedSurvey implements AutoCloseable {
    /** How often to try reading the log: a running host may delete a segment that is being read. */
    private static final int ATTEMPTS = 5;

    private final Identity identity;
    private final SharedRecovery recovery;
    private final List<SegmentReport> segments = new ArrayList<>();
    private final List<LogReport.Damage> damages = new ArrayList<>();
    private final Map<GroupId, Replica> replicas = new TreeMap<>();

    /** The offsets of the batches in each segment. */
    private final Map<Long, int[]> batches = new HashMap<>();

    private IntStream.Builder offsets = IntStream.builder();
    private long entries;
    private long unfinished;
    private @Nullable SharedSegments files;

    private SharedSurvey(StoreDirectory directory, Identity identity) {
        this.identity = identity;
        SegmentRecovery.Opener readOnly = (file, isReadOnly, size) -> new DurableFileVolume(file, true);
        this.recovery = new SharedRecovery(directory, readOnly, identity, new Counter());
    }

    /** Reads the log in {@code directory}. */
    public static SharedSurvey of(StoreDirectory directory, Identity identity) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Long> before = directory.segmentNumbers();
            SharedSurvey survey = new SharedSurvey(directory, identity);
            try {
                survey.read();
                return survey;
            } catch (IOException | RuntimeException e) {
                survey.close();
                if (!directory.segmentNumbers().equals(before)) {
                    continue;
                }
                if (!(e instanceof DamagedLogException damaged)) {
                    throw e;
                }
                survey.damages.add(SegmentRecovery.place(damaged, directory));
                return survey;
            }
        }
        throw new StorageException("the host replaces the segments in " + directory + " faster than they can be read:"
                + " try again when it writes less, or stop it");
    }

    /** Reads a shared log once, and returns the {@link RecoveredLog} of each replica; empty if the log is damaged. */
    public static Map<GroupId, RecoveredLog> replicasIn(Path log) throws IOException {
        StoreDirectory directory = new StoreDirectory(log);
        try (SharedSurvey survey = of(directory, Identity.read(directory.identity()))) {
            Map<GroupId, RecoveredLog> logs = new TreeMap<>();
            survey.replicas.forEach((group, replica) -> logs.put(group, replica.summary()));
            return logs;
        }
    }

    private void read() throws IOException {
        SharedRecovery.Result found = recovery.inspect();
        unfinished = found.torn().bytes();
        files = found.replicas().segments();
        found.replicas().all().forEach(replica -> replicas.put(replica.state().group(), replica));
    }

    /** The report for the log as a whole. Its index range is empty, because each group has its own. */
    public LogReport report() {
        return report(
                new LogReport.Owner(identity.group(), identity.node(), identity.incarnation()),
                new LogReport.Shape(HardState.INITIAL, LogId.ZERO, LogId.ZERO, List.of()));
    }

    /** The groups with a replica, in order; none if the log is damaged. */
    public Set<GroupId> groups() {
        return replicas.keySet();
    }

    /** The report for the replica of one of the {@link #groups}. */
    public LogReport report(GroupId group) {
        RecoveredLog log = Objects.requireNonNull(replicas.get(group)).summary();
        return report(
                new LogReport.Owner(group, identity.node(), log.incarnation()),
                new LogReport.Shape(log.hardState(), log.base(), log.last(), log.termStarts()));
    }

    private LogReport report(LogReport.Owner owner, LogReport.Shape shape) {
        return new LogReport(owner, shape, segments, damages, List.of(), unfinished);
    }

    /**
     * Passes the entries of one of the {@link #groups} to {@code visitor}, one {@link Run} at a time, with the position
     * of the batch in which the run begins.
     */
    public void visit(GroupId group, Consumer<StoredBatch> visitor) {
        Replica replica = Objects.requireNonNull(replicas.get(group));
        LogId after = replica.state().base();
        while (after.index() < replica.last().index()) {
            Run run = replica.runWith(after.index() + 1);
            SegmentFile file = Objects.requireNonNull(files).file(run.segment());
            int[] starts = Objects.requireNonNull(batches.get(run.segment()));
            int batch = -Arrays.binarySearch(starts, run.offset()) - 2;
            long sequence = file.frame().chain().sequence() + 1 + batch;
            List<LogEntry> found = replica.read(after.index(), run.last(), Long.MAX_VALUE);
            visitor.accept(
                    new StoredBatch(file.path(), starts[batch], sequence, after, false, replica.hardState(), found));
            after = found.getLast().id();
        }
    }

    @Override
    public void close() {
        recovery.release();
    }

    private final class Counter implements SharedRecovery.Observer {
        @Override
        public void batch(int offset, SharedBatch batch) {
            offsets.add(offset);
            batch.sections()
                    .forEach(
                            each -> entries += each.section().change().entries().size());
        }

        @Override
        public void segment(SegmentRecovery.End end) {
            SegmentFile file = end.segment();
            int[] starts = offsets.build().toArray();
            batches.put(file.frame().number(), starts);
            segments.add(new SegmentReport(file.path(), file.frame().size(), end.tail(), starts.length, entries));
            offsets = IntStream.builder();
            entries = 0;
        }
    }
}
