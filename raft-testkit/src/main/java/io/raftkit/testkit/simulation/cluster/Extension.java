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
 * Hooks through which a test exercises further features of RaftKit in one simulated run of nodes or hosts. RaftKit's
 * own tests implement it; simulations of users have {@link #NONE}. The methods that take a group and a node are called
 * at each start of that node.
 */
public interface Extension {
    /** Changes nothing. */
    Extension NONE = new Extension() {};

    /**
     * Part of the message with which a leader refuses a node that lacks a feature or a version that the cluster uses.
     * The simulation recognises such refusals by this text.
     */
    String OLD_VERSION = "start it with the version of the members";

    /** The run begins. No machine has started, and faults will occur for {@code faultNanos}. */
    default void begin(Machines machines, long faultNanos) {}

    /**
     * Called after the fault phase, before liveness is checked. The extension may stop the clients, and let the
     * simulation run on.
     */
    default void afterFaults(Runnable stopClients) {}

    /** How many steps an operator has taken to repair differing or corrupt replicas. They may cause an election. */
    default long repairSteps() {
        return 0;
    }

    /** Whether this standalone node has stored that a majority contradicts its results. It may not report that yet. */
    default boolean isContradicted(NodeId node) {
        return false;
    }

    /** Called after all other checks have passed. The extension may let the simulation run on. */
    default void finish() {}

    /** Creates the state machine in place of that of the {@link SystemUnderTest}. */
    default Optional<StateMachine> stateMachine(GroupId group, NodeId node, Path directory) {
        return Optional.empty();
    }

    /** Wraps a state machine that is not durable, around the simulation's own {@code ObservedStateMachine}. */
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

    /** Returns text that a failure report prints after the settings of the run. */
    default String describe() {
        return "";
    }

    /** The divisor for fixed thresholds of a node, such as an hour, that a short run would otherwise never reach. */
    default int thresholdDivisor() {
        return 1;
    }

    /** The part of a command's result that the simulation requires to be equal on all nodes. */
    default Bytes commonPart(Bytes result) {
        return result;
    }

    /**
     * Whether this extension causes {@link Risk}s of this kind and checks them itself, so that the simulation's own
     * checks ignore them.
     */
    default boolean checks(Risk.Kind kind) {
        return false;
    }

    /** Whether this extension has caused what a node reports as suspicious about its peer {@code from}. */
    default boolean explainsSuspicion(GroupId group, NodeId from, String what) {
        return false;
    }

    /** Whether this extension has caused a node to stop or to refuse its start. It must then repair that node. */
    default boolean handles(GroupId group, NodeId node, Throwable failure) {
        return false;
    }
}
