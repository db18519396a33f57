package io.raftkit;

import io.raftkit.model.GroupId;

/**
 * Receives an event when a group starts or is closed on a {@link RaftHost}. Starts and closes are reported one at a
 * time, on the thread that causes them. Methods must not block, nor start or close nodes. Exceptions are logged and
 * ignored.
 */
public interface HostListener {
    /** The node of a group has started. */
    default void started(GroupId group, RaftNode node) {}

    /** The node of a group was closed. A node that has failed stays with its host until it is closed. */
    default void closed(GroupId group, RaftNode node) {}

    /** The shared log or the transport has failed, which stops all groups. Called once, on any thread. */
    default void failed(Throwable cause) {}
}
