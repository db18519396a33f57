package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.examples.Repeated;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Leaders;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import io.raftkit.server.setup.JoinRules;
import io.raftkit.server.setup.Spelling;
import io.raftkit.spi.Admission;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of server asks node 1 for everything, over TLS. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class NodeCallersIT {
    private static final NodeId ONE = NodeId.of("1");
    private static final NodeId REMOVED = NodeId.of("3");
    private static final JoinRules RULES =
            new JoinRules(List.of(Bytes.utf8("the join token").toByteArray()), true, false, false);
    private static final Admission WITH_TOKEN = RULES.admission(REMOVED::equals, Spelling.FLAGS);

    private final X509Bundle authority = authority();
    private final Endpoint one = LoopbackPorts.endpoint(ONE);
    private final List<Caller> callers = new ArrayList<>();

    @TempDir
    private Path directory;

    private RaftNode node;
    private Snapshot snapshot;

    private static X509Bundle authority() {
        try {
            return new CertificateBuilder()
                    .ecp256()
                    .subject("CN=authority")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static X509Bundle certificate(NodeId id, X509Bundle signer) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=node")
                .addSanDnsName(id.value())
                .buildIssuedBy(signer);
    }

    private NettyTransport transport(NodeId id) throws Exception {
        X509Bundle own = certificate(id, authority);
        return NettyTransport.tls(TlsOptions.pem(
                Files.writeString(directory.resolve(id + ".pem"), own.getCertificatePathPEM()),
                Files.writeString(directory.resolve(id + ".key"), own.getPrivateKeyPEM()),
                Files.writeString(directory.resolve("ca.pem"), authority.getCertificatePEM())));
    }

    @BeforeEach
    void startNodeOne() throws Exception {
        node = RaftNode.builder()
                .id(ONE)
                .members(List.of(one))
                .admission(WITH_TOKEN)
                .stateMachine(new KeyValueStore())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(transport(ONE))
                .build()
                .start();
        Leaders.propose(this::awaitLeader, Commands.set("a", Bytes.utf8("1")));
        snapshot = node.snapshot().join();
    }

    @AfterEach
    void close() {
        callers.forEach(Caller::close);
        node.close();
    }

    private RaftNode awaitLeader() {
        Repeated.awaitLeadership(List.of(node));
        return node;
    }

    private void change(UnaryOperator<Configuration> how) {
        long index = Leaders.ask(this::awaitLeader, leader -> {
            NodeStatus status = leader.status();
            return leader.administration()
                    .changeMembership(how.apply(status.configuration()), status.configurationIndex());
        });
        Eventually.holds("the status to show the change", () -> node.status().configurationIndex() >= index);
    }

    private Caller caller(String kind, NodeId id, Admission admission) throws Exception {
        Caller caller = new Caller(kind, LoopbackPorts.endpoint(id), admission, transport(id));
        callers.add(caller);
        return caller;
    }

    /** A server that is no Raft node: it sends single messages and notes the answers. */
    private final class Caller {
        private final String kind;
        private final Member self;
        private final Admission admission;
        private final Transport transport;
        private final Queue<Message> answers = new ConcurrentLinkedQueue<>();
        private long requests;

        Caller(String kind, Endpoint self, Admission admission, Transport transport) {
            this.kind = kind;
            this.self =
                    new Member(self.id(), self.address(), new Incarnation(UUID.randomUUID())).with(Suffrage.LEARNER);
            this.admission = admission;
            this.transport = transport;
            transport.start(
                    new Transport.Local(GroupId.DEFAULT, self, this.self.incarnation()),
                    (from, envelope) -> answers.add(envelope.message()));
            transport.reconfigure(ClusterId.NONE, List.of(one), List.of());
        }

        private void send(Message message) {
            transport.send(ONE, new Envelope(GroupId.DEFAULT, ClusterId.NONE, message));
        }

        private <T extends Message> Optional<T> answer(Class<T> type, Predicate<T> isAnswer) {
            return answers.stream()
                    .filter(type::isInstance)
                    .map(type::cast)
                    .filter(isAnswer)
                    .findFirst();
        }

        /** Repeats a request until it is answered: it may be lost, above all before there is a connection. */
        private <T extends Message> T ask(Message request, Class<T> type, Predicate<T> isAnswer) {
            return Eventually.returns("an answer for the " + kind + " to " + request, () -> {
                send(request);
                return answer(type, isAnswer);
            });
        }

        boolean writes() {
            RequestId id = new RequestId(self.id(), ++requests);
            Message request =
                    new Message.ForwardProposals(List.of(new Proposal(id, Commands.set("b", Bytes.utf8("2")))));
            Message.ProposalResponse response = ask(
                    request,
                    Message.ProposalResponse.class,
                    answer -> answer.request().equals(id));
            return response.outcome() == Message.Outcome.APPLIED;
        }

        boolean reads() {
            List<RequestId> ids = List.of(new RequestId(self.id(), ++requests));
            Message request = new Message.ReadIndex(ids, false);
            Message.ReadIndexResponse response = ask(
                    request,
                    Message.ReadIndexResponse.class,
                    answer -> answer.requests().equals(ids));
            return response.index() != Message.ReadIndexResponse.REFUSED;
        }

        /** Whether it writes and reads while node 1 leads: a leader that was paused steps down for a moment. */
        String requests() {
            return Eventually.returns("a term in which node 1 answers the " + kind, () -> {
                NodeStatus before = node.status();
                String answered = "write " + writes() + ", read " + reads();
                NodeStatus after = node.status();
                boolean hasLed = before.isLeader() && after.isLeader() && before.term() == after.term();
                return hasLed ? Optional.of(answered) : Optional.empty();
            });
        }

        /** The answer is a piece of the snapshot, or none. */
        void requestSnapshot() {
            send(new Message.FetchSnapshot(snapshot.id(), 0, 1));
        }

        boolean hasSnapshot() {
            return answer(Message.SnapshotPiece.class, piece -> true).isPresent();
        }

        boolean joins() {
            return Eventually.returns("an answer for the " + kind + ", which asks to join", () -> {
                if (node.status().configuration().concerns(self.id())) {
                    return Optional.of(true);
                }
                long index = node.status().configurationIndex();
                send(new Message.Join(self, new Levels(Levels.NEWEST, 0), admission.proof(self), "", false, index));
                return answer(Message.Join.class, refusal -> true).map(refusal -> false);
            });
        }

        void close() {
            transport.close();
        }
    }

    @Test
    void onlyMembersAreObeyedAndATokenOnlyLetsANewServerJoin() throws Exception {
        Caller removed = caller("removed member", REMOVED, WITH_TOKEN);
        caller("new server with a token", NodeId.of("4"), WITH_TOKEN);
        caller("new server without a token", NodeId.of("5"), Admission.ANY);
        Caller member = caller("member", NodeId.of("2"), Admission.ANY);
        change(now -> now.with(removed.self).with(member.self));
        change(now -> now.without(REMOVED));

        List<String> answers = new ArrayList<>();
        for (Caller caller : callers) {
            answers.add(caller.kind + ": " + caller.requests());
            caller.requestSnapshot();
        }
        // Pieces are sent in the order of the requests, and the member was the last to ask.
        Eventually.holds("a piece of the snapshot for the member", () -> {
            member.requestSnapshot();
            return member.hasSnapshot();
        });
        for (int i = 0; i < callers.size(); i++) {
            Caller caller = callers.get(i);
            answers.set(i, answers.get(i) + ", snapshot " + caller.hasSnapshot() + ", join " + caller.joins());
        }

        assertThat(answers)
                .containsExactly(
                        "removed member: write false, read false, snapshot false, join false",
                        "new server with a token: write false, read false, snapshot false, join true",
                        "new server without a token: write false, read false, snapshot false, join false",
                        "member: write true, read true, snapshot true, join true");
    }

    @Test
    void serversWithoutACertificateOfTheAuthorityCannotConnect() throws Exception {
        X509Bundle foreign = certificate(NodeId.of("2"), authority());
        assertThatThrownBy(() -> connect(foreign.toKeyManagerFactory().getKeyManagers()))
                .as("with a certificate of another authority")
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("certificate");
        assertThatThrownBy(() -> connect())
                .as("without a certificate")
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("certificate");
    }

    /** Connects, and waits for the first byte from node 1. */
    private void connect(KeyManager... own) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        int port = HostPort.parse(one.address()).port();
        try (Socket socket = context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            var _ = socket.getInputStream().read();
        }
    }
}
