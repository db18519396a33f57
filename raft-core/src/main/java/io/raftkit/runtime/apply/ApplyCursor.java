package io.raftkit.runtime.apply;

import io.raftkit.error.StateMachineException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ApplicationState;
import jakarta.inject.Inject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of the state in the log. It advances by applying the next entry, or jumps to the end of a restored
 * snapshot. On the apply loop, except that the raft loop sets the commit index, and any thread may read both indexes.
 */
@NodeScope
final class ApplyCursor {
    private final NodeSettings settings;
    private final NodeLog log;
    private final ApplicationState application;
    private final ReplicatedState state;
    private final RunChecksums checksums;

    private volatile long commitIndex;
    private volatile long lastApplied;

    // As of the last applied entry.
    private long configurationIndex;
    private long lastTerm;
    private long lastTimestamp;
    private long lastCommand;

    /** The entries after the last applied one, if their batch has ended early. */
    private List<LogEntry> restOfBatch = List.of();

    /** Whether this cursor has called {@link ApplicationState#markUsed}, as it does before its first command. */
    private boolean isMachineUsed;

    /** The other end of an {@link IndexGap} that follows the last applied entry; otherwise null. */
    private @Nullable LogId beyondGap;

    @Inject
    ApplyCursor(
            NodeSettings settings,
            NodeLog log,
            ApplicationState application,
            ReplicatedState state,
            RunChecksums checksums) {
        this.settings = settings;
        this.log = log;
        this.application = application;
        this.state = state;
        this.checksums = checksums;
    }

    long commitIndex() {
        return commitIndex;
    }

    long lastApplied() {
        return lastApplied;
    }

    long lastTerm() {
        return lastTerm;
    }

    long lastCommand() {
        return lastCommand;
    }

    int fingerprint() {
        return checksums.fingerprint();
    }

    Levels levels() {
        return state.levels();
    }

    void commitTo(long index) {
        commitIndex = Math.max(commitIndex, index);
    }

    /** The next entries, at most up to {@code target}; none if the log does not have them. */
    List<LogEntry> nextBatch(long target) {
        return restOfBatch.isEmpty()
                ? log.read(lastApplied, target, settings.config().maxBatchBytes())
                : restOfBatch;
    }

    /** Keeps the entries after the first {@code count} as the next batch. */
    void keepRest(List<LogEntry> batch, int count) {
        restOfBatch = count == batch.size() ? List.of() : batch.subList(count, batch.size());
    }

    /** Applies the entry after the last applied one, and returns its result. */
    Bytes apply(LogEntry entry) {
        if (entry.index() != lastApplied + 1) {
            throw new IllegalStateException(settings + " cannot apply " + entry.id() + " after " + lastApplied);
        }
        Bytes result = application.change(
                () -> state.follow(entry) || entry.type() == EntryType.NO_OP ? Bytes.EMPTY : applyCommand(entry));
        if (entry.type() == EntryType.CONFIGURATION) {
            configurationIndex = entry.index();
        }
        checksums.applied(entry.index());
        if (state.disputes().settledTo() == entry.index()) {
            checksums.restart(entry.type() == EntryType.CONFIGURATION);
        }
        lastTerm = entry.term();
        lastTimestamp = entry.timestamp();
        lastApplied = entry.index();
        return result;
    }

    private Bytes applyCommand(LogEntry entry) {
        lastCommand = entry.index();
        if (!isMachineUsed) {
            isMachineUsed = true;
            application.markUsed();
        }
        try {
            return state.apply(entry, state.levels(), settings.levels().application());
        } catch (StateMachineException e) {
            throw new StateMachineException(
                    settings + ": the state machine threw an exception at entry " + entry.id() + ": " + e.getMessage(),
                    e);
        } catch (RuntimeException | Error e) {
            throw new StateMachineException(
                    settings + ": the state machine threw an exception at entry " + entry.id(), e);
        }
    }

    /** Continues after a snapshot whose state has been restored. */
    void skipTo(Snapshot snapshot) {
        configurationIndex = snapshot.metadata().configurationIndex();
        lastTerm = snapshot.lastIncluded().term();
        lastTimestamp = snapshot.metadata().timestamp();
        lastApplied = snapshot.index();
        restOfBatch = List.of();
        beyondGap = null;
        checksums.restored(lastApplied, checksums.position()); // at a gap, only the index changes
    }

    /** Lets each commit and snapshot of the present state name the other end of a gap, until {@link #skipTo}. */
    void reachGap(LogId end) {
        beyondGap = end;
    }

    boolean isAtGap() {
        return beyondGap != null;
    }

    SnapshotMetadata metadata() {
        Configuration configuration = state.configuration();
        if (configuration == null) {
            throw new IllegalStateException(
                    settings + " has applied entries up to " + lastApplied + ", but none of them was a configuration");
        }
        LogId last = beyondGap == null ? new LogId(lastTerm, lastApplied) : beyondGap;
        return new SnapshotMetadata(last, configurationIndex, configuration, lastTimestamp);
    }
}
