package io.raftkit.runtime;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.recovery.Restore;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Complete nodes in virtual time, on one loop. Their stores survive a restart. */
public final class VirtualCluster implements AutoCloseable {
    public static final Duration HEARTBEAT = RaftConfig.DEFAULTS.heartbeatInterval();
    public static final Duration ELECTION_TIMEOUT = RaftConfig.DEFAULTS.electionTimeout();

    /** In virtual time. */
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);

    public final VirtualLoop loop = new VirtualLoop();
    final MemoryNetwork network = new MemoryNetwork(loop);

    /** The events that the nodes' listeners have received, a line each. */
    final List<String> events = new ArrayList<>();

    /** The incarnations of members that have lost their data, as reported by leaders. */
    private final Map<String, Incarnation> newIncarnations = new TreeMap<>();

    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private final Map<String, MemoryLogStore> logs = new TreeMap<>();
    private final Map<String, MemorySnapshotStore> snapshots = new TreeMap<>();

    private final class Listener implements NodeListener {
        private final String id;

        Listener(String id) {
            this.id = id;
        }

        @Override
        public void roleChanged(NodeStatus status) {
            events.add(id + " " + status.role() + " " + status.term());
        }

        @Override
        public void configurationChanged(Configuration configuration) {
            events.add(id + " " + configuration.members());
        }

        @Override
        public void identityLost() {
            events.add(id + " lost its identity");
        }

        @Override
        public void removed() {
            events.add(id + " removed");
        }

        @Override
        public void memberLostData(NodeId member, Incarnation now) {
            newIncarnations.put(member.value(), now);
            events.add(id + " saw that " + member + " lost its data");
        }
    }

    /** Starts a new cluster and waits for its leader. */
    public static VirtualCluster of(String... ids) {
        VirtualCluster cluster = new VirtualCluster();
        for (String id : ids) {
            cluster.start(
                    id,
                    builder -> builder.members(
                            Stream.of(ids).map(VirtualCluster::endpoint).toList()));
        }
        cluster.await(() ->
                cluster.nodes.values().stream().anyMatch(node -> node.status().isLeader()));
        cluster.pass(ELECTION_TIMEOUT);
        return cluster;
    }

    public static Endpoint endpoint(String id) {
        return new Endpoint(NodeId.of(id), "memory:" + id);
    }

    /** Starts a node on its stores, which are created if it is new. */
    public RaftNode start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        RaftNode node = settings.apply(RaftNode.builder()
                        .id(NodeId.of(id))
                        .stateMachine(new Text())
                        .log(logs.computeIfAbsent(id, any -> new MemoryLogStore()))
                        .snapshots(snapshots.computeIfAbsent(id, any -> new MemorySnapshotStore()))
                        .transport(network.transport(NodeId.of(id)))
                        .listener(new Listener(id))
                        .loops(loop)
                        .random(new SplittableRandom(id.hashCode())))
                .build()
                .start();
        nodes.put(id, node);
        return node;
    }

    public RaftNode node(String id) {
        RaftNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalStateException(id + " does not run");
        }
        return node;
    }

    /** Closes a node and keeps its stores. */
    public void stop(String id) {
        RaftNode node = node(id);
        nodes.remove(id);
        node.close();
    }

    /** The new incarnation of a member that has lost its data, as the leader reported it. */
    Incarnation newIncarnation(String id) {
        return Objects.requireNonNull(newIncarnations.get(id), "no leader has reported that " + id + " lost its data");
    }

    /** Disconnects a node from all others for some time. */
    public void cut(String id, Duration time) {
        network.disconnect(NodeId.of(id));
        loop.schedule(time.toNanos(), () -> network.connect(NodeId.of(id)));
    }

    /** A transport for a node that loses some of the messages that the node sends. */
    Transport losing(String id, Predicate<Message> isLost) {
        Transport transport = network.transport(NodeId.of(id));
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) ->
                        method.getName().equals("send") && isLost.test(((Envelope) arguments[1]).message())
                                ? null
                                : method.invoke(transport, arguments));
    }

    /** Deletes the stores of a stopped node. */
    public void wipe(String id) {
        logs.remove(id);
        snapshots.remove(id);
    }

    /** Replaces the stores of a stopped node by a backup. */
    public void restore(Restore node, SnapshotStream backup) throws IOException {
        MemoryLogStore log = new MemoryLogStore();
        MemorySnapshotStore store = new MemorySnapshotStore();
        node.into(log, store, backup, done -> {});
        logs.put(node.self().id().value(), log);
        snapshots.put(node.self().id().value(), store);
    }

    /** Opens the stores of a stopped node to recover the cluster from them. */
    public Survivor survivor(String id) {
        return Survivor.open(
                GroupId.DEFAULT,
                NodeId.of(id),
                Objects.requireNonNull(logs.get(id)),
                Objects.requireNonNull(snapshots.get(id)));
    }

    /** The leader with the highest term. */
    public RaftNode leader() {
        return nodes.values().stream()
                .filter(node -> node.status().isLeader())
                .reduce((a, b) -> a.status().term() > b.status().term() ? a : b)
                .orElseThrow();
    }

    public String leaderId() {
        return leader().id().value();
    }

    /** The first of these nodes that is not the leader. */
    public String follower(String... ids) {
        return Stream.of(ids).filter(id -> !id.equals(leaderId())).findFirst().orElseThrow();
    }

    /** Waits for the first leader, and makes it hand over if it is this node. */
    public void awaitLeaderOtherThan(String id) {
        await(() -> nodes.values().stream().anyMatch(node -> node.status().isLeader()));
        pass(ELECTION_TIMEOUT);
        if (leaderId().equals(id)) {
            get(node(id).administration().transferLeadership());
            pass(ELECTION_TIMEOUT);
        }
    }

    /** Advances the time. */
    public void pass(Duration time) {
        loop.runFor(time.toNanos());
    }

    /** Advances the time until the condition holds. */
    public void await(BooleanSupplier condition) {
        long end = loop.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (loop.nanoTime() >= end) {
                throw new AssertionError("the condition does not hold after " + AWAIT_TIMEOUT + "; events: " + events);
            }
            pass(Duration.ofMillis(1));
        }
    }

    /** Advances the time until the future completes. */
    public <T> T get(CompletableFuture<T> answer) {
        await(answer::isDone);
        return answer.join();
    }

    public String text(CompletableFuture<Bytes> answer) {
        return get(answer).toUtf8();
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }
}
