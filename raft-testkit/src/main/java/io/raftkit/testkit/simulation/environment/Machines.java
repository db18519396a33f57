package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.List;
import java.util.function.Supplier;

/** All machines of a simulation and their network, as the injector of hardware faults sees them. */
public interface Machines {
    VirtualTime time();

    SimulatedNetwork network();

    /** The election timeout in nanoseconds. */
    long timeout();

    /** All machines, in a fixed order. */
    List<Machine> all();

    /** Whether the machines use the simulator's own log stores, into which a corrupt record can be injected. */
    boolean hasSimulatedLogs();

    /** Runs {@code action}, which injects a fault, unless faults are suspended or a replay leaves this one out. */
    void inject(FaultKind kind, Supplier<String> what, Runnable action);

    /** Cuts the power of a machine, if it is up. */
    void crash(NodeId id);

    /**
     * Gives a machine an empty disk, unless the other machines cannot do without its data. If the machine is wiped
     * while up, it crashes first.
     */
    void wipeIfTolerable(NodeId id);
}
