package io.raftkit.system.planted;

import java.util.function.LongConsumer;

/** Runs a seed of {@link SmallDiskRun}, with the classes of its own class loader. */
public final class SmallDiskSeedRunner implements LongConsumer {
    @Override
    public void accept(long seed) {
        new SmallDiskRun(seed).run();
    }
}
