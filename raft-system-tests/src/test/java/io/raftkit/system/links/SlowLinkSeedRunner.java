package io.raftkit.system.links;

import java.util.function.LongConsumer;

/** Runs a seed of {@link SlowLinkRun}, with the classes of its own class loader. */
public final class SlowLinkSeedRunner implements LongConsumer {
    @Override
    public void accept(long seed) {
        new SlowLinkRun(seed).run();
    }
}
