package io.raftkit.examples.demo;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.metrics.RaftMetrics;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.ui.LiveCluster;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Three nodes that the user can watch, crash and disconnect, and a client that writes continuously. The logs are on
 * disk. The network is in memory, so that it can be partitioned.
 */
final class LiveDemo implements LiveCluster, AutoCloseable {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final int WRITES_PER_SECOND = 10;
    private static final int KEYS = 100;

    /** Slower than usual, so that people can watch an election. */
    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Duration.ofMillis(1500))
            .heartbeatInterval(Duration.ofMillis(150))
            .build();

    private final Path directory;
    private final MemoryNetwork network = new MemoryNetwork();
    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private final ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
    private long writes;

    LiveDemo(Path directory) {
        this.directory = directory;
        IDS.forEach(this::start);
        var _ = client.scheduleAtFixedRate(this::write, 0, 1000 / WRITES_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private void start(String id) {
        Path home = directory.resolve(id);
        RaftNode node = RaftNode.builder()
                .autoInit()
                .id(NodeId.of(id))
                .members(IDS.stream().map(each -> each + "=" + each).toArray(String[]::new))
                .stateMachine(new KeyValueStore())
                .log(MapDbLogStore.open(home.resolve("log")))
                .snapshots(FileSnapshotStore.open(home.resolve("snapshots")))
                .transport(network.transport(NodeId.of(id)))
                .config(CONFIG)
                .build()
                .start();
        MeterRegistry metrics = new SimpleMeterRegistry();
        new RaftMetrics(node).bindTo(metrics);
        running.put(id, new Running(node, metrics, false));
    }

    /**
     * Writes through any node that is ready and connected. A failed write is not retried, because the next one follows
     * soon.
     */
    private void write() {
        writes++;
        Bytes command = Commands.set("key-" + writes % KEYS, Bytes.utf8("value " + writes));
        running.values().stream()
                .filter(each -> !each.isCut() && each.node().health().isReady())
                .findAny()
                .ifPresent(each -> {
                    var _ = each.node().propose(command);
                });
    }

    @Override
    public List<String> ids() {
        return IDS;
    }

    @Override
    public Optional<Running> running(String id) {
        return Optional.ofNullable(running.get(id));
    }

    @Override
    public synchronized void control(String id, Action action) {
        Running now = running.get(id);
        if (now == null) {
            if (action == Action.RESTART) {
                start(id);
            }
            return;
        }
        switch (action) {
            case CRASH -> crash(id, now.node());
            case CUT -> {
                network.disconnect(NodeId.of(id));
                running.put(id, new Running(now.node(), now.metrics(), true));
            }
            case HEAL -> {
                network.connect(NodeId.of(id));
                running.put(id, new Running(now.node(), now.metrics(), false));
            }
            case RESTART -> {} // already running
        }
    }

    /** Cuts the node off first: otherwise, a leader would hand over its leadership before it ends. */
    private void crash(String id, RaftNode node) {
        running.remove(id);
        network.disconnect(NodeId.of(id));
        node.close();
        network.connect(NodeId.of(id));
    }

    @Override
    public synchronized void close() {
        client.shutdownNow();
        running.values().forEach(each -> each.node().close());
        running.clear();
    }
}
