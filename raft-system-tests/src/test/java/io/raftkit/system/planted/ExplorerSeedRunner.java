package io.raftkit.system.planted;

import io.raftkit.testkit.script.Explorer;
import java.util.function.LongConsumer;

/** Runs an exploration of cores, with the classes of its own class loader. */
public final class ExplorerSeedRunner implements LongConsumer {
    /** About a minute of one core. */
    private static final long STEPS = Long.getLong("raftkit.steps", 15_000_000);

    @Override
    public void accept(long seed) {
        Explorer.explore(seed, STEPS);
    }
}
