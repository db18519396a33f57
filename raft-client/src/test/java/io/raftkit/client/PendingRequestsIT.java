package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.client.port.EventRequestQuota;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests that are pending while callbacks block, callers give up, or the port stops. */
@SuppressWarnings("FutureReturnValueIgnored") // callbacks return the futures that the tests check
@Timeout(600)
@Tag("full")
class PendingRequestsIT {
    private static final Consistency NEVER = Consistency.atLeast(Long.MAX_VALUE / 2);

    private final ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS);
    private final String leader = cluster.leader();
    private final Semaphore unblocked = new Semaphore(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    private RaftClient connect(Duration requestTimeout) {
        return RaftClient.connect(ClientOptions.DEFAULTS.requestTimeout(requestTimeout), cluster.serversFrom(leader));
    }

    /** Runs the task as the callback of an answer. */
    private <T> CompletableFuture<T> inCallback(RaftClient client, Supplier<T> task) {
        CompletableFuture<T> result = client.events(0).thenApply(events -> task.get());
        get(cluster.node(leader).propose(Bytes.utf8("a")));
        return result;
    }

    @Test
    void waitingInACallbackFailsAtOnceAndTheRequestGoesOn() {
        try (RaftClient client = connect(Duration.ofHours(1))) {
            CompletableFuture<Bytes> inner = get(inCallback(client, () -> {
                CompletableFuture<Bytes> query = client.query(Bytes.EMPTY);
                assertThatThrownBy(query::join)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("cannot wait");
                assertThatThrownBy(client.administration().backup()::join).hasMessageContaining("cannot wait");
                assertThatThrownBy(client.events(0)::join).hasMessageContaining("cannot wait");
                return query;
            }));
            assertThat(get(inner)).isEqualTo(Bytes.utf8("a"));
        }
    }

    @Test
    void deadlinesFireWhileCallbacksBlock() {
        try (RaftClient client = connect(Duration.ofSeconds(2))) {
            Session session = get(Session.open(client));
            CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
            var _ = inCallback(client, () -> {
                isBlocked.complete(true);
                unblocked.acquireUninterruptibly();
                return true;
            });
            get(isBlocked);
            var _ = client.query(Bytes.EMPTY).whenComplete((result, failure) -> unblocked.acquireUninterruptibly());
            CompletableFuture<Bytes> command = session.propose(Bytes.utf8("b"), Duration.ofMillis(100));
            assertThatThrownBy(() -> get(command)).isInstanceOf(UndecidedException.class);
            assertThatThrownBy(() -> text(client))
                    .isInstanceOf(ReadTimeoutException.class)
                    .hasMessageContaining("callback");
            unblocked.release(2);
        }
    }

    @Test
    void requestsThatWereGivenUpLeaveNothingBehind() {
        try (RaftClient client = connect(Duration.ofHours(1))) {
            for (int round = 0; round < 2; round++) { // together more than the server admits
                List<CompletableFuture<?>> requests = new ArrayList<>();
                for (int i = 0; i < EventRequestQuota.SLOTS * 2 / 3; i++) {
                    requests.add(client.events(0));
                }
                requests.add(client.query(Bytes.EMPTY, NEVER));
                text(client); // so the server has them all
                assertThat(requests).noneMatch(CompletableFuture::isDone);
                requests.forEach(request -> {
                    var _ = request.orTimeout(1, TimeUnit.MILLISECONDS);
                });
                cluster.await("the client's memory", () -> client.pendingBytes() == 0);
                cluster.await("the server's memory", () -> cluster.port(leader).pendingRequests() == 0);
            }
        }
    }

    @Test
    void cancellingAChangeDoesNotClaimToWithdrawIt() {
        try (RaftClient client = connect(Duration.ofHours(1))) {
            CompletableFuture<Void> change = get(inCallback(client, () -> {
                CompletableFuture<Void> transfer = client.administration().transferLeadership();
                assertThat(transfer.cancel(false)).isFalse();
                return transfer;
            }));
            assertThatThrownBy(() -> get(change)).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void cancellingAChangeOfMembersDoesNotClaimToWithdrawIt() {
        try (RaftClient client = connect(Duration.ofHours(1))) {
            CompletableFuture<Long> change = get(inCallback(client, () -> {
                CompletableFuture<Long> members = client.administration().changeMembers(same -> same);
                assertThat(members.cancel(false)).isFalse();
                return members;
            }));
            assertThatThrownBy(() -> get(change)).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void aRefusalStartsNoThread() {
        try (RaftClient client = connect(Duration.ofHours(1))) {
            CompletableFuture<Boolean> isOnOwnThread = get(inCallback(
                    client,
                    () -> client.administration()
                            .transferLeadership(NodeId.of("nobody"))
                            .handle((done, refusal) ->
                                    refusal != null && client.sessions().isOwnThread())));
            cluster.await("the refusal", isOnOwnThread::isDone); // a thread that waits in get() may run callbacks
            assertThat(isOnOwnThread).isCompletedWithValue(true);
        }
    }

    @Test
    void aDrainedPortAnswersWhatIsPendingAndSendsNewRequestsElsewhere() {
        try (RaftClient client = connect(Duration.ofMinutes(1))) {
            long next = get(client.read(Bytes.EMPTY, Consistency.LINEARIZABLE)).index() + 1;
            CompletableFuture<Bytes> pending = client.query(Bytes.EMPTY, Consistency.atLeast(next));
            CompletableFuture<List<Published>> events = client.events(0);
            text(client); // so the server has both
            CompletableFuture<Void> drained = cluster.port(leader).drain();
            assertThatThrownBy(() -> get(client.administration().report(NodeId.of(leader))))
                    .isInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("is stopping");
            assertThat(text(client)).isEmpty();
            assertThat(drained).isNotDone();

            get(cluster.node(leader).propose(Bytes.utf8("a")));
            get(drained.thenRun(cluster.port(leader)::close));
            assertThat(get(pending)).isEqualTo(Bytes.utf8("a"));
            assertThat(get(events).get(0).events()).containsExactly(Bytes.utf8("a"));
        }
    }
}
