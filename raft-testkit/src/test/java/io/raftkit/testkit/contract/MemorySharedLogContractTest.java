package io.raftkit.testkit.contract;

import io.raftkit.memory.MemorySharedLog;
import io.raftkit.spi.SharedLog;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A log in memory lives as long as its instance, which stands for the directory. */
class MemorySharedLogContractTest extends SharedLogContract {
    private final Map<Path, SharedLog> stores = new HashMap<>();

    @Override
    protected SharedLog openShared(Path directory) {
        return stores.computeIfAbsent(directory, _ -> new MemorySharedLog());
    }
}
