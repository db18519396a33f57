package io.raftkit.recovery;

import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** Applies the entries of a log without a node, to make a snapshot of them. */
public final class LogReplay {
    private final ReplicatedState state;
    private final int applicationVersion;
    private LogId last = LogId.ZERO;
    private long timestamp;

    private long configurationIndex;

    /** A replay into an empty state machine. */
    public LogReplay(StateMachine machine) {
        this(machine, 0);
    }

    /**
     * A replay into an empty state machine that may be of a later version than the commands in the log.
     *
     * @param applicationVersion the state machine's {@code RaftNodeBuilder.applicationVersion}
     */
    public LogReplay(StateMachine machine, int applicationVersion) {
        this.applicationVersion = applicationVersion;
        this.state = new ReplicatedState(ApplicationState.of(machine), new EventFeed(), applicationVersion);
    }

    /** Applies the next entry. */
    public void apply(LogEntry entry) {
        if (entry.type() == EntryType.CONFIGURATION) {
            configurationIndex = entry.index();
        }
        if (!state.follow(entry) && entry.type() != EntryType.NO_OP) {
            state.apply(
                    entry,
                    state.levels(),
                    Math.max(applicationVersion, state.levels().application()));
        }
        last = entry.id();
        timestamp = entry.timestamp();
    }

    /** The metadata for a snapshot of the entries applied so far; empty if no entry had a configuration. */
    public Optional<SnapshotMetadata> metadata() {
        return Optional.ofNullable(state.configuration())
                .map(latest -> new SnapshotMetadata(last, configurationIndex, latest, timestamp));
    }

    /** Writes the state as a snapshot holds it. */
    public void writeTo(OutputStream target) throws IOException {
        try (Capture capture = state.captureForSnapshot()) {
            capture.writeTo(target);
        }
    }
}
