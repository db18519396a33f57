package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static io.raftkit.fixtures.VirtualCluster.HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.consensus.Message;
import io.raftkit.error.NotLeaderException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads wait for a leader that is about to take over, and for no other. */
class ReadsInHandoverTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private final List<Runnable> delayed = new ArrayList<>();
    private BiPredicate<NodeId, Message> isDelayed = (to, message) -> false;

    @BeforeEach
    void start() {
        var members = IDS.stream().map(VirtualCluster::endpoint).toList();
        IDS.forEach(id -> cluster.start(id, node -> node.members(members).transport(delaying(id))));
        cluster.awaitLeaderOtherThan("a");
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("a")));
        cluster.pass(ELECTION_TIMEOUT);
        cluster.get(cluster.leader().propose(Bytes.utf8("x")));
    }

    private Transport delaying(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("send")
                    && arguments[0] instanceof NodeId to
                    && arguments[1] instanceof Envelope envelope
                    && isDelayed.test(to, envelope.message())) {
                return delayed.add(() -> transport.send(to, envelope));
            }
            return method.invoke(transport, arguments);
        };
        return (Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, handler);
    }

    private void beginHandover(BiPredicate<NodeId, Message> delays) {
        isDelayed = delays;
        var _ = cluster.node("a").administration().transferLeadership(NodeId.of("b"));
        cluster.await(() -> !cluster.node("a").status().isLeader());
    }

    private CompletableFuture<Bytes> read(String id) {
        return cluster.node(id).query(Bytes.EMPTY);
    }

    private void assertAnsweredAfterTheDelay(List<CompletableFuture<Bytes>> reads) {
        cluster.pass(HEARTBEAT.multipliedBy(3));
        assertThat(reads).noneMatch(CompletableFuture::isDone);
        isDelayed = (to, message) -> false;
        delayed.forEach(Runnable::run);
        cluster.pass(HEARTBEAT);
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompletedWithValue(Bytes.utf8("x")));
    }

    private void assertRefused(String id, Duration within) {
        CompletableFuture<Bytes> read = read(id);
        cluster.pass(within);
        assertThat(read).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void readsAtAllNodesWaitForTheSuccessor() {
        beginHandover((to, message) -> to.value().equals("b") && !(message instanceof Message.TimeoutNow));

        assertAnsweredAfterTheDelay(IDS.stream().map(this::read).toList());
    }

    /** This is usual for an observer, which is not asked for a vote. */
    @Test
    void readThatTheFormerLeaderRefusesWaitsUntilTheSuccessorIsKnown() {
        beginHandover((to, message) -> to.value().equals("c") && !(message instanceof Message.ReadIndexResponse));

        assertAnsweredAfterTheDelay(List.of(read("c")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retriedReadMayUseTheLeaseOnlyIfItsClientAllowsThat(boolean allowsLease) {
        List<Message.ReadIndex> sent = new ArrayList<>();
        beginHandover((to, message) -> {
            if (message instanceof Message.ReadIndex request) {
                sent.add(request);
            }
            return to.value().equals("c") && !(message instanceof Message.ReadIndexResponse);
        });
        sent.clear();

        Consistency consistency = allowsLease ? Consistency.LEASE : Consistency.LINEARIZABLE;
        assertAnsweredAfterTheDelay(List.of(cluster.node("c").query(Bytes.EMPTY, consistency)));

        RequestId read = sent.get(0).requests().get(0); // the health probes have other ids
        assertThat(sent)
                .filteredOn(request -> request.requests().contains(read))
                .hasSizeGreaterThan(1)
                .allMatch(request -> request.mayUseLease() == allowsLease);
    }

    @Test
    void readsFailIfNoSuccessorIsElected() {
        beginHandover(
                (to, message) -> !(message instanceof Message.TimeoutNow || message instanceof Message.RequestVote));

        assertRefused("c", ELECTION_TIMEOUT.multipliedBy(5).dividedBy(4));
        assertRefused("c", Duration.ofMillis(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void isolatedNodeRefusesAtOnce(String id) {
        cluster.network.disconnect(NodeId.of(id));
        cluster.await(() -> cluster.node(id).status().leader() == null);

        assertRefused(id, Duration.ofMillis(1));
    }
}
