package io.raftkit.bench.micro;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SnapshotStore;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotBenchmarkTest {
    private static final List<String> CALLS = new ArrayList<>();

    /** Records the calls to its store. */
    public static final class Recording implements AdapterFactory {
        @Override
        public SnapshotStore snapshots(NodeId node, Path directory) {
            SnapshotStore store = new MemorySnapshotStore();
            return (SnapshotStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (proxy, method, arguments) -> {
                        CALLS.add(method.getName());
                        return method.invoke(store, arguments);
                    });
        }
    }

    @Test
    void theStoreIsOpenedAsByANode(@TempDir Path directory) throws Exception {
        SnapshotBenchmark benchmark = new SnapshotBenchmark();
        benchmark.snapshots = Recording.class.getName();
        benchmark.mib = 1;

        benchmark.prepare(directory);
        assertThat(benchmark.read()).isEqualTo(1 << 20);
        benchmark.stop();

        assertThat(CALLS).containsExactly("claim", "recordIncarnation", "begin", "open", "close");
    }
}
