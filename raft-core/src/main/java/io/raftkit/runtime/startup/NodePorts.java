package io.raftkit.runtime.startup;

import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.snapshot.SnapshotSchedule;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.Admission;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Transport;

/**
 * The stores, transport and other services that a node is built from. The node closes the log, the snapshots, the
 * transport and the event loops.
 */
public record NodePorts(
        ApplicationState application,
        LogStore log,
        SnapshotStore snapshots,
        SnapshotSchedule snapshotSchedule,
        Transport transport,
        EventLoops loops,
        NodeListener listener,
        Admission admission,
        HostServices hosting) {
    /** Works like {@link Admission#ANY}, but shows that the application has not decided on it. */
    @SuppressWarnings("UnnecessaryMethodReference") // it must be another object
    public static final Admission NO_ADMISSION_CHOSEN = Admission.ANY::objection;

    public NodePorts {
        log = MarkedLog.of(log);
    }

    /** Which of the stores outlast the process. */
    public Durability durability() {
        return Durability.of(log, snapshots, application.isOnDisk());
    }
}
