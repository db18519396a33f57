package io.raftkit.testkit.simulation.host;

import io.raftkit.GroupBuilder;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The data of one group on one host, from its creation to its removal. */
final class SimulatedReplica {
    /**
     * What the application knows about a replica that it wants on a host.
     *
     * @param members sets the initial members, or the hosts to join; used at each start
     */
    record Origin(SimulatedGroup group, Consumer<GroupBuilder> members) {}

    private final SimulatedHost host;
    private final Origin origin;
    private final DiskContents disk;
    private NodeView view;
    private @Nullable ReplicaNode node;
    private @Nullable Configuration known;
    private long closedUntil;
    private boolean isMoving;
    private boolean hasRun;

    SimulatedReplica(SimulatedHost host, Origin origin, Incarnation incarnation) {
        this.host = host;
        this.origin = origin;
        this.disk = new DiskContents(incarnation, new LogImage(), new ArrayDeque<>());
        this.view = new NodeView(host.id(), disk.log(), disk);
    }

    SimulatedHost host() {
        return host;
    }

    SimulatedGroup group() {
        return origin.group();
    }

    Origin origin() {
        return origin;
    }

    Incarnation incarnation() {
        return disk.incarnation();
    }

    /** The replica's log and disk, as seen by the node that opened them last. */
    NodeView view() {
        return view;
    }

    /** Begins a view for the next node, which sees only what is durable. */
    NodeView reopen() {
        view = new NodeView(host.id(), disk.log().copy(), disk);
        return view;
    }

    Optional<ReplicaNode> node() {
        return Optional.ofNullable(node);
    }

    void started(ReplicaNode started) {
        node = started;
    }

    void ended() {
        known = node == null ? known : node.status().configuration();
        node = null;
    }

    /** Whether the replica's log is not empty, and its node uses this configuration, or used it when it ended. */
    boolean knows(Configuration configuration) {
        return disk.log().last().index() > 0
                && configuration.equals(node == null ? known : node.status().configuration());
    }

    /** The time before which the application does not start the node again, unless the host restarts. */
    long closedUntil() {
        return closedUntil;
    }

    void keepClosedUntil(long time) {
        closedUntil = time;
    }

    /** Whether a node has ever started on this replica. Until then, the host may undo the replica's creation. */
    boolean hasRun() {
        return hasRun;
    }

    void started() {
        hasRun = true;
    }

    /** Whether the application has asked to move this replica, so that the host may remove it. */
    boolean isMoving() {
        return isMoving;
    }

    void beginMove() {
        isMoving = true;
    }
}
