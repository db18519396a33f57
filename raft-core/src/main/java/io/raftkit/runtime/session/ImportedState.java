package io.raftkit.runtime.session;

import io.raftkit.error.StorageException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.shapes.StrictStreams;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Creates a snapshot from existing application data that has never belonged to a node. */
public final class ImportedState {
    /** Index 2, because a joining node would mistake a configuration at index 1 for a cluster that is bootstrapping. */
    private static final LogId POSITION = new LogId(1, 2);

    private ImportedState() {}

    /** Writes the state without sessions, as the snapshot of a cluster that has never run. */
    public static Snapshot write(StateMachine machine, SnapshotStore store, long timestamp) throws IOException {
        ApplicationState application = ApplicationState.of(machine);
        if (isOfNode(application)) {
            throw new IOException("this state belongs to a node, whose log may have later writes: start its cluster,"
                    + " and use Backups.save or 'raftkit backup'");
        }
        Levels levels = new Levels(Levels.NEWEST, application.captureAllParts());
        List<Member> members = List.of(new Member(NodeId.of("import"), "import", new Incarnation(UUID.randomUUID())));
        Configuration configuration = new Configuration(ClusterId.of(members), members, List.of(), 0, levels);
        Optional<DurableStateMachine> durable = application.durable();
        if (durable.isPresent()) { // commit first: a durable state machine captures only its committed state
            durable.get().commit(application.storedPosition()).finish();
        }
        try (StateMachine.Capture capture = SnapshotContent.capture(new SessionTable(), machine.capture(), levels);
                SnapshotStore.Writer writer =
                        store.begin(new SnapshotMetadata(POSITION, POSITION.index(), configuration, timestamp))) {
            try (OutputStream target = writer.output()) {
                StrictStreams.write(capture, target);
            }
            return writer.commit();
        }
    }

    private static boolean isOfNode(ApplicationState application) {
        try {
            return StatePosition.of(application) != null;
        } catch (StorageException e) {
            return false; // the stored position is not in RaftKit's format: the application wrote it
        }
    }
}
