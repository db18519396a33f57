package io.raftkit.server.ui;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.RaftNode;
import java.util.List;
import java.util.Optional;

/** Nodes in this process that a {@link LiveServer} shows and controls. */
public interface LiveCluster {
    /** A running node; {@code isCut} says whether it is disconnected from all other nodes. */
    record Running(RaftNode node, MeterRegistry metrics, boolean isCut) {}

    /** The actions that the page can apply to a node. */
    enum Action {
        /** Crashes the node. */
        CRASH,
        /** Restarts the node with its data. */
        RESTART,
        /** Disconnects the node from all others. */
        CUT,
        /** Reconnects the node. */
        HEAL
    }

    /** The ids of all nodes, in order. */
    List<String> ids();

    /** The node with this id, if it is running. */
    Optional<Running> running(String id);

    /** Applies an action to a node. Ignores an action that does not apply, such as a restart of a running node. */
    void control(String id, Action action);
}
