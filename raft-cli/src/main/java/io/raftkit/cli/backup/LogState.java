package io.raftkit.cli.backup;

import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.recovery.LogReplay;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Set;

/** The state computed by replaying a log that was never compacted. The server may keep running meanwhile. */
final class LogState {
    private final LogReplay replay;

    private final NodeId owner;

    /**
     * Reads a log.
     *
     * @throws IOException if the log is corrupt, empty, or does not begin with the first entry
     */
    LogState(Path log, StateMachine empty) throws IOException {
        replay = new LogReplay(empty);
        StoredEntries entries = new StoredEntries(log, LogInspection.owner(log).group());
        LogReport report = entries.report();
        owner = report.owner().node();

        if (report.shape().base().index() > 0) {
            throw new IOException("the log in " + log + " begins after entry "
                    + report.shape().base()
                    + ", and the snapshot up to that entry is missing: start the server, and use 'raftkit backup'");
        }
        entries.forEach(replay::apply);
        if (replay.metadata().isEmpty()) {
            throw new IOException("the log in " + log + " has no entries");
        }
    }

    SnapshotMetadata metadata() {
        return replay.metadata()
                .orElseThrow(() -> new IllegalStateException("internal error: the replayed log has no configuration"));
    }

    /** Whether this log alone proves that its entries are committed: its server is the only voter. */
    boolean isCommitted() {
        return metadata().configuration().voters().equals(Set.of(owner));
    }

    void writeTo(OutputStream target) throws IOException {
        replay.writeTo(target);
    }
}
