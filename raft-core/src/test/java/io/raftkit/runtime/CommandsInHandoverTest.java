package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.consensus.Message;
import io.raftkit.error.NotLeaderException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node holds the commands of sessions while a leader hands over, briefly, and no other commands. */
class CommandsInHandoverTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private final List<Runnable> delayed = new ArrayList<>();
    private Class<?> delayedType = Void.class;

    @BeforeEach
    void start() {
        var members = IDS.stream().map(VirtualCluster::endpoint).toList();
        IDS.forEach(id -> cluster.start(
                id, node -> node.members(members).stateMachine(new Counter()).transport(delaying(id))));
        cluster.await(
                () -> IDS.stream().allMatch(id -> cluster.node(id).status().leader() != null));
        cluster.pass(ELECTION_TIMEOUT);
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("a")));
        cluster.pass(ELECTION_TIMEOUT);
    }

    private Transport delaying(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("send")
                    && arguments[0] instanceof NodeId to
                    && arguments[1] instanceof Envelope envelope
                    && delayedType.isInstance(envelope.message())) {
                return delayed.add(() -> transport.send(to, envelope));
            }
            return method.invoke(transport, arguments);
        };
        return (Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, handler);
    }

    private void beginHandover(Class<? extends Message> stallsAt) {
        delayedType = stallsAt;
        var _ = cluster.node("a").administration().transferLeadership(NodeId.of("b"));
        cluster.await(() -> !delayed.isEmpty());
        cluster.loop.run();
    }

    private void endHandover() {
        delayedType = Void.class;
        delayed.forEach(Runnable::run);
        cluster.pass(Duration.ofMillis(5));
    }

    /** A session that polled would try after 150 and 310 ms. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void commandsAreAppliedInOrderAsSoonAsTheNextLeaderIsKnown(String at) {
        Session session = cluster.get(Session.open(cluster.node(at)));
        beginHandover(Message.VoteResponse.class);
        List<CompletableFuture<Bytes>> answers =
                Stream.generate(() -> session.propose(Bytes.EMPTY)).limit(3).toList();
        cluster.pass(Duration.ofMillis(170));
        assertThat(answers).noneMatch(CompletableFuture::isDone);

        endHandover();
        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertThat(answers).map(answer -> Counter.countIn(answer.join())).containsExactly(1L, 2L, 3L);
    }

    @Test
    void commandThatTheLeaderRefusesDuringItsTransferIsHeldToo() {
        Session session = cluster.get(Session.open(cluster.node("a")));
        beginHandover(Message.TimeoutNow.class);
        CompletableFuture<Bytes> answer = session.propose(Bytes.EMPTY);
        cluster.pass(Duration.ofMillis(170));
        endHandover();
        assertThat(answer).isCompleted();
    }

    @Test
    void commandWithoutASessionIsRefusedAtOnce() {
        beginHandover(Message.VoteResponse.class);
        CompletableFuture<Bytes> answer = cluster.node("a").propose(Bytes.EMPTY);
        cluster.pass(Duration.ofMillis(5));
        assertThat(answer).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void commandCanBeWithdrawnIfTheHandoverTakesLong() {
        Session session = cluster.get(Session.open(cluster.node("a")));
        beginHandover(Message.TimeoutNow.class);
        CompletableFuture<Bytes> answer = session.propose(Bytes.EMPTY);
        cluster.pass(ELECTION_TIMEOUT.dividedBy(2));
        assertThat(answer.cancel(false)).isTrue();

        endHandover();
        assertThat(Counter.countIn(cluster.get(session.propose(Bytes.EMPTY)))).isEqualTo(1);
    }

    @Test
    void commandIsAppliedSoonAfterAFailedTransfer() {
        Session session = cluster.get(Session.open(cluster.node("a")));
        beginHandover(Message.TimeoutNow.class);
        CompletableFuture<Bytes> answer = session.propose(Bytes.EMPTY);
        cluster.pass(ELECTION_TIMEOUT.plusMillis(130));
        assertThat(answer).isCompleted();
    }

    @Test
    void heldCommandFailsWhenItsNodeStops() {
        Session session = cluster.get(Session.open(cluster.node("c")));
        beginHandover(Message.VoteResponse.class);
        CompletableFuture<Bytes> answer = session.propose(Bytes.EMPTY);
        cluster.pass(Duration.ofMillis(5));
        cluster.stop("c");
        assertThat(answer).isCompletedExceptionally();
    }
}
