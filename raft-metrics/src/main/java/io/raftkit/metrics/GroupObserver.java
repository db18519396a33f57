package io.raftkit.metrics;

import io.raftkit.RaftNode;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.NodeObserver;
import org.jspecify.annotations.Nullable;

/** Adds the measurements of one group to the meters of its host. It has no meters, so that it needs little heap. */
final class GroupObserver implements NodeObserver {
    private final RaftNode node;
    private final HostMeters host;
    private final MeterObserver sums;
    private final FlightRecorder flightRecorder;

    /** Guarded by this object. */
    private @Nullable NodeId leader;

    GroupObserver(GroupId group, RaftNode node, HostMeters host) {
        this.node = node;
        this.host = host;
        this.sums = host.recorder();
        this.flightRecorder = new FlightRecorder(node.id(), group.value());
    }

    RaftNode node() {
        return node;
    }

    void start() {
        node.addObserver(this);
        node.addObserver(flightRecorder);
    }

    void stop() {
        node.removeObserver(this);
        node.removeObserver(flightRecorder);
    }

    @Override
    public void passed(Stage stage, NodeId server, long nanos) {
        sums.passed(stage, server, nanos);
    }

    @Override
    public void answered(Request request, long nanos, @Nullable Throwable failure) {
        sums.answered(request, nanos, failure);
    }

    @Override
    public void appended(int entries, long bytes) {
        sums.appended(entries, bytes);
    }

    @Override
    public void synced(long nanos) {
        sums.synced(nanos);
    }

    @Override
    public synchronized void roleChanged(NodeStatus status) {
        if (status.leader() != null && !status.leader().equals(leader)) {
            host.leaderChanged(leader == null);
            leader = status.leader();
        }
    }

    @Override
    public void configurationChanged(Configuration configuration) {
        host.configured(this, configuration);
    }

    @Override
    public void snapshotTaken(Snapshot snapshot) {
        sums.snapshotTaken(snapshot);
    }

    @Override
    public void snapshotInstalled(Snapshot snapshot) {
        sums.snapshotInstalled(snapshot);
    }

    @Override
    public void heldUp(String what) {
        sums.heldUp(what);
    }
}
