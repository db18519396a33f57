package io.raftkit.storage.rocksdb;

import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Finds the memory of a state that was opened without one. The application opens it, and passes only a directory. */
final class HostMemories {
    private static final long CACHE_BYTES = 256 << 20;
    private static final long WRITE_BYTES = 256 << 20;

    /** Static, because a host knows nothing of RocksDB. Its states keep their entry alive. */
    private static final Map<Path, WeakReference<RocksDbMemory>> BY_HOST = new HashMap<>();

    private HostMemories() {}

    /** That of the host whose directory has the state, unless the options choose sizes of their own. */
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
