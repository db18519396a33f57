package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.fixtures.Echo;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Survivor;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of a cluster whose servers are replaced, or which ends in a recovery. */
@Timeout(600)
@Tag("full")
class ChangingMembersIT {
    private final MemoryNetwork network = new MemoryNetwork();
    private final Map<String, Server> servers = new HashMap<>();

    /** The stores and the client port of a server stay the same after a restart. */
    private final class Server {
        final Endpoint address;
        final MemoryLogStore log = new MemoryLogStore();
        final MemorySnapshotStore snapshots = new MemorySnapshotStore();
        final List<Runnable> toStop = new ArrayList<>();

        Server(String id) {
            this.address = LoopbackPorts.endpoint(NodeId.of(id));
        }

        RaftNode start(RaftNodeBuilder builder) {
            RaftNode node = builder.id(address.id())
                    .stateMachine(new Echo())
                    .log(log)
                    .snapshots(snapshots)
                    .transport(network.transport(address.id()))
                    .build()
                    .start();
            ClientPort port = ClientPort.open(node, address.address());
            toStop.addAll(List.of(port::close, node::close));
            return node;
        }

        void stop() {
            toStop.forEach(Runnable::run);
            toStop.clear();
        }
    }

    @AfterEach
    void close() {
        servers.values().forEach(Server::stop);
    }

    private Server server(String id) {
        return servers.computeIfAbsent(id, Server::new);
    }

    private static Endpoint member(String id) {
        return Endpoint.parse(id + "=memory:" + id);
    }

    private static RaftNodeBuilder among(String... ids) {
        return RaftNode.builder()
                .members(Stream.of(ids).map(ChangingMembersIT::member).toList());
    }

    private static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!condition.getAsBoolean()) {
            assertThat(end - System.nanoTime())
                    .as("the time to wait for " + what)
                    .isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    @Test
    void anIdleClientFindsTheClusterAfterAllServersWereReplaced() {
        RaftNode last = server("n1").start(among("n1"));
        try (RaftClient client = RaftClient.connect(server("n1").address.toString())) {
            text(client);
            for (String id : List.of("n2", "n3")) {
                NodeId old = last.id();
                RaftNode joined = server(id).start(RaftNode.builder().join(member(id), member(old.value())));
                RaftNode leader = last;
                await(
                        id + " to vote",
                        () -> joined.status()
                                        .configuration()
                                        .member(joined.id())
                                        .filter(each -> each.suffrage() == Suffrage.VOTER)
                                        .isPresent()
                                && leader.status().commitIndex()
                                        >= leader.status().configurationIndex());
                await("the client to learn of " + id, () -> client.servers().contains(server(id).address));
                get(leader.administration().changeMembers(now -> now.without(old)));
                server(old.value()).stop();
                await(
                        id + " to lead",
                        () -> joined.status().isLeader()
                                && joined.status().commitIndex()
                                        == joined.status().lastIndex());
                last = joined;
            }
            get(get(Session.open(client)).propose(Bytes.utf8("a")));
            assertThat(client.servers()).containsExactly(server("n1").address, server("n3").address);
        }
    }

    @Test
    void aClientClosesAfterARecoveryAlthoughAListedServerStaysDown() {
        server("n1").start(among("n1", "n2"));
        server("n2").start(among("n1", "n2"));
        ClientOptions options = ClientOptions.DEFAULTS.requestTimeout(Duration.ofSeconds(3));
        try (RaftClient client = RaftClient.connect(options, List.of(server("n1").address, server("n2").address))) {
            Session session = get(Session.open(client));
            CompletableFuture<List<Published>> events = client.machine("silent").events(0);
            close();
            try (Survivor survivor =
                    Survivor.open(GroupId.DEFAULT, NodeId.of("n2"), server("n2").log, server("n2").snapshots)) {
                survivor.beginNewCluster("memory:n2");
            }
            server("n2").start(among("n2"));
            assertThatThrownBy(() -> get(events)).isInstanceOf(NodeStoppedException.class);
            get(session.ended());
        }
    }

    @Test
    void aLearnedAddressNeverLeadsToAnotherCluster() {
        try (ServedCluster other = new ServedCluster(ClientPortOptions.DEFAULTS);
                ServedCluster own = new ServedCluster(id ->
                        ClientPortOptions.DEFAULTS.advertise(other.server(id).address()));
                RaftClient client = RaftClient.connect(own.server("n1").toString())) {
            other.leader();
            get(own.node(own.leader()).propose(Bytes.utf8("own")));
            assertThat(text(client)).isEqualTo("own");
            own.await("the wrong addresses", () -> client.servers().size() == 3);
            assertThat(client.servers()).containsExactly(own.server("n1"), other.server("n2"), other.server("n3"));
            assertThatThrownBy(() -> get(client.administration().report(NodeId.of("n2"))))
                    .hasMessageContaining("belongs to the cluster");

            own.stop("n1");
            CompletableFuture<Bytes> query = client.query(Bytes.EMPTY);
            own.start("n1");
            assertThat(get(query)).isEqualTo(Bytes.utf8("own"));
        }
    }
}
