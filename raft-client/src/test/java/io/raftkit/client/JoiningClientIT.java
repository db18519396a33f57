package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.TransportException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.Admission;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client must not get around the tokens of an embedded node or host by joining it. */
@Tag("full")
class JoiningClientIT {
    private static final ClientPortOptions TOKENS =
            ClientPortOptions.DEFAULTS.tokens("the token to read", "the token to write");

    private final Endpoint n1 = LoopbackPorts.endpoint(NodeId.of("n1"));

    private Authority members;
    private Authority clients;
    private TlsOptions tls;

    @BeforeEach
    void createAuthorities(@TempDir Path directory) throws Exception {
        members = new Authority("members", directory);
        clients = new Authority("clients", directory);
        tls = members.tls(members, "n1");
    }

    private static RaftNodeBuilder node(Transport transport) {
        return RaftNode.builder()
                .stateMachine(new Counter())
                .log(new MemoryLogStore())
                .transport(transport);
    }

    private RaftNodeBuilder first(Transport transport) {
        return node(transport).id(n1.id()).members(List.of(n1));
    }

    private RaftHost host(Consumer<GroupBuilder> setup) {
        MemorySharedLog log = new MemorySharedLog();
        return RaftHost.builder()
                .id(n1.id())
                .address(n1.address())
                .log(log)
                .snapshots((group, incarnation) -> log.snapshots(group))
                .transport(NettyTransport.tls(tls))
                .groups(group -> setup.accept(group.stateMachine(new Counter()).members(List.of(n1))))
                .start();
    }

    private static void assertRefused(RaftNode node, ClientPortOptions options) {
        assertThatThrownBy(() -> ClientPort.open(node, ":0", options))
                .isInstanceOf(TransportException.class)
                .hasMessageContainingAll("n1", "Admission.ANNOUNCED", "Admission.ANY", "clientTrust");
    }

    @Test
    void tokensNeedAnAdmissionUnlessClientsHaveTheirOwnAuthority() throws Exception {
        try (RaftNode node = first(NettyTransport.tls(tls)).build().start()) {
            assertRefused(node, TOKENS.tls(tls));
            assertRefused(node, TOKENS.tls(members.tls(members, "n1"))); // other files, the same authority

            ClientPort.open(node, ":0", ClientPortOptions.DEFAULTS.tls(tls)).close();
            ClientPort.open(node, ":0", TOKENS.tls(tls.clientTrust(clients.file())))
                    .close();
            ClientPort.open(node, ":0", TOKENS.tls(clients.tls(clients, "n1"))).close();
        }
    }

    @Test
    void authorityOfClientsDoesNotProtectATransportWithoutTls() throws Exception {
        try (RaftNode node = first(NettyTransport.create()).build().start()) {
            assertRefused(node, TOKENS);
            assertRefused(node, TOKENS.tls(tls.clientTrust(clients.file())));
        }
    }

    @Test
    void applicationMayDeclareThatAnyNodeMayJoin() {
        try (RaftNode node =
                first(NettyTransport.create()).admission(Admission.ANY).build().start()) {
            ClientPort.open(node, ":0", TOKENS).close();
        }
    }

    @Test
    void networkInMemoryNeedsNoAdmission() {
        try (RaftNode node =
                first(new MemoryNetwork().transport(n1.id())).build().start()) {
            ClientPort.open(node, ":0", TOKENS).close();
        }
    }

    @Test
    void nodeJoinsOnlyAfterItWasAnnounced() throws Exception {
        Endpoint app = LoopbackPorts.endpoint(NodeId.of("app"));
        RaftNodeBuilder joining =
                node(NettyTransport.tls(members.tls(members, "app"))).joinAs(Suffrage.OBSERVER, app, n1);
        try (RaftNode node = first(NettyTransport.tls(tls))
                        .admission(Admission.ANNOUNCED)
                        .build()
                        .start();
                RaftNode joiner = joining.build().start()) {
            ClientPort.open(node, ":0", TOKENS.tls(tls)).close();
            get(node.whenReady());
            Eventually.holds("the refusal", () -> joiner.health().reason().contains("raftkit member add"));
            assertThat(node.status().configuration().members()).hasSize(1);

            get(node.administration().changeMembers(now -> now.with(Member.joining(app, Suffrage.OBSERVER))));
            get(joiner.whenReady());
        }
    }

    @Test
    void eachRunningGroupOfAHostNeedsAnAdmission() throws Exception {
        try (RaftHost host = host(group -> {})) {
            host.group("guarded").admission(Admission.ANNOUNCED).start();
            host.group("open").start();

            assertThatThrownBy(() -> ClientPort.open(host, ":0", TOKENS.tls(tls)))
                    .isInstanceOf(TransportException.class)
                    .hasMessageContaining("each group of a host");
            ClientPort.open(host, ":0", TOKENS.tls(tls.clientTrust(clients.file())))
                    .close();
            host.group("later").start();
        }
    }

    @Test
    void groupThatStartsAfterThePortNeedsAnAdmissionToo() {
        try (RaftHost host = host(group -> {});
                ClientPort port = ClientPort.open(host, ":0", TOKENS.tls(tls))) {
            assertThatThrownBy(host.group("open")::start).hasMessageContaining("Admission.ANNOUNCED");
            assertThat(host.stored()).isEmpty();

            host.group("open").admission(Admission.ANNOUNCED).start();
            assertThat(port.port()).isPositive();
        }
    }

    @Test
    void setupOfAHostMayGiveAllGroupsTheirAdmission() {
        try (RaftHost host = host(group -> group.admission(Admission.ANNOUNCED))) {
            host.group("earlier").start();
            ClientPort.open(host, ":0", TOKENS.tls(tls)).close();
            host.group("later").start();
        }
    }
}
