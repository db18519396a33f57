package io.raftkit.system.planted;

import io.raftkit.error.StorageException;
import io.raftkit.testkit.simulation.Simulation;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Runs the simulation of a seed with the classes of its own class loader: first without sessions, which most bugs do
 * not need.
 */
public final class SeedRunner implements LongConsumer {
    @Override
    public void accept(long seed) {
        for (Simulation simulation : List.of(Simulation.of(seed).sessions(0), Simulation.of(seed))) {
            try {
                var _ = simulation.run();
            } catch (StorageException refusal) { // the simulation does not report every refused start as a violation
                throw new AssertionError("property: Nodes Restart", refusal);
            }
        }
    }
}
