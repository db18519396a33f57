package io.raftkit.system.planted;

import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Swarm;
import java.util.function.LongConsumer;

/** Runs a seed with its features, and with the classes of its own class loader.  */
public final class FeatureSeedRunner implements LongConsumer {
    @Override
    public void accept(long seed) {
        var unused = Swarm.ofNodes(seed, new Coverage()).run();
    }
}
