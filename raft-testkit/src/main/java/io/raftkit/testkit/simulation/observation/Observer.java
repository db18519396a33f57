package io.raftkit.testkit.simulation.observation;

import io.raftkit.consensus.Message;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.spi.LogWrite;

/** Receives all events of a simulated cluster at the moment they happen. */
public interface Observer {
    /** A node started. */
    default void started(NodeView node, NodeStatus status) {}

    /** The node passed a write to its log store; {@link NodeView#log} does not contain it yet. */
    default void writing(NodeView node, LogWrite write) {}

    /** The node's log contains new entries from index {@code from} on. */
    default void written(NodeView node, long from) {}

    /** The node replaces its log by a snapshot that ends with {@code lastIncluded}. */
    default void reset(NodeView node, LogId lastIncluded) {}

    /** A write of the node became durable. */
    default void persisted(NodeView node) {}

    /** The node passed a message to its transport. */
    default void sent(NodeView node, NodeId to, Message message) {}

    /** A message from {@code from} reached the node, which processes it after its earlier input. */
    default void received(NodeView node, NodeId from, Message message) {}

    /** The node's status changed during the last event. */
    default void changed(NodeView node, NodeStatus before, NodeStatus after) {}

    /** The node applied a command. */
    default void applied(NodeView node, AppliedCommand applied) {}

    /** {@code JsonCodec} could not encode the non-null result of a command or query. */
    default void resultLost(Throwable cause) {}

    /**
     * The node restored a snapshot or reopened its state on disk. {@code index} and {@code digest} are those of the
     * last {@link AppliedCommand} in that state.
     */
    default void restored(NodeView node, long index, long digest) {}

    /** The node's durable state machine begins to save its state, which has the commands up to {@code index}. */
    default void stateCommitted(NodeView node, long index) {}

    /** That state now survives a crash. */
    default void stateSaved(NodeView node) {}

    /** The cluster informed the node that it is no longer a member. */
    default void removed(NodeView node) {}

    /** The node reported that a member has diverged: its checksums differ from those of other members. */
    default void replicaDiffers(NodeView node, ReplicaDifference difference) {}

    /** The node crashed or stopped. */
    default void ended(NodeView node) {}

    /** The node's disk lost its data. */
    default void wiped(NodeId node) {}

    /**
     * The disk of a node that is down has lost synced writes, but keeps its incarnation.
     *
     * @param before a copy of the disk before the loss
     */
    default void lostWrites(NodeView before, NodeView after) {}

    /** The node is paused until the virtual time {@code until}, in nanoseconds. */
    default void paused(NodeId node, long until) {}

    /** The node's disk hangs until the virtual time {@code until}, in nanoseconds. */
    default void hung(NodeId node, long until) {}

    /** A fault is about to be injected. */
    default void faultInjected(InjectedFault fault) {}

    /** All network links that were cut work again. */
    default void linksRestored() {}

    /** All cut network links from and to the node work again. */
    default void linksRestored(NodeId node) {}

    /** The first phase of the run, in which faults are injected, ended. */
    default void faultsEnded() {}

    /** Something happened that belongs into the trace and that no other event implies. */
    default void noted(String what) {}

    /** A client sent a request. */
    default void invoked(ClientRequest request) {}

    /** A client learned the outcome of a request. */
    default void completed(ClientRequest request) {}
}
