package io.raftkit.storage.rocksdb;

import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Chooses the {@link RocksDbMemory} for a state that is opened without one, from the state's directory and options. */
final class HostMemories {
    private static final long CACHE_BYTES = 256 << 20;
    private static final long WRITE_BYTES = 256 << 20;

    /**
     * The shared memory of each host, by directory. Static, because the host does not depend on RocksDB and so cannot
     * hold it. The memory is kept only as long as a state refers to it.
     */
    private static final Map<Path, WeakReference<RocksDbMemory>> BY_HOST = new HashMap<>();

    private HostMemories() {}

    /** The host's shared memory if the state is in a host's directory and has default sizes; otherwise unshared. */
    static RocksDbMemory of(Path state, RocksDbOptions options) {
        RocksDbOptions usual = RocksDbOptions.defaults();
        if (options.cacheBytes() == usual.cacheBytes() && options.commitBytes() == usual.commitBytes()) {
            for (Path above = state.toAbsolutePath().normalize(); above != null; above = above.getParent()) {
                if (above.endsWith("groups") && Files.isRegularFile(above.resolve("host"))) {
                    return ofHost(above);
                }
            }
        }
        return RocksDbMemory.ownedBy(options);
    }

    private static synchronized RocksDbMemory ofHost(Path groups) {
        WeakReference<RocksDbMemory> known = BY_HOST.get(groups);
        RocksDbMemory memory = known == null ? null : known.get();
        if (memory == null) {
            BY_HOST.values().removeIf(each -> each.get() == null);
            memory = RocksDbMemory.of(CACHE_BYTES, WRITE_BYTES);
            BY_HOST.put(groups, new WeakReference<>(memory));
        }
        return memory;
    }
}
