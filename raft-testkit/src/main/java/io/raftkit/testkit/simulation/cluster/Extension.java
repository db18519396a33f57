package io.raftkit.testkit.simulation.cluster;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.environment.Machines;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Adds features of the product to one run of nodes or hosts. RaftKit's own tests implement it; simulations of users
 * have {@link #NONE}. The methods that take a group and a node are called at each start of that node.
 */
public interface Extension {
    /** Changes nothing. */
    Extension NONE = new Extension() {};

    /** In the leader's reason for refusing a node that lacks a feature or a version in use. */
    String OLD_VERSION = "start it with the version of the members";

    /** The run begins. No machine has started, and faults will occur for {@code faultNanos}. */
    default void begin(Machines machines, long faultNanos) {}

    /** The faults have ended, and the checks of liveness come next. May stop the clients, and run the simulation. */
    default void afterFaults(Runnable stopClients) {}

    /** All other checks have passed. May run the simulation. */
    default void finish() {}

    /** Creates the state machine in place of that of the {@link SystemUnderTest}. */
    default Optional<StateMachine> stateMachine(GroupId group, NodeId node, Path directory) {
        return Optional.empty();
    }

    /** Wraps a state machine on the heap after the simulation has wrapped it. */
    default StateMachine outermost(StateMachine observed) {
        return observed;
    }

    /** Wraps the log of a standalone node. */
    default LogStore log(NodeId node, LogStore log) {
        return log;
    }

    /** Wraps a snapshot store. */
    default SnapshotStore snapshots(GroupId group, NodeId node, SnapshotStore snapshots) {
        return snapshots;
    }

    /** Changes the settings of a standalone node. */
    default void configure(NodeId node, RaftNodeBuilder builder) {}

    /** Changes the settings of a group on a host. */
    default void configure(NodeId host, GroupBuilder builder) {}

    /** Follows the settings in the report of a failure. */
    default String describe() {
        return "";
    }

    /** See {@code SkippingLoops.thresholdDivisor}. */
    default int thresholdDivisor() {
        return 1;
    }

    /** The part of a result that the oracles require to be equal on all nodes. */
    default Bytes commonPart(Bytes result) {
        return result;
    }

    /** Whether this extension causes risks of this kind, and checks them in place of the oracles. */
    default boolean checks(Risk.Kind kind) {
        return false;
    }

    /** Whether this extension has caused a node to stop or to refuse its start. It must then repair that node. */
    default boolean handles(GroupId group, NodeId node, Throwable failure) {
        return false;
    }
}
