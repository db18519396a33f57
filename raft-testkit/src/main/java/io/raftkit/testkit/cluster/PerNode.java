package io.raftkit.testkit.cluster;

import io.raftkit.model.NodeId;

/**
 * Creates a part of a node, such as its state machine or its log store. Called each time the node starts.
 *
 * @param <T> the type of the part
 */
@FunctionalInterface
public interface PerNode<T> {
    /** Creates the part for the node {@code id}, or opens it again. */
    T create(NodeId id) throws Exception;
}
