package io.raftkit.system.swarm;

import io.raftkit.RaftHost;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.environment.Machines;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A simulated cluster of standalone nodes, or a deployment of hosts, as features see it. */
public interface World {
    Machines machines();

    /** The settings of all nodes. */
    RaftConfig config();

    /** The groups that exist. A standalone cluster is one group. */
    List<Group> groups();

    /** The group to which the replica with this name on a machine belongs. It may have been deleted since. */
    Group groupOn(NodeId machine, GroupId name);

    /** The host on a machine; empty if it cannot act, or the nodes are standalone. */
    default Optional<RaftHost> host(NodeId machine) {
        return Optional.empty();
    }

    /** Stops the process of a machine gracefully, if it is up. */
    void stop(NodeId machine);

    /** Starts the process of a machine, if it is down. */
    void start(NodeId machine);

    /** Runs the simulation until the condition holds or the time is over, and returns whether it holds. */
    boolean run(long nanos, BooleanSupplier condition);

    /** Adds a line to the trace. */
    void note(String what);
}
