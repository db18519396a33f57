package io.raftkit.testkit.simulation;

import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.Extension;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Gives the tests of this module the extensions of the simulations, which are no API. */
public final class Extended {
    private Extended() {}

    public static Simulation nodes(long seed, Supplier<Extension> extensions, UnaryOperator<ClusterSettings> settings) {
        return Simulation.of(seed).extendedBy(extensions).plan(plan -> plan.with(settings.apply(plan.settings())));
    }

    public static HostSimulation hosts(long seed, Extension extension, boolean isOnDisk) {
        return HostSimulation.of(seed).extendedBy(extension, isOnDisk);
    }
}
