package io.raftkit.system.matrix;

import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Endpoint;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The place where one member runs: its directories, its network, and the stores that its process has in memory. */
final class Host {
    final Endpoint endpoint;
    final MemoryNetwork network;

    private final Path root;
    private final Map<String, Path> mistaken = new HashMap<>();
    private final Map<Class<?>, Object> inMemory = new HashMap<>();

    Host(Endpoint endpoint, Path root, MemoryNetwork network) {
        this.endpoint = endpoint;
        this.root = root;
        this.network = network;
    }

    Path directory(String name) {
        return mistaken.getOrDefault(name, root.resolve(name));
    }

    /** Runs an action while this host is set up with a directory of another one. */
    void withDirectoryOf(Host other, String name, Runnable action) {
        mistaken.put(name, other.directory(name));
        try {
            action.run();
        } finally {
            mistaken.remove(name);
        }
    }

    /** The same object until {@link #endProcess}. */
    <T> T inMemory(Class<T> type, Supplier<? extends T> create) {
        return type.cast(inMemory.computeIfAbsent(type, absent -> create.get()));
    }

    void endProcess() {
        inMemory.clear();
    }
}
