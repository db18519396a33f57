package io.raftkit.examples.network;

import io.raftkit.RaftNode;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Three nodes with files and sockets that reach each other only through proxies. */
final class ProxiedCluster implements AutoCloseable {
    private static final int SIZE = 3;

    private final List<TcpProxy> proxies = new ArrayList<>();
    private final Map<TcpProxy.Direction, LinkQuality> links = new ConcurrentHashMap<>();
    private final TestCluster<KeyValueStore> cluster;
    private final List<RaftNode> nodes;

    ProxiedCluster(Path directory, long seed) throws IOException {
        Map<NodeId, Integer> proxyPorts = new HashMap<>();
        Map<NodeId, Integer> nodePorts = new HashMap<>();
        for (int i = 0; i < SIZE; i++) {
            NodeId id = NodeId.of("n" + (i + 1));
            List<Integer> ports = LoopbackPorts.next(2);
            proxyPorts.put(id, ports.get(0));
            nodePorts.put(id, ports.get(1));
            proxies.add(new TcpProxy(id, ports.get(0), ports.get(1), links, seed + 1000L * i));
        }
        cluster = TestCluster.builder(SIZE, id -> new KeyValueStore())
                .addresses(id -> "127.0.0.1:" + proxyPorts.get(id))
                .log(id -> MapDbLogStore.open(directory.resolve(id + "-log")))
                .snapshots(id -> FileSnapshotStore.open(directory.resolve(id + "-snapshots")))
                .transport(id -> NettyTransport.listenOn("127.0.0.1", Objects.requireNonNull(nodePorts.get(id))))
                .start();
        nodes = cluster.nodes();
    }

    List<RaftNode> nodes() {
        return nodes;
    }

    /** Waits until a majority follows the same leader, and returns it. */
    NodeId awaitLeader() {
        return Eventually.returns(
                "a leader that a majority follows",
                () -> nodes.stream()
                        .flatMap(each -> Optional.ofNullable(each.status().leader()).stream())
                        .filter(leader -> 2 * followersOf(leader) > SIZE)
                        .findFirst());
    }

    private long followersOf(NodeId leader) {
        return nodes.stream()
                .filter(each -> leader.equals(each.status().leader()))
                .count();
    }

    List<NodeId> othersThan(NodeId id) {
        return nodes.stream().map(RaftNode::id).filter(each -> !each.equals(id)).toList();
    }

    /** Sets the quality of one direction between two nodes. */
    void set(NodeId from, NodeId to, LinkQuality quality) {
        links.put(new TcpProxy.Direction(from, to), quality);
    }

    void setEverywhere(LinkQuality quality) {
        for (RaftNode from : nodes) {
            othersThan(from.id()).forEach(to -> set(from.id(), to, quality));
        }
    }

    /** Makes all links perfect, and closes connections that have lost bytes. */
    void heal() {
        links.clear();
        proxies.forEach(TcpProxy::closeBroken);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        for (TcpProxy each : proxies) {
            each.close();
        }
    }
}
