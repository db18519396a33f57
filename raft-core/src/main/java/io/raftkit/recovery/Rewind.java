package io.raftkit.recovery;

import io.raftkit.error.StorageException;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.session.StatePosition;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fills empty stores with a prefix of another log (point-in-time recovery), so that a new cluster continues from just
 * before a harmful command. Needs no state machine: the first start applies the entries. {@code raftkit recover
 * --until} does this for a data directory.
 *
 * <p>Call {@link #from} or {@link #after} unless the entries begin at index 1, then {@link #append} for each entry to
 * keep, and last {@link #beginNewCluster}. If a step fails, no node starts on the stores: delete their files.
 */
public final class Rewind implements AutoCloseable {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_ENTRIES = 10_000;

    private final Endpoint self;
    private final LogStore log;
    private final SnapshotStore snapshots;
    private final OfflineLog offline;
    private final Incarnation incarnation;
    private final List<LogEntry> batch = new ArrayList<>();
    private long batchBytes;
    private LogId last = LogId.ZERO;
    private long timestamp;
    private @Nullable Configuration configuration;

    private Rewind(GroupId group, Endpoint self, LogStore log, SnapshotStore snapshots) throws IOException {
        this.self = self;
        this.log = log;
        this.snapshots = snapshots;
        this.offline = new OfflineLog(log);
        try {
            incarnation = offline.beginRestore(group, self.id(), snapshots).incarnation();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Opens the stores of the new cluster's only member, and owns them from now on.
     *
     * @throws StorageException if they are not empty, or in use
     */
    public static Rewind into(GroupId group, Endpoint self, LogStore log, SnapshotStore snapshots) throws IOException {
        return new Rewind(group, self, log, snapshots);
    }

    /**
     * The last entry in a state machine's state on disk, with the configuration at that entry; empty if the state was
     * never committed.
     */
    public static Optional<SnapshotMetadata> positionOf(DurableStateMachine state) {
        return Optional.ofNullable(StatePosition.of(ApplicationState.of(state)))
                .map(position -> position.asSnapshot().metadata());
    }

    /** Copies a snapshot into the stores, and makes the log begin after it. */
    public void from(SnapshotStream snapshot) throws IOException {
        after(snapshot.snapshot().metadata());
        try (SnapshotStore.Writer writer = snapshots.begin(snapshot.snapshot().metadata())) {
            snapshot.copyTo(writer, done -> {});
        }
    }

    /**
     * Makes the log begin after the {@linkplain #positionOf position} of this node's state on disk, which the caller
     * copies.
     */
    public void after(SnapshotMetadata position) {
        if (last.index() > 0) {
            throw new IllegalStateException(
                    "call from(..) or after(..) once, before append(..): the log already ends at " + last);
        }
        last = position.lastIncluded();
        timestamp = position.timestamp();
        configuration = position.configuration();
        offline.await(log.reset(last));
    }

    /** Copies the next entry of the former log. The new cluster treats it as committed. */
    public void append(LogEntry entry) {
        if (entry.index() != last.index() + 1 || entry.term() < last.term()) {
            throw new IllegalArgumentException("entry " + entry.id() + " cannot follow " + last);
        }
        if (entry.type() == EntryType.CONFIGURATION) {
            configuration = Configuration.decode(entry.payload());
        }
        last = entry.id();
        timestamp = entry.timestamp();
        batch.add(entry);
        batchBytes += entry.payload().length();
        if (batchBytes >= BATCH_BYTES || batch.size() >= BATCH_ENTRIES) {
            flush();
        }
    }

    private void flush() {
        if (!batch.isEmpty()) {
            offline.await(log.write(LogWrite.append(List.copyOf(batch))));
        }
        batch.clear();
        batchBytes = 0;
    }

    /**
     * Appends the new cluster's configuration, like {@link Survivor#beginNewCluster}. Terms, timestamps and therefore
     * fencing tokens continue above those of the discarded entries. The first start skips their indexes.
     *
     * @param formerTerm the last term of the former log
     * @param formerTimestamp the time of its last entry, in milliseconds since 1970
     * @return the configuration of the new cluster
     */
    public Configuration beginNewCluster(long formerTerm, long formerTimestamp) {
        return begin(formerTerm, formerTimestamp, false);
    }

    /** Like {@link #beginNewCluster}, for a drill: see {@link Survivor#beginCopy}. */
    public Configuration beginCopy(long formerTerm, long formerTimestamp) {
        return begin(formerTerm, formerTimestamp, true);
    }

    private Configuration begin(long formerTerm, long formerTimestamp, boolean isCopy) {
        if (configuration == null) {
            throw new IllegalStateException("a new cluster needs a snapshot, a state or the first entry of a log");
        }
        Configuration alone = Survivor.alone(
                new Member(self.id(), self.address(), incarnation), configuration, new SecureRandom(), isCopy);
        LogId id = new LogId(Math.max(formerTerm, last.term()) + 1, last.index() + 1);
        append(LogEntry.of(id, EntryType.CONFIGURATION, Math.max(formerTimestamp, timestamp) + 1, alone.encode()));
        flush();
        offline.write(new HardState(last.term(), null));
        return alone;
    }

    /** Closes the stores. */
    @Override
    public void close() {
        try (snapshots) {
            offline.close();
        }
    }
}
