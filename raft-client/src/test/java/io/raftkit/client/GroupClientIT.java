package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedHosts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.call.Connections;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One client for the groups of several hosts. */
@Tag("full")
class GroupClientIT {
    /** No test may wait for this time: the failures that they expect come at once. */
    private static final ClientOptions OPTIONS = ClientOptions.DEFAULTS.requestTimeout(Duration.ofMinutes(10));

    private static final Bytes ADD = Bytes.utf8("add");

    private static long count(RaftAccess group) {
        return Counter.countIn(get(group.query(Bytes.EMPTY)));
    }

    private static long add(Session session) {
        return Counter.countIn(get(session.propose(ADD)));
    }

    @Test
    void aClientFindsGroupsOfWhichItsHostHasNoReplica() throws IOException {
        try (ServedHosts hosts = new ServedHosts(4, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1")) {
            hosts.create("near", "n1", "n2");
            hosts.create("between", "n2", "n3");
            hosts.create("far", "n3", "n4");
            hosts.create("farthest", "n4");
            await(
                    "the ports",
                    () -> hosts.host("n2").clientPorts().size() == 3
                            && hosts.host("n1").clientPorts().size() == 2
                            && hosts.host("n3").clientPorts().size() == 3);

            GroupClient far = client.group("far");
            try (SnapshotStream backup =
                    get(client.group("between").administration().backup())) {
                assertThat(backup.snapshot().index()).isPositive();
            }
            CompletableFuture<List<Published>> events = far.events(0);
            assertThat(add(get(Session.open(far)))).isEqualTo(1);
            assertThat(get(events).get(0).index()).isEqualTo(far.lastIndex());
            assertThat(count(far)).isEqualTo(1);
            assertThat(count(client.group("near"))).isZero();
            assertThat(count(client.group("farthest"))).isZero();
            assertThat(far.servers()).containsExactlyInAnyOrder(hosts.clientPort("n3"), hosts.clientPort("n4"));
            assertThat(get(client.groups())).map(GroupId::value).containsExactly("between", "far", "farthest", "near");
            assertThat(get(client.hosts().areHosts())).isTrue();
        }
    }

    @Test
    void aHostWithoutPeersLeadsClientsToTheHostsInItsOptions() {
        try (ServedHosts hosts = new ServedHosts(2, ClientPortOptions.DEFAULTS);
                ClientPort port = ClientPort.open(
                        hosts.host("n1"),
                        "127.0.0.1:0",
                        ClientPortOptions.DEFAULTS.hosts(List.of(hosts.clientPort("n2"))));
                RaftClient client = RaftClient.connect("n1=127.0.0.1:" + port.port())) {
            hosts.create("orders", "n2");
            assertThat(count(client.group("orders"))).isZero();
        }
    }

    @Test
    void anUnknownGroupIsNamedAtOnceAndFoundOnceItExists() {
        try (ServedHosts hosts = new ServedHosts(3, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1", "n2", "n3")) {
            GroupClient orders = client.group("orders");
            for (CompletableFuture<?> request : List.of(
                    orders.query(ADD),
                    orders.events(0),
                    Session.open(orders),
                    orders.administration().backup())) {
                assertThatThrownBy(() -> get(request))
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessage("there is no group orders: asked n1, n2, n3");
            }
            assertThatThrownBy(() -> count(client)).hasMessageContainingAll("no group default", "name one");
            assertThatThrownBy(() -> client.group("a/b")).hasMessageContaining("a/b");

            hosts.stop("n3");
            assertThatThrownBy(() -> get(Session.open(orders)))
                    .isInstanceOf(UnreachableException.class)
                    .hasMessageStartingWith("the group orders is not at n1, n2; n3=");
            hosts.create("orders", "n2");
            assertThat(add(get(Session.open(orders)))).isEqualTo(1);
        }
    }

    @Test
    void aRemovedGroupEndsItsSessionsAndItsSuccessorGetsNoneOfTheirCommands() {
        try (ServedHosts hosts = new ServedHosts(2, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1", "n2")) {
            Stream.of("removed", "again", "other").forEach(group -> hosts.create(group, "n1"));
            Session removed = get(Session.open(client.group("removed")));
            Session again = get(Session.open(client.group("again")));
            Session other = get(Session.open(client.group("other")));
            GroupClient old = client.group("again");

            hosts.remove("removed", "n1");
            hosts.remove("again", "n1");
            hosts.create("again", "n2");

            assertThatThrownBy(() -> add(removed)).hasMessageContaining("group of this session was removed");
            assertThatThrownBy(() -> add(removed)).hasMessageContaining("this attempt was not sent");
            assertThatThrownBy(() -> add(again)).isInstanceOf(RaftException.class);
            assertThatThrownBy(() -> count(old))
                    .isInstanceOf(NodeStoppedException.class)
                    .hasMessageContainingAll("group again", "client.group");
            assertThat(count(client.group("again"))).isZero();
            assertThat(add(other)).isEqualTo(1);
        }
    }

    @Test
    void aStuckGroupLeavesMemoryAndConnectionToTheOthers() throws IOException {
        try (ServedHosts hosts = new ServedHosts(1, ClientPortOptions.DEFAULTS);
                Relay relay = new Relay(hosts.clientPort("n1"));
                RaftClient client = RaftClient.connect(OPTIONS, List.of(relay.endpoint()))) {
            hosts.create("stuck", "n1");
            hosts.create("healthy", "n1");
            GroupClient stuck = client.group("stuck");
            Session healthy = get(Session.open(client.group("healthy")));
            CompletableFuture<Bytes> hanging = get(Session.open(stuck)).propose(ServedHosts.HANG);
            hosts.awaitHanging();

            Bytes large = Bytes.wrap(new byte[1_000_000]);
            List<CompletableFuture<Bytes>> queries =
                    Stream.generate(() -> stuck.query(large)).limit(100).toList();
            assertThatThrownBy(() -> get(queries.get(99)))
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContaining("group stuck");
            assertThat(client.pendingBytes()).isBetween(30L << 20, 32L << 20);
            for (int i = 1; i <= 20; i++) {
                assertThat(Counter.countIn(get(healthy.propose(large)))).isEqualTo(i);
            }
            assertThat(hanging).isNotDone();
            assertThat(relay.connections()).isEqualTo(1);

            hosts.release();
            assertThat(Counter.countIn(get(hanging))).isEqualTo(1);
            queries.subList(0, 30).forEach(ServedCluster::get);
        }
    }

    @Test
    void anOldReplicaKeepsNoClientFromTheGroupThatHasReplacedIt() {
        try (ServedHosts hosts = new ServedHosts(2, ClientPortOptions.DEFAULTS);
                RaftClient earlier = hosts.connect(OPTIONS.requestTimeout(Duration.ofSeconds(2)), "n1", "n2")) {
            hosts.create("orders", "n1", "n2");
            GroupClient old = earlier.group("orders");
            await("an answer", () -> failureOf(old) == null);
            hosts.remove("orders", "n2");
            hosts.create("orders", "n2");
            RaftNode leftOver = hosts.host("n1").node(old.id()).orElseThrow();

            await("the end of the old cluster", () -> failureOf(old) instanceof NodeStoppedException);

            await("the loss of the leader", () -> leftOver.status().leader() == null);
            try (RaftClient ofOne = hosts.connect(OPTIONS, "n1");
                    RaftClient ofBoth = hosts.connect(OPTIONS, "n1", "n2")) {
                assertThat(add(get(Session.open(ofOne.group("orders"))))).isEqualTo(1);
                assertThat(count(ofBoth.group("orders"))).isEqualTo(1);
            }
        }
    }

    @Test
    void aRestoredGroupOverrulesItsFormerClusterThatStillHasALeader() throws IOException {
        try (ServedHosts hosts = new ServedHosts(3, ClientPortOptions.DEFAULTS);
                RaftClient earlier = hosts.connect(OPTIONS, "n1", "n2", "n3");
                RaftClient later = hosts.connect(OPTIONS, "n3", "n2", "n1")) {
            hosts.create("orders", "n1", "n2");
            GroupClient old = earlier.group("orders");
            Session session = get(Session.open(old));
            try (SnapshotStream backup = get(old.administration().backup())) {
                add(session);
                hosts.host("n3").group("orders").restore(backup, bytes -> {});
            }

            assertThat(count(later.group("orders"))).isZero();
        }
    }

    @Test
    void aSessionAtSupersededReplicasFailsWithTheCause() throws IOException {
        try (ServedHosts hosts = new ServedHosts(3, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1", "n2")) {
            hosts.create("orders", "n1", "n2", "n3");
            GroupClient old = client.group("orders");
            Session session = get(Session.open(old));
            hosts.remove("orders", "n3");
            add(session);
            try (SnapshotStream backup = get(old.administration().backup())) {
                hosts.host("n3").group("orders").restore(backup, bytes -> {});
            }
            await("the end of the old cluster", () -> failureOf(old) instanceof NodeStoppedException);

            assertThatThrownBy(() -> add(session)).hasMessageContaining("the group was recovered, restored");
        }
    }

    private static @Nullable Throwable failureOf(GroupClient group) {
        return catchThrowable(() -> count(group));
    }

    @Test
    void onlyTheLastIndexRemainsOfAGroupThatIsNoLongerUsed() {
        try (ServedHosts hosts = new ServedHosts(1, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1")) {
            Stream.of("used", "held", "watched").forEach(group -> hosts.create(group, "n1"));
            GroupClient held = client.group("held");
            count(held);
            CompletableFuture<List<Published>> watch = client.group("watched").events(0);
            count(client.group("used"));
            long index = client.group("used").lastIndex();
            assertThat(failureOf(client.group("unknown"))).isInstanceOf(InvalidRequestException.class);

            awaitForgotten(client, "used", "unknown");

            assertThat(client.group("used").lastIndex()).isEqualTo(index).isPositive();
            assertThat(count(client.group("used"))).isZero();
            assertThat(count(held)).isZero();
            add(get(Session.open(client.group("watched"))));
            assertThat(get(watch)).hasSize(1);
        }
    }

    private static void awaitForgotten(RaftClient client, String... groups) {
        var links = Stream.of(groups)
                .map(name -> new WeakReference<>(client.group(name).sessions()))
                .toList();
        Connections connections = client.connections();
        await("the release of the groups", () -> {
            connections.schedule(Duration.ZERO, connections.groups()::sweep);
            System.gc();
            return links.stream().allMatch(link -> link.refersTo(null));
        });
    }

    @Test
    void aForgottenGroupChangesItsClusterOnlyWithAFailure() {
        try (ServedHosts hosts = new ServedHosts(2, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1");
                RaftClient writer = hosts.connect(OPTIONS, "n2")) {
            hosts.create("both", "n1", "n2");
            hosts.create("orders", "n2");
            add(get(Session.open(writer.group("orders"))));
            await("an answer", () -> failureOf(client.group("orders")) == null);
            awaitForgotten(client, "orders");
            hosts.create("orders", "n1");
            RaftNode namesake = hosts.host("n1").node(GroupId.of("orders")).orElseThrow();
            await("a leader", () -> namesake.status().isLeader());

            assertThat(count(client.group("orders"))).isEqualTo(1);

            awaitForgotten(client, "orders");
            hosts.remove("orders", "n2");

            assertThat(failureOf(client.group("orders"))).isInstanceOf(NodeStoppedException.class);
            assertThat(client.group("orders").lastIndex()).isZero();
            assertThat(count(client.group("orders"))).isZero();
        }
    }

    @Test
    void tokensHaveTheirRightsInEachGroup() {
        String read = "the token to read";
        String write = "the token to write";
        String administer = "the token to administer";
        NodeId n1 = NodeId.of("n1");
        GroupId orders = GroupId.of("orders");
        try (ServedHosts hosts = new ServedHosts(1, ClientPortOptions.DEFAULTS.tokens(read, write, administer));
                RaftClient stranger = hosts.connect(OPTIONS, "n1");
                RaftClient reader = hosts.connect(OPTIONS.token(read), "n1");
                RaftClient writer = hosts.connect(OPTIONS.token(write), "n1");
                RaftClient administrator = hosts.connect(OPTIONS.token(administer), "n1")) {
            get(administrator.hosts().create(n1, orders, hosts.endpoints("n1")));
            get(administrator.hosts().create(n1, orders, hosts.endpoints("n1")));
            assertThat(add(get(Session.open(writer.group(orders))))).isEqualTo(1);
            assertThat(count(reader.group(orders))).isEqualTo(1);

            assertThatThrownBy(() -> count(stranger.group(orders))).hasMessageContaining("needs a token");
            assertThatThrownBy(() -> get(stranger.groups())).hasMessageContaining("needs a token");
            assertThatThrownBy(() -> get(Session.open(reader.group(orders)))).hasMessageContaining("not to write");
            assertThatThrownBy(() -> get(writer.group(orders).administration().backup()))
                    .hasMessageContaining("may not administer");
            assertThatThrownBy(() -> get(writer.hosts().remove(n1, orders))).hasMessageContaining("may not administer");

            get(administrator.hosts().remove(n1, orders));
            assertThat(get(reader.groups())).isEmpty();
        }
    }

    @Test
    void loneNodesServeTheGroupDefaultAndNoOther() {
        try (ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS);
                RaftClient client = RaftClient.connect(OPTIONS, cluster.servers())) {
            for (int i = 0; i < 2; i++) { // without a connection, and with one
                assertThatThrownBy(() -> count(client.group("orders")))
                        .hasMessageContainingAll("there is no group orders", "lone nodes");
                assertThat(get(client.group("default").query(Bytes.EMPTY))).isEqualTo(Bytes.EMPTY);
            }
            assertThat(get(client.hosts().areHosts())).isFalse();
            assertThatThrownBy(() -> get(client.groups())).hasMessageContaining("lone node");
        }
    }

    @Test
    void idleGroupsAndTheirWatchesCauseNoTraffic() throws IOException {
        int groups = Integer.getInteger("raftkit.groups", 200);
        try (ServedHosts hosts = new ServedHosts(1, ClientPortOptions.DEFAULTS);
                Relay relay = new Relay(hosts.clientPort("n1"));
                RaftClient client = RaftClient.connect(OPTIONS, List.of(relay.endpoint()))) {
            List<CompletableFuture<List<Published>>> watches = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                hosts.create("g" + i, "n1");
            }
            for (int i = 0; i < groups; i++) {
                GroupClient group = client.group("g" + i);
                watches.add(group.events(
                        get(group.read(Bytes.EMPTY, Consistency.LINEARIZABLE)).index()));
            }
            await("the watches", () -> hosts.port("n1").pendingRequests() == groups);

            // Keep-alives have four bytes, and mark the time: a client of a lone node would ask for the status
            // meanwhile.
            long before = relay.bytes();
            await("keep-alives", () -> relay.bytes() - before >= 24);
            assertThat(relay.bytes() - before).isLessThan(groups);
            assertThat(relay.connections()).isEqualTo(1);
            assertThat(watches).noneMatch(CompletableFuture::isDone);

            add(get(Session.open(client.group("g7"))));
            assertThat(get(watches.get(7))).hasSize(1);
        }
    }

    @Test
    void commandsAreAppliedOnceWhileAllReplicasMoveAndTheListedHostEnds() {
        try (ServedHosts hosts = new ServedHosts(6, ClientPortOptions.DEFAULTS);
                RaftClient client = hosts.connect(OPTIONS, "n1");
                RaftClient administrator = hosts.connect(OPTIONS, "n1", "n2", "n3")) {
            hosts.create("busy", "n1", "n2", "n3");
            hosts.create("idle", "n1");
            GroupClient busy = client.group("busy");
            Session session = get(Session.open(busy));
            Session idle = get(Session.open(client.group("idle")));
            CompletableFuture<List<Published>> watch = client.group("idle").events(0);
            RemoteHosts remote = administrator.hosts();
            CompletableFuture<Void> moves = remote.drain(NodeId.of("n1"), hosts.endpoints("n4"))
                    .thenCompose(done -> remote.move(
                            NodeId.of("n2"), busy.id(), hosts.host("n5").endpoint()))
                    .thenCompose(done -> remote.move(
                            NodeId.of("n3"), busy.id(), hosts.host("n6").endpoint()));

            long added = 0;
            while (!moves.isDone()) {
                for (CompletableFuture<Bytes> each :
                        Stream.generate(() -> session.propose(ADD)).limit(20).toList()) {
                    assertThat(Counter.countIn(get(each))).isEqualTo(++added);
                }
            }
            get(moves);
            try (RaftClient late = hosts.connect(OPTIONS, "n1")) {
                assertThat(count(late.group("busy"))).isEqualTo(added).isPositive();
            }
            Stream.of("n1", "n2", "n3").forEach(hosts::stop);

            assertThat(add(session)).isEqualTo(added + 1);
            assertThat(add(idle)).isEqualTo(1);
            assertThat(get(watch)).hasSize(1);
        }
    }
}
