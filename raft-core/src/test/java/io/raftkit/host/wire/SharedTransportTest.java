package io.raftkit.host.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.error.TransportException;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SharedTransportTest {
    private static final Endpoint N1 = Endpoint.parse("n1=host1:1");
    private static final Endpoint N2 = Endpoint.parse("n2=host2:1");
    private static final Endpoint N3 = Endpoint.parse("n3=host3:1");
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    private static final Incarnation INCARNATION = new Incarnation(new UUID(2, 2));
    private static final Message MESSAGE = new Message.TimeoutNow(1);

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryNetwork network = new MemoryNetwork();
    private final Recording wire = new Recording(network.transport(N1.id()));
    private final SharedTransport one = host(N1, wire);
    private final SharedTransport two = host(N2, network.transport(N2.id()));

    private SharedTransport host(Endpoint self, Transport transport) {
        SharedTransport host = new SharedTransport(transport, loop);
        host.start(new Transport.Local(GroupId.DEFAULT, self, INCARNATION));
        return host;
    }

    @Test
    void messagesReachOnlyTheirGroupAndThoseOfUnknownGroupsAreDropped() {
        Replica a = new Replica(two, N2, "a", N1);
        Replica b = new Replica(two, N2, "b", N1);
        new Replica(one, N1, "a", N2).send(N2);
        new Replica(one, N1, "unknown", N2).send(N2);
        assertThat(a.events).containsExactly("message from n1");
        assertThat(b.events).isEmpty();
    }

    @Test
    void aClosedGroupIsDisconnectedForItsOtherReplicasOnly() {
        Replica a = new Replica(two, N2, "a", N1);
        Replica b = new Replica(two, N2, "b", N1);
        Replica closing = new Replica(one, N1, "a", N2);
        closing.send(N2);
        closing.view.close();
        closing.view.close();
        closing.send(N2);
        a.send(N1);
        new Replica(one, N1, "b", N2).send(N2);
        assertThat(a.events).containsExactly("message from n1", "lost n1");
        assertThat(b.events).containsExactly("message from n1");
        assertThat(closing.events).isEmpty();
    }

    @Test
    void aStandaloneNodeGetsNoMessagesOfHostsAndFewProbes() {
        List<Envelope> received = new ArrayList<>();
        Transport lone = network.transport(N3.id());
        lone.start(new Transport.Local(GroupId.DEFAULT, N3, INCARNATION), (from, envelope) -> received.add(envelope));
        Replica replica = new Replica(one, N1, "default", N3);
        for (int i = 0; i < 1000; i++) {
            lone.send(N1.id(), new Envelope(GroupId.DEFAULT, CLUSTER, MESSAGE));
            assertThat(one.send(N3.id(), new HostMessage.IsHost())).isFalse();
        }
        replica.view.close();
        assertThat(replica.events).hasSize(1000);
        assertThat(received).singleElement().satisfies(question -> {
            assertThat(question.message()).isNotInstanceOf(HostMessage.class);
            assertThat(question.group()).isNotEqualTo(GroupId.DEFAULT);
        });
    }

    @Test
    void hostsRecognizeEachOtherAlthoughAQuestionIsLostAndForgetThatWithTheConnection() {
        network.disconnect(N2.id());
        assertThat(one.send(N2.id(), new HostMessage.IsHost())).isFalse();
        network.connect(N2.id());
        loop.pass(Duration.ofMillis(100));
        assertThat(one.send(N2.id(), new HostMessage.IsHost())).isFalse();
        assertThat(one.isHost(N2.id())).isTrue();
        assertThat(two.isHost(N1.id())).isTrue();
        two.close();
        assertThat(one.isHost(N2.id())).isFalse();
    }

    @Test
    void aReplicaOfAnotherClusterIsNotHeardNotEvenItsEnd() {
        Replica replica = new Replica(two, N2, "a", N1);
        Replica earlier = new Replica(one, N1, "a", N2);
        earlier.view.reconfigure(new ClusterId(new UUID(9, 9)), List.of(N1, N2), List.of());
        earlier.send(N2);
        earlier.view.close();
        assertThat(replica.events).isEmpty();
    }

    @Test
    void aGroupRunsOnceAndOnlyAsTheHost() {
        Replica first = new Replica(one, N1, "a", N2);
        assertThatThrownBy(() -> new Replica(one, N1, "a"))
                .isInstanceOf(TransportException.class)
                .hasMessage("group a is already running on n1");
        assertThatThrownBy(() -> new Replica(one, N3, "b")).hasMessageContaining("not of n3");
        new Replica(two, N2, "a", N1).send(N1);
        assertThat(first.events).containsExactly("message from n2");
    }

    @Test
    void eventsOfAConnectionReachTheGroupsThatUseIt() {
        Replica naming = new Replica(one, N1, "a", N2);
        Replica joining = new Replica(one, N1, "b");
        Replica elsewhere = new Replica(one, N1, "c", N3);
        new Replica(two, N2, "b", N1).send(N1);
        wire.receiver().congested(N2.id(), GroupId.of("a"));
        wire.receiver().congested(N3.id());
        two.close();
        assertThat(naming.events).containsExactly("congested n2", "lost n2");
        assertThat(joining.events).containsExactly("message from n2", "lost n2");
        assertThat(elsewhere.events).containsExactly("congested n3");
    }

    @Test
    void theTransportHasTheUnionOfAllMembersAndHearsOnlyOfChanges() {
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            replicas.add(new Replica(one, N1, "g" + i, i == 5_000 ? N3 : N2));
        }
        assertThat(wire.members).containsExactly(List.of(N1), List.of(N1, N2), List.of(N1, N2, N3));
        assertThat(one.peers()).containsExactlyInAnyOrder(N2.id(), N3.id());
        wire.members.clear();
        replicas.forEach(replica -> replica.view.close());
        assertThat(wire.members).containsExactly(List.of(N1, N2), List.of(N1));
    }

    @Test
    void aHostThatHasMovedIsTriedAtAllAddressesUntilTheGroupsAgree() {
        Endpoint moved = Endpoint.parse("n2=moved:1");
        Endpoint named = Endpoint.parse("n2=named:1");
        Replica a = new Replica(one, N1, "a", N2);
        Replica b = new Replica(one, N1, "b", N2);
        a.view.hint(List.of(named));
        a.view.reconfigure(CLUSTER, List.of(N1, moved), List.of());
        assertThat(wire.members).endsWith(List.of(N1, N2));
        assertThat(wire.hints).containsExactly(named, moved);
        b.view.reconfigure(CLUSTER, List.of(N1, moved), List.of());
        new Replica(one, N1, "outdated", N2).view.hint(List.of());
        assertThat(wire.members).endsWith(List.of(N1, moved));
        assertThat(wire.hints).containsExactly(named, N2);
    }

    @Test
    void theSocketStopsForTheSumOfAllGroupsAndIdleOnesAreNotAsked() {
        Replica a = new Replica(one, N1, "a", N2);
        Replica b = new Replica(one, N1, "b", N2);
        Replica idle = new Replica(one, N1, "idle", N2);
        new Replica(two, N2, "a", N1).send(N1);
        Replica senderOfB = new Replica(two, N2, "b", N1);
        senderOfB.send(N1);
        a.unprocessed = 3;
        b.unprocessed = 4;
        idle.unprocessed = 1000;
        assertThat(wire.receiver().unprocessedBytes()).isEqualTo(7);
        b.unprocessed = 0;
        assertThat(wire.receiver().unprocessedBytes()).isEqualTo(3);
        senderOfB.send(N1);
        b.unprocessed = 5;
        a.view.close();
        assertThat(wire.receiver().unprocessedBytes()).isEqualTo(5);
    }

    @Test
    void anExceptionFailsOnlyItsOwnGroup() {
        Replica receiving = new Replica(one, N1, "a", N2);
        Replica running = new Replica(one, N1, "b", N2);
        Replica healthy = new Replica(one, N1, "c", N2);
        receiving.isBroken = true;
        new Replica(two, N2, "a", N1).send(N1);
        running.raft.execute(() -> {
            throw new AssertionError("task");
        });
        healthy.raft.execute(() -> healthy.events.add("task"));
        loop.pass(Duration.ZERO);
        assertThat(receiving.events).containsExactly("failed: broken");
        assertThat(running.events).containsExactly("failed: task");
        assertThat(healthy.events).containsExactly("task");
    }

    @Test
    void aFailedTransportFailsAllGroupsAndStartsNoMore() {
        Replica replica = new Replica(one, N1, "a", N2);
        wire.receiver().failed(new TransportException("no thread"));
        assertThat(replica.events).containsExactly("failed: no thread");
        assertThatThrownBy(() -> new Replica(one, N1, "b")).hasMessageContaining("no thread");
    }

    @Test
    void timersEndWithTheirGroup() {
        Replica replica = new Replica(one, N1, "a", N2);
        replica.raft.schedule(1, () -> replica.events.add("timer"));
        replica.view.close();
        loop.pass(Duration.ofSeconds(1));
        assertThat(replica.events).isEmpty();
    }

    private static final class Replica implements Transport.Receiver {
        final List<String> events = new ArrayList<>();
        final GroupId group;
        final Transport view;
        final EventLoop raft;
        long unprocessed;
        boolean isBroken;

        Replica(SharedTransport host, Endpoint self, String name, Endpoint... others) {
            group = GroupId.of(name);
            view = host.view(group);
            raft = view.openLoop(name).orElseThrow();
            view.start(new Transport.Local(group, self, INCARNATION), this);
            List<Endpoint> members = new ArrayList<>(List.of(others));
            members.add(0, self);
            view.reconfigure(CLUSTER, members, List.of());
        }

        void send(Endpoint to) {
            view.send(to.id(), new Envelope(group, CLUSTER, MESSAGE));
        }

        @Override
        public void receive(NodeId from, Envelope envelope) {
            if (isBroken) {
                throw new IllegalStateException("broken");
            }
            events.add("message from " + from);
        }

        @Override
        public void disconnected(NodeId peer) {
            events.add("lost " + peer);
        }

        @Override
        public void congested(NodeId peer) {
            events.add("congested " + peer);
        }

        @Override
        public void failed(Throwable cause) {
            events.add("failed: " + cause.getMessage());
        }

        @Override
        public long unprocessedBytes() {
            return unprocessed;
        }
    }

    /** Notes the addresses that a transport is given. */
    private static final class Recording implements Transport {
        final List<List<Endpoint>> members = new ArrayList<>();
        List<Endpoint> hints = List.of();
        private final Transport transport;
        private @Nullable Receiver receiver;

        Recording(Transport transport) {
            this.transport = transport;
        }

        Receiver receiver() {
            return Objects.requireNonNull(receiver);
        }

        @Override
        public void start(Local local, Receiver newReceiver) {
            receiver = newReceiver;
            transport.start(local, newReceiver);
        }

        @Override
        public void reconfigure(ClusterId cluster, List<Endpoint> servers, List<Endpoint> others) {
            members.add(servers);
        }

        @Override
        public void hint(List<Endpoint> servers) {
            hints = servers;
        }

        @Override
        public void send(NodeId to, Envelope envelope) {
            transport.send(to, envelope);
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}
