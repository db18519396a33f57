package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static io.raftkit.client.ServedHosts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.TrustManagerFactoryWrapper;
import io.raftkit.Session;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that have one address without an id. */
@Tag("full")
class BalancedClientIT {
    private static final ClientOptions OPTIONS = ClientOptions.DEFAULTS.requestTimeout(Duration.ofMinutes(2));

    /** No server listens at the announced address. */
    private static final ClientPortOptions HIDDEN = ClientPortOptions.DEFAULTS.advertise(
            LoopbackPorts.endpoint(NodeId.of("none")).address());

    @Test
    void aSessionAndItsEventsOutliveTheLeaderBehindABalancer() throws IOException {
        try (ServedCluster cluster = new ServedCluster(HIDDEN);
                Relay balancer = new Relay(cluster.servers());
                RaftClient client = RaftClient.connect(OPTIONS, balancer.address())) {
            assertThat(client.servers()).isEmpty();
            NodeId n3 = NodeId.of("n3");
            assertThat(get(client.administration().report(n3)).status().id()).isEqualTo(n3);
            Session session = get(Session.open(client));
            get(session.propose(Bytes.utf8("a")));
            CompletableFuture<List<Published>> events = client.events(client.lastIndex());
            String leader = cluster.leader();

            cluster.stop(leader);
            get(session.propose(Bytes.utf8("b")));

            assertThat(get(events)).hasSize(1);
            assertThat(text(client)).isEqualTo("ab");
            assertThat(client.servers()).map(each -> each.id().value()).containsExactlyInAnyOrder("n1", "n2", "n3");
            assertThatThrownBy(() -> get(client.administration().report(NodeId.of(leader))))
                    .isInstanceOf(UnreachableException.class)
                    .hasMessageContaining(leader + " via " + balancer.address());
            try (RaftClient late = RaftClient.connect(OPTIONS, balancer.address());
                    SnapshotStream backup = get(late.administration().backup())) {
                assertThat(backup.snapshot().index()).isPositive();
            }
        }
    }

    @Test
    void aServerThatHangsBehindTheBalancerHoldsUpNoClient() throws IOException {
        try (ServedCluster cluster = new ServedCluster(HIDDEN);
                Relay hung = new Relay(cluster.server("n1"));
                Relay balancer = new Relay(List.of(hung.endpoint(), cluster.server("n2"), cluster.server("n3")));
                RaftClient client = RaftClient.connect(OPTIONS, balancer.address())) {
            hung.silence();

            assertThat(text(client)).isEmpty();
        }
    }

    @Test
    void eachHostIsReachedThroughTheBalancerAlsoIfItKnowsNoOther() throws IOException {
        try (ServedHosts hosts = new ServedHosts(3, HIDDEN);
                Relay balancer = new Relay(
                        Stream.of("n1", "n2", "n3").map(hosts::clientPort).toList());
                RaftClient client = RaftClient.connect(OPTIONS, balancer.address())) {
            get(client.hosts().create(NodeId.of("n3"), GroupId.of("orders"), hosts.endpoints("n3")));

            assertThat(Counter.countIn(
                            get(get(Session.open(client.group("orders"))).propose(Bytes.utf8("add")))))
                    .isEqualTo(1);
            assertThat(get(client.hosts().reports())).map(HostReport::problem).containsExactly("", "", "");
            assertThatThrownBy(() -> get(client.group("other").query(Bytes.EMPTY)))
                    .hasMessageContaining("there is no group other");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n2 n3"})
    void newHostsThatGetAllConnectionsDoNotProveThatAGroupIsMissing(String emptiest) throws IOException {
        try (ServedHosts hosts = new ServedHosts(3, HIDDEN);
                Relay balancer = new Relay(Stream.of(emptiest.split(" ", -1))
                        .map(hosts::clientPort)
                        .toList());
                RaftClient client = RaftClient.connect(OPTIONS, balancer.address())) {
            hosts.create("orders", "n1");

            assertThatThrownBy(() -> get(client.group("orders").query(Bytes.EMPTY)))
                    .isInstanceOf(UnreachableException.class)
                    .hasMessageContainingAll("other hosts may have it", "round robin");
            assertThatThrownBy(() -> get(Session.open(client.group("orders"))))
                    .isInstanceOf(UnreachableException.class);
        }
    }

    @Test
    void anIdleClientSearchesEverLessOftenForAHiddenLeader() throws IOException {
        try (ServedCluster cluster = new ServedCluster(HIDDEN)) {
            String leader = cluster.leader();
            try (Relay balancer = new Relay(cluster.server(leader.equals("n1") ? "n2" : "n1"));
                    RaftClient client = RaftClient.connect(OPTIONS, balancer.address())) {
                assertThat(text(client)).isEmpty();
                for (String hidden : List.of(leader.equals("n1") ? "n1" : "n2", "n3")) {
                    assertThatThrownBy(() -> get(client.administration().report(NodeId.of(hidden))))
                            .hasMessageContaining("round robin");
                }
                int before = balancer.connections();
                CompletableFuture<List<Published>> events = client.events(client.lastIndex());

                long start = System.nanoTime();
                LongSupplier seconds =
                        () -> Duration.ofNanos(System.nanoTime() - start).toSeconds();

                await("five idle seconds", () -> seconds.getAsLong() >= 5);

                // Each of the two servers gets two attempts after 2 s, 6 s and 14 s. A pause raises the limit.
                assertThat((long) balancer.connections() - before).isLessThanOrEqualTo(2 * seconds.getAsLong());
                assertThat(events).isNotDone();
            }
        }
    }

    @Test
    void serversToWhichTheAddressDoesNotLeadAreDialledAtTheirOwn() {
        try (ServedHosts hosts = new ServedHosts(2, ClientPortOptions.DEFAULTS);
                RaftClient client =
                        RaftClient.connect(OPTIONS, hosts.clientPort("n1").address())) {
            hosts.create("both", "n1", "n2");
            hosts.create("far", "n2");
            await("the ports", () -> hosts.host("n1").clientPorts().size() == 2);

            assertThat(Counter.countIn(get(client.group("far").query(Bytes.EMPTY))))
                    .isZero();
            assertThatThrownBy(() -> get(client.group("other").query(Bytes.EMPTY)))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("there is no group other: asked");
        }
    }

    @Test
    void aMissingTokenIsNamedAtOnce() {
        try (ServedHosts hosts = new ServedHosts(1, HIDDEN.tokens("the token to read", "the token to write"));
                RaftClient client =
                        RaftClient.connect(OPTIONS, hosts.clientPort("n1").address())) {
            assertThatThrownBy(() -> text(client))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("needs a token");
        }
    }

    @Test
    void onlyTheCertificateOfAServerIsAcceptedWithoutAnId(@TempDir Path files) throws Exception {
        Authority members = new Authority("members", files);
        Authority clients = new Authority("clients", files);
        TlsOptions separate = clients.tls(members, "app");
        TlsOptions shared = members.tls(members, "app");
        TlsOptions server = members.tls(members, "n1").clientTrust(clients.file());

        assertThat(askThroughBalancer(server, separate)).isTrue();
        assertThat(askThroughBalancer(members.tls(members, "n1", "localhost"), shared))
                .isTrue();
        assertThatThrownBy(() -> askThroughBalancer(server, shared))
                .hasMessageContaining("could be a client's: add localhost");
        TlsOptions ofClient = clients.tls(clients, "n1", "localhost");
        assertThatThrownBy(() -> askThroughBalancer(ofClient, separate)).hasMessageContaining("TLS: ");
    }

    @Test
    void aTrustManagerThatJudgesOnlyHandshakesDoesNotWaiveTheNameOfTheHost(@TempDir Path files) throws Exception {
        Authority shared = new Authority("shared", files);
        X509TrustManager onlyInHandshakes = new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
                if (Stream.of(new Throwable().getStackTrace())
                        .noneMatch(frame -> frame.getClassName().startsWith("sun.security.ssl."))) {
                    throw new CertificateException("this check needs a connection");
                }
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
                throw new CertificateException("this trust is only for servers");
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        TlsOptions ofClient = TlsOptions.of(
                shared.issue("app").toKeyManagerFactory(), new TrustManagerFactoryWrapper(onlyInHandshakes));

        assertThatThrownBy(() -> askThroughBalancer(shared.tls(shared, "n1"), ofClient))
                .hasMessageContaining("could be a client's");
    }

    private static boolean askThroughBalancer(TlsOptions ofServer, TlsOptions ofClient) throws IOException {
        try (ServedHosts hosts = new ServedHosts(1, HIDDEN.tls(ofServer));
                Relay balancer = new Relay(hosts.clientPort("n1"));
                RaftClient client =
                        RaftClient.connect(OPTIONS.tls("app", ofClient), "localhost" + balancer.address())) {
            return get(client.groups()).isEmpty();
        }
    }
}
