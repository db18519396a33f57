package io.raftkit.testkit.cluster;

import io.raftkit.RaftNodeBuilder;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link TestCluster}. All settings are optional. This cluster has files and sockets, as in production:
 *
 * <pre>{@code
 * TestCluster<Counter> cluster = TestCluster.builder(3, id -> new Counter())
 *         .log(id -> MapDbLogStore.open(directory.resolve(id + "-log")))
 *         .snapshots(id -> FileSnapshotStore.open(directory.resolve(id + "-snapshots")))
 *         .transport(id -> NettyTransport.create())
 *         .start();
 * }</pre>
 *
 * <p>A node closes its stores and its transport when it stops, so each restart asks for them again.
 *
 * @param <S> the type of the state machine
 */
public final class TestClusterBuilder<S> {
    private final int size;
    private final PerNode<S> stateMachines;
    private final Function<? super S, ? extends StateMachine> wrapper;
    private @Nullable PerNode<? extends LogStore> logs;
    private @Nullable PerNode<? extends SnapshotStore> snapshots;
    private @Nullable PerNode<? extends Transport> transports;
    private @Nullable Function<NodeId, String> addresses;
    private RaftConfig config = RaftConfig.DEFAULTS;
    private BiConsumer<NodeId, RaftNodeBuilder> settings = (id, node) -> {};
    private Duration waitLimit = Duration.ofMinutes(1);

    TestClusterBuilder(int size, PerNode<S> stateMachines, Function<? super S, ? extends StateMachine> wrapper) {
        if (size < 1) {
            throw new IllegalArgumentException("size is " + size + " but must be at least 1");
        }
        this.size = size;
        this.stateMachines = stateMachines;
        this.wrapper = wrapper;
    }

    /** Limits and timeouts of all nodes; default {@link RaftConfig#DEFAULTS}. */
    public TestClusterBuilder<S> config(RaftConfig value) {
        config = value;
        return this;
    }

    /** Opens the log of a node; default one in memory, which survives restarts. */
    public TestClusterBuilder<S> log(PerNode<? extends LogStore> value) {
        logs = value;
        return this;
    }

    /**
     * Opens the snapshots of a node; default a store in memory, which survives restarts within this cluster. If you set
     * a {@link #log}, this default store is therefore {@linkplain MemorySnapshotStore#treatedAsDurable treated as
     * durable}.
     */
    public TestClusterBuilder<S> snapshots(PerNode<? extends SnapshotStore> value) {
        snapshots = value;
        return this;
    }

    /** Creates the transport of a node; default a network in memory. */
    public TestClusterBuilder<S> transport(PerNode<? extends Transport> value) {
        transports = value;
        return this;
    }

    /**
     * Supplies the address of each node; called once for each node. By default, a node with your {@link #transport}
     * gets {@code 127.0.0.1} and a port of {@link LoopbackPorts}.
     */
    public TestClusterBuilder<S> addresses(Function<NodeId, String> value) {
        addresses = value;
        return this;
    }

    /**
     * Adds further settings, such as a listener, to the builder of a node each time it starts. Leave its id, members,
     * state machine, stores and transport to the cluster.
     *
     * <pre>{@code
     * .configure((id, node) -> node.applicationVersion(2).nonBlocking())
     * }</pre>
     */
    public TestClusterBuilder<S> configure(BiConsumer<NodeId, RaftNodeBuilder> value) {
        settings = settings.andThen(value);
        return this;
    }

    /** How long a method of the cluster waits before it fails; more than zero, default 1 minute. */
    public TestClusterBuilder<S> waitLimit(Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException("waitLimit is " + value.toMillis() + " ms but must be more than zero");
        }
        waitLimit = value;
        return this;
    }

    /**
     * Starts the nodes, and waits until they have a leader and have applied its log. If that fails, it closes them.
     * Each call starts another cluster.
     */
    public TestCluster<S> start() {
        List<Endpoint> members = IntStream.rangeClosed(1, size)
                .mapToObj(number -> endpoint(NodeId.of("n" + number)))
                .toList();
        MemoryNetwork network = new MemoryNetwork();
        Supplier<SnapshotStore> inMemory =
                logs == null ? MemorySnapshotStore::new : MemorySnapshotStore::treatedAsDurable;
        NodeRecipe<S> recipe = new NodeRecipe<>(
                stateMachines,
                wrapper,
                logs == null ? onePerNode(MemoryLogStore::new) : logs,
                snapshots == null ? onePerNode(inMemory) : snapshots,
                transports == null ? (PerNode<Transport>) network::transport : transports,
                configured(config).andThen(settings),
                new SkippedTime());
        return new TestCluster<>(members, recipe, waitLimit).startAll();
    }

    private Endpoint endpoint(NodeId id) {
        if (addresses != null) {
            return new Endpoint(id, addresses.apply(id));
        }
        return transports == null ? new Endpoint(id, "memory:" + id) : LoopbackPorts.endpoint(id);
    }

    private static BiConsumer<NodeId, RaftNodeBuilder> configured(RaftConfig config) {
        return (id, node) -> node.config(config);
    }

    private static <T> PerNode<T> onePerNode(Supplier<T> create) {
        Map<NodeId, T> created = new ConcurrentHashMap<>();
        return id -> created.computeIfAbsent(id, any -> create.get());
    }
}
