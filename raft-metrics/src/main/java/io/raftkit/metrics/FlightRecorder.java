package io.raftkit.metrics;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.NodeObserver;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/**
 * Writes events of a node for the JDK Flight Recorder. They cost next to nothing while it does not record. The
 * recorders of one node are equal, so a node with several sets of metrics writes each event once.
 */
final class FlightRecorder implements NodeObserver {
    private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A runtime made with jlink may lack the module. The event classes cannot be loaded then. */
    private static final boolean IS_AVAILABLE =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    @Name("raftkit.Election")
    @Label("Election")
    @Category("RaftKit")
    @StackTrace(false)
    static final class Election extends Event {
        @Label("Node")
        String node = "";

        @Label("Group of a host")
        String group = "";

        @Label("Term")
        long term;

        @Label("New leader")
        String leader = "";
    }

    @Name("raftkit.SlowSync")
    @Label("Slow sync of the log")
    @Category("RaftKit")
    @StackTrace(false)
    static final class SlowSync extends Event {
        @Label("Node")
        String node = "";

        @Label("Time taken")
        @Timespan
        long taken;
    }

    @Name("raftkit.HeldUp")
    @Label("Clients are held up")
    @Category("RaftKit")
    @StackTrace(false)
    static final class HeldUp extends Event {
        @Label("Node")
        String node = "";

        @Label("Group of a host")
        String group = "";

        @Label("By")
        String by = "";
    }

    @Name("raftkit.Snapshot")
    @Label("Snapshot")
    @Category("RaftKit")
    @StackTrace(false)
    static final class SnapshotEvent extends Event {
        @Label("Node")
        String node = "";

        @Label("Group of a host")
        String group = "";

        @Label("Taken or installed")
        String event = "";

        @Label("Last entry")
        long index;

        @Label("Size")
        @DataAmount
        long bytes;
    }

    private final String node;
    private final String group;

    /** The event for the election in progress; null while this node knows a leader. */
    private @Nullable Election election;

    private long term;

    /** @param group the id of the node's group on a multi-group host; empty for a standalone node */
    FlightRecorder(NodeId node, String group) {
        this.node = node.value();
        this.group = group;
    }

    /** Records an election event, which lasts from the loss of a leader until the next leader is known. */
    @Override
    public void roleChanged(NodeStatus status) {
        if (IS_AVAILABLE && election == null && (status.leader() == null || status.term() > term)) {
            election = new Election();
            election.begin();
        }
        if (election != null && status.leader() != null) {
            election.node = node;
            election.group = group;
            election.term = status.term();
            election.leader = status.leader().value();
            election.commit();
            election = null;
        }
        term = status.term();
    }

    @Override
    public void synced(long nanos) {
        if (IS_AVAILABLE && nanos >= SLOW_SYNC_NANOS) {
            SlowSync event = new SlowSync();
            event.node = node;
            event.taken = nanos;
            event.commit();
        }
    }

    @Override
    public void heldUp(String by) {
        if (!IS_AVAILABLE) {
            return;
        }
        HeldUp event = new HeldUp();
        event.node = node;
        event.group = group;
        event.by = by;
        event.commit();
    }

    @Override
    public void snapshotTaken(Snapshot snapshot) {
        snapshot("taken", snapshot);
    }

    @Override
    public void snapshotInstalled(Snapshot snapshot) {
        snapshot("installed", snapshot);
    }

    private void snapshot(String what, Snapshot snapshot) {
        if (!IS_AVAILABLE) {
            return;
        }
        SnapshotEvent event = new SnapshotEvent();
        event.node = node;
        event.group = group;
        event.event = what;
        event.index = snapshot.index();
        event.bytes = snapshot.sizeBytes();
        event.commit();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FlightRecorder recorder && recorder.node.equals(node);
    }

    @Override
    public int hashCode() {
        return node.hashCode();
    }
}
