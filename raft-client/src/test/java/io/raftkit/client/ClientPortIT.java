package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.client.port.EventRequestQuota;
import io.raftkit.client.protocol.ClientHandshake;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.TransportException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.transport.netty.TlsOptions;
import io.raftkit.transport.netty.wire.Sockets;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who may connect to the port for clients, and what it does with others. */
@Timeout(600)
class ClientPortIT {
    private static final String READ = "the token to read";
    private static final String WRITE = "the token to write";
    private static final ClientOptions BRIEF = ClientOptions.DEFAULTS.requestTimeout(Duration.ofSeconds(2));

    private ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS.tokens(READ, WRITE));

    @AfterEach
    void close() {
        cluster.close();
    }

    private void useInstead(ServedCluster other) {
        cluster.close();
        cluster = other;
    }

    private static void write(RaftClient client, String text) {
        get(get(Session.open(client)).propose(Bytes.utf8(text)));
    }

    /** The failure of a query. */
    private static void assertRefused(ClientOptions options, List<Endpoint> servers, String... reason) {
        assertThat(Refusals.of(options, servers, Refusals::query)).hasMessageContainingAll(reason);
    }

    @Test
    void tokensSayWhoMayReadAndWrite() {
        cluster.leader();
        assertRefused(ClientOptions.DEFAULTS, cluster.servers(), "it needs a token");
        assertRefused(ClientOptions.DEFAULTS.token("a wrong one"), cluster.servers(), "the token is wrong");
        try (RaftClient writer = RaftClient.connect(ClientOptions.DEFAULTS.token(WRITE), cluster.servers());
                RaftClient reader = RaftClient.connect(ClientOptions.DEFAULTS.token(READ), cluster.servers())) {
            write(writer, "a");
            assertThat(text(reader)).isEqualTo("a");
        }
        assertThat(Refusals.of(BRIEF.token(READ), cluster.servers(), Session::open))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("allows it to read, not to write");
    }

    @Test
    void askingWithoutTheRightToWriteSaysSoAndLeavesTheCommandOpen() {
        cluster.leader();
        try (RaftClient writer = RaftClient.connect(ClientOptions.DEFAULTS.token(WRITE), cluster.servers());
                RaftClient reader = RaftClient.connect(ClientOptions.DEFAULTS.token(READ), cluster.servers())) {
            Bytes handle = get(Session.open(writer)).prepare(Bytes.utf8("a")).handle();

            assertThatThrownBy(() -> get(Session.ask(reader, handle, Duration.ofSeconds(20))))
                    .hasMessageContaining("this client may only read");

            get(Session.ask(writer, handle, Duration.ofSeconds(20)));
            assertThat(text(reader)).isEqualTo("a");
        }
    }

    @Test
    void onlyAdministratorsChangeTheCluster() {
        String leader = cluster.leader();
        for (String token : List.of(READ, WRITE)) {
            try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS.token(token), cluster.servers())) {
                RemoteAdministration administration = client.administration();
                assertThat(get(administration.status()).configuration().members())
                        .hasSize(3);
                assertNotAllowed(administration.transferLeadership());
                assertNotAllowed(administration.changeMembers(now -> now.without(NodeId.of("n1"))));
                assertNotAllowed(administration.snapshot(NodeId.of("n1")));
            }
        }
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    private static void assertNotAllowed(CompletableFuture<?> answer) {
        assertThatThrownBy(answer::join)
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("may not administer the cluster");
    }

    @Test
    void aClientGetsTheEventsOfTheStateMachineThatItNames() throws Exception {
        useInstead(new ServedCluster(
                id -> ClientPortOptions.DEFAULTS.tokens(READ, WRITE),
                texts -> StateMachines.of("a", texts.get()).and("b", texts.get())));
        try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS.token(WRITE), cluster.servers())) {
            get(get(Session.open(client.machine("b"))).propose(Bytes.utf8("y")));
            write(client, "x");
            cluster.leader();

            assertThat(contents(get(client.events(0)))).containsExactly(Bytes.utf8("x"));
            assertThat(contents(get(client.machine("a").events(0)))).containsExactly(Bytes.utf8("x"));
            assertThat(contents(get(client.machine("b").events(0)))).containsExactly(Bytes.utf8("y"));

            get(get(Session.open(client.machine("b"))).propose(Bytes.utf8("zb")));
            write(client, "za");
            List<Bytes> z = List.of(Bytes.utf8("z"));
            assertThat(contents(get(client.events(0, z)))).containsExactly(Bytes.utf8("za"));
            assertThat(contents(get(client.machine("b").events(0, z)))).containsExactly(Bytes.utf8("zb"));
        }
    }

    private static List<Bytes> contents(List<Published> published) {
        return published.stream().flatMap(each -> each.events().stream()).toList();
    }

    @Test
    void aClientCannotTakeTheEventsFromOthers() throws Exception {
        cluster.leader();
        try (RawClient greedy = new RawClient(cluster.server("n1"));
                RaftClient other =
                        RaftClient.connect(ClientOptions.DEFAULTS.token(WRITE), List.of(cluster.server("n1")))) {
            assertThat(text(other)).isEmpty(); // connects first, because the server closes silent connections
            greedy.greet(new Hello(NodeId.of("n1"), ClusterId.NONE, READ, ClientHandshake.GROUPS_REVISION));
            for (int i = 1; i <= EventRequestQuota.SLOTS + 1; i++) {
                greedy.sendRequest(new Frame(Kind.EVENTS, i, 0, "", Bytes.EMPTY));
            }
            assertThat(greedy.receiveReply().text()).contains("for this client"); // now it has all slots
            CompletableFuture<List<Published>> events = other.events(0);
            assertThat(greedy.receiveReply().text()).contains("evicted for another client");
            greedy.sendRequest(new Frame(Kind.EVENTS, 0, 0, "", Bytes.EMPTY));
            assertThat(greedy.receiveReply().text()).contains("for this client");
            write(other, "a");
            assertThat(get(events).get(0).events()).containsExactly(Bytes.utf8("a"));
        }
    }

    @Test
    @Tag("full")
    void aClientNeverTakesOneServerForAnother() {
        String address = cluster.server("n2").address();
        assertRefused(BRIEF.token(READ), List.of(Endpoint.parse("n1=" + address)), "this is n2, not n1");
        assertRefused(BRIEF, List.of(new Endpoint(NodeId.of("n1"), "no address")), "expected host:port");
    }

    @Test
    @Tag("full")
    void aFullPortNamesItsLimitOnBothSides() {
        useInstead(new ServedCluster(ClientPortOptions.DEFAULTS.maxConnections(1)));
        List<Endpoint> server = List.of(cluster.server(cluster.leader()));
        try (RaftClient first = RaftClient.connect(ClientOptions.DEFAULTS, server)) {
            assertThat(text(first)).isEmpty();
            assertRefused(BRIEF, server, "room for more clients (maxConnections)");
            assertThat(cluster.node(server.get(0).id().value()).risks().toString())
                    .contains("clientOptions(..)");
        }
    }

    @Test
    void aServerThatWasRemovedSendsItsClientsToOthers() {
        RaftNode leader = cluster.node(cluster.leader());
        String removed = cluster.follower();
        Configuration target = leader.status().configuration().without(NodeId.of(removed));
        get(leader.administration().changeMembership(target, leader.status().configurationIndex()));
        cluster.await(
                "the node to learn of its removal",
                () -> cluster.node(removed).health().reason().contains("was removed"));
        assertRefused(BRIEF.token(READ), List.of(cluster.server(removed)), removed + " was removed");
        try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS.token(READ), cluster.servers())) {
            assertThat(text(client)).isEmpty();
        }
    }

    @Test
    void clientsOfAnEarlierClusterAreRefused() throws Exception {
        cluster.leader();
        Hello stale = new Hello(NodeId.of("n1"), new ClusterId(new UUID(1, 2)), WRITE, ClientHandshake.GROUPS_REVISION);
        try (RawClient raw = new RawClient(cluster.server("n1"))) {
            ClientHandshake.Response response = raw.greet(stale);
            assertThat(response).isInstanceOfSatisfying(ClientHandshake.Refusal.class, refusal -> {
                assertThat(refusal.remedy()).isEqualTo(ClientHandshake.Remedy.NEW_CLIENT);
                assertThat(refusal.reason()).contains("belongs to the cluster");
            });
            assertThat(raw.isClosed()).isTrue();
        }
    }

    @Test
    @Tag("full")
    void foreignBytesCostOnlyTheirConnection() throws Exception {
        cluster.leader();
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 200; i++) {
            try (RawClient raw = new RawClient(cluster.server("n1"))) {
                if (i % 2 == 0) {
                    raw.greet(new Hello(NodeId.of("n1"), ClusterId.NONE, WRITE, ClientHandshake.GROUPS_REVISION));
                }
                byte[] noise = new byte[random.nextInt(1, 300)];
                random.nextBytes(noise);
                if (i % 4 == 0) { // a frame with a valid length and kind
                    noise[0] = (byte) random.nextInt(Kind.values().length);
                    raw.sendFrame(noise);
                } else {
                    raw.send(noise);
                }
            }
        }
        try (RawClient http = new RawClient(cluster.server("n1"))) {
            http.send("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(http.isClosed()).isTrue();
        }
        try (RawClient silent = new RawClient(cluster.server("n1"))) {
            assertThat(silent.isClosed()).isTrue();
        }
        try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS.token(WRITE), cluster.servers())) {
            write(client, "still there");
            assertThat(text(client)).isEqualTo("still there");
            cluster.await(
                    "all nodes to apply it",
                    () -> List.of("n1", "n2", "n3").stream()
                            .allMatch(id -> cluster.node(id).status().lastApplied() >= client.lastIndex()));
        }
    }

    /** 120 answers of 512 KiB. What the client could not read yet fills the limit; the rest is refused. */
    @Test
    void aClientThatDoesNotReadCostsLimitedMemory() throws Exception {
        ClientOptions options = ClientOptions.DEFAULTS.token(WRITE);
        List<Endpoint> server = List.of(cluster.server("n1"));
        try (RaftClient client = RaftClient.connect(options, server)) {
            write(client, "x".repeat(1 << 19));
            assertThat(text(client)).hasSize(1 << 19);
        }
        try (RawClient raw = new RawClient(cluster.server("n1"));
                RaftClient later = RaftClient.connect(options, server)) {
            raw.greet(new Hello(NodeId.of("n1"), ClusterId.NONE, READ, ClientHandshake.GROUPS_REVISION));
            int before = cluster.queries();
            raw.sendQueries(120);
            cluster.await("120 answers", () -> cluster.queries() >= before + 120);
            assertThat(text(later)).as("the answer after the 120").hasSize(1 << 19);
            Map<Kind, Integer> replies = new EnumMap<>(Kind.class);
            while (replies.getOrDefault(Kind.ANSWER, 0) + replies.getOrDefault(Kind.FAILURE, 0) < 120) {
                replies.merge(raw.receive().kind(), 1, Integer::sum);
            }
            assertThat(replies.get(Kind.ANSWER)).isBetween(60, 100);
        }
    }

    @Test
    @Tag("full")
    void withTlsOnlyClientsOfTheAuthorityAreServed() throws Exception {
        X509Bundle authority = authority("ours");
        X509Bundle other = authority("another");
        useInstead(new ServedCluster(id -> ClientPortOptions.DEFAULTS.tls(options(id, authority))));
        try (RaftClient client = RaftClient.connect(
                ClientOptions.DEFAULTS.tls("alice", options("alice", authority)), cluster.servers())) {
            write(client, "secret");
            assertThat(text(client)).isEqualTo("secret");
        }
        assertRefused(BRIEF.tls("alice", options("alice", other)), cluster.servers(), "TLS");
        assertRefused(BRIEF, cluster.servers(), "whether it requires TLS, which this client does not use");
        List<Endpoint> mistaken =
                List.of(new Endpoint(NodeId.of("n1"), cluster.server("n2").address()));
        assertRefused(BRIEF.tls("alice", options("alice", authority)), mistaken, "the certificate names [n2], not n1");
    }

    private static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static TlsOptions options(String name, X509Bundle authority) {
        try {
            X509Bundle own = new CertificateBuilder()
                    .ecp256()
                    .subject("CN=" + name)
                    .addSanDnsName(name)
                    .buildIssuedBy(authority);
            return TlsOptions.of(own.toKeyManagerFactory(), authority.toTrustManagerFactory());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void withoutTlsOnlyThisHostIsServedUnlessTheNetworkIsTrusted() {
        RaftNode node = cluster.node("n1");
        assertThatThrownBy(() -> ClientPort.open(node, "0.0.0.0:0"))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("without TLS");
        assertThatThrownBy(() -> ClientPort.open(node, cluster.server("n1").address()))
                .isInstanceOf(TransportException.class)
                .satisfies(e -> assertThat(e)
                        .hasMessageEndingWith(cluster.server("n1").address() + ": "
                                + Sockets.reason(Objects.requireNonNull(e.getCause()))))
                .hasMessageNotContaining("bind");
    }
}
