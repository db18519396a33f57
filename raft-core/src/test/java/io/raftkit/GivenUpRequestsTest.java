package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.UndecidedException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests whose callers no longer wait. {@code orTimeout} does what {@link #timeOut} does, but in real time. */
class GivenUpRequestsTest {
    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    @AfterEach
    void close() {
        cluster.close();
    }

    private static void timeOut(CompletableFuture<?> request) {
        assertThat(request.completeExceptionally(new TimeoutException())).isTrue();
        assertThatThrownBy(request::join).hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void cancelDoesNotClaimToWithdrawACommandThatWasSent() {
        RaftNode node = cluster.leader();
        CompletableFuture<Bytes> ofSession = cluster.get(Session.open(node)).propose(Bytes.utf8("a"));
        List<CompletableFuture<?>> others = List.of(
                node.propose(Bytes.utf8("b")), node.administration().changeMembers(now -> now.withLeaseMillis(100)));

        assertThat(ofSession.cancel(true)).isFalse();
        for (CompletableFuture<?> other : others) {
            assertThat(other.cancel(true)).isFalse();
            assertThatThrownBy(other::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        }

        UndecidedException undecided =
                (UndecidedException) assertThatThrownBy(ofSession::join).cause().actual();
        assertThat(cluster.text(Session.ask(node, undecided.handle(), Duration.ofSeconds(5))))
                .startsWith("a@");
    }

    @Test
    void commandsThatNoLeaderHasSeenAreWithdrawn() {
        Session session = cluster.get(Session.open(cluster.node("n1")));
        cluster.cut("n1", Duration.ofSeconds(6));
        cluster.await(() -> cluster.node("n1").status().leader() == null);
        timeOut(session.propose(Bytes.utf8("timed out during an attempt ")));
        CompletableFuture<Bytes> cancelled = session.propose(Bytes.utf8("cancelled "));
        cluster.pass(Duration.ofMillis(5));

        assertThat(cancelled.cancel(false)).isTrue();

        assertThat(cluster.text(session.propose(Bytes.utf8("next")))).startsWith("next@");
    }

    @Test
    void readsTakeNoRoomOnceTheyAreGivenUp() {
        RaftNode node = cluster.leader();
        Bytes query = Bytes.wrap(new byte[1 << 20]);
        CompletableFuture<Bytes> patient = node.query(Bytes.EMPTY);
        for (int i = 0; i < 300; i++) {
            timeOut(node.read(query, Consistency.atLeast(1_000)));
            assertThat(node.query(query).cancel(false)).isTrue();
        }
        assertThat(cluster.text(patient)).isEmpty();
    }
}
