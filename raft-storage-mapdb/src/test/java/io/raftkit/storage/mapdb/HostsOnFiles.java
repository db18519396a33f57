package io.raftkit.storage.mapdb;

import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Hosts in virtual time, with their logs on a file system that can lose power. */
final class HostsOnFiles {
    static final int SEGMENT_BYTES = 64 << 10;

    final CrashFileSystem files;
    final VirtualLoop loop = new VirtualLoop();
    final MemoryNetwork network = new MemoryNetwork(loop);
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Incarnation, SnapshotStore> snapshots = new HashMap<>();

    /** The snapshots that all hosts have begun to take, and to receive. */
    int taken;

    int received;

    HostsOnFiles(CrashFileSystem files) {
        this.files = files;
    }

    static List<Endpoint> endpoints(String... ids) {
        return Stream.of(ids).map(id -> Endpoint.parse(id + "=" + id + ":7000")).toList();
    }

    SharedLog log(String id) {
        Path directory = files.directory(id).resolve("log");
        return MapDbSharedLog.open(
                directory,
                MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES).withVolumes(new PathVolumes(directory)));
    }

    RaftHostBuilder builder(String id) {
        return RaftHost.builder()
                .id(NodeId.of(id))
                .address(id + ":7000")
                .directory(files.directory(id))
                .log(log(id))
                .snapshots((group, replica) -> snapshots.computeIfAbsent(replica, any -> lasting()))
                .transport(network.transport(NodeId.of(id)))
                .loops(loop)
                .random(random.split())
                .groups(group -> group.stateMachine(new Counter()).localCheckpoint(true));
    }

    void pass(long seconds) {
        loop.pass(Duration.ofSeconds(seconds));
    }

    private SnapshotStore lasting() {
        SnapshotStore store = new MemorySnapshotStore();
        return (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (proxy, method, arguments) -> {
                    taken += method.getName().equals("begin") ? 1 : 0;
                    received += method.getName().equals("receive") ? 1 : 0;
                    return method.getName().equals("isDurable") ? true : method.invoke(store, arguments);
                });
    }

    /** Lets a host or a log release its lock in this process, without any further write. */
    void powerOff(Runnable close) {
        files.powerOff();
        try {
            close.run();
        } catch (StorageException expected) {
            // The files cannot be written.
        }
    }
}
