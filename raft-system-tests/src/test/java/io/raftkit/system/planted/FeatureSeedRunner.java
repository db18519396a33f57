package io.raftkit.system.planted;

import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.FeatureKind;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.testkit.simulation.Simulation;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/** Runs a seed with features, and with the classes of its own class loader. */
public final class FeatureSeedRunner implements LongConsumer {
    private final LongFunction<Simulation> simulation;

    /** Each seed draws its features. */
    public FeatureSeedRunner() {
        simulation = seed -> Swarm.ofNodes(seed, new Coverage());
    }

    /** Each seed has exactly these constants of {@link FeatureKind}. */
    public FeatureSeedRunner(List<String> features) {
        Set<FeatureKind> kinds =
                EnumSet.copyOf(features.stream().map(FeatureKind::valueOf).toList());
        simulation = seed -> Swarm.ofNodes(seed, kinds, new Coverage());
    }

    @Override
    public void accept(long seed) {
        var _ = simulation.apply(seed).run();
    }
}
