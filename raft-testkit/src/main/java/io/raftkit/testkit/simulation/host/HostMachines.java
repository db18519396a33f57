package io.raftkit.testkit.simulation.host;

import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.List;
import java.util.function.Supplier;

/** The machines of hosts, for the injector of hardware faults. */
record HostMachines(Deployment deployment, Operator operator) implements Machines {
    @Override
    public VirtualTime time() {
        return deployment.time();
    }

    @Override
    public SimulatedNetwork network() {
        return deployment.network();
    }

    @Override
    public long timeout() {
        return deployment.timeout();
    }

    @Override
    public List<Machine> all() {
        return List.copyOf(deployment.hosts());
    }

    @Override
    public boolean hasSimulatedLogs() {
        return deployment.underTest().log() == null;
    }

    @Override
    public void inject(FaultKind kind, Supplier<String> what, Runnable action) {
        if (!deployment.isCalm()) {
            deployment.note(what.get());
            action.run();
        }
    }

    @Override
    public void crash(NodeId id) {
        deployment.host(id).crash();
    }

    @Override
    public void wipeIfTolerable(NodeId id) {
        operator.replaceDisk(deployment.host(id));
    }
}
