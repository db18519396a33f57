package io.raftkit.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.ReadLease;
import io.raftkit.error.OverloadedException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.spi.EventLoops;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingReadsTest {
    private static final Duration MOST = Duration.ofSeconds(5);

    /** The wall clock counts milliseconds, and a bound must hold by both clocks. */
    private static final Duration CLOCK_PRECISION = Duration.ofMillis(1);

    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final Bytes QUERY = Bytes.utf8("query");

    private final VirtualLoop loop = new VirtualLoop();
    private final NodeSettings settings = SingleNode.settings();
    private final NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings);
    private final Lifecycle lifecycle = new Lifecycle(settings);
    private final Inbox inbox = new Inbox(loops, lifecycle, new Measurements(settings), settings);
    private final ConditionTracker condition = new ConditionTracker(settings, new MemorySnapshotStore());
    private final PendingReads reads = readsOn(loops);

    private PendingReads readsOn(NodeLoops given) {
        return new PendingReads(
                settings,
                given,
                inbox,
                new Peers(new MemoryNetwork().transport(NodeId.of("n1")), settings),
                ApplicationState.of(new Echo()),
                lifecycle,
                condition,
                new Availability(settings, loop));
    }

    /** Starts a read and hands it to the core. */
    private RequestId start(boolean mayUseLease) {
        var _ = read(mayUseLease);
        return onlyElement(takeInputs());
    }

    private CompletableFuture<Bytes> read(boolean mayUseLease) {
        return reads.read(QUERY, mayUseLease);
    }

    /** The ids of the reads that the core is stepped with. */
    private List<RequestId> takeInputs() {
        return inbox.take().stream()
                .flatMap(input -> ((Input.Read) input).requests().stream())
                .toList();
    }

    private static RequestId onlyElement(List<RequestId> ids) {
        assertThat(ids).hasSize(1);
        return ids.get(0);
    }

    private void ready(RequestId read, long index) {
        reads.ready(List.of(read), index);
        loop.run();
    }

    @Test
    void callerReadsByALeaseOnlyUntilItEnds() {
        LendingLoop lender = (LendingLoop) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LendingLoop.class},
                (proxy, method, arguments) ->
                        method.getDeclaringClass() == LendingLoop.class ? true : method.invoke(loop, arguments));
        EventLoops lending = (EventLoops) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EventLoops.class}, (proxy, open, arguments) -> lender);
        PendingReads onCaller =
                readsOn(new NodeLoops(lending, new MemoryNetwork().transport(settings.self()), settings));
        onCaller.useLease(new ReadLease(0, loop.clocks(), WAIT.toNanos(), loop.nanoTime()));

        loop.pass(WAIT.dividedBy(2));
        assertThat(onCaller.readByLease(QUERY, true)).isCompletedWithValue(QUERY);
        loop.pass(WAIT.dividedBy(2));
        assertThat(onCaller.readByLease(QUERY, true)).isNotDone();
    }

    @Test
    void readsBetweenTwoStepsOfTheCoreShareOneRequest() {
        CompletableFuture<Bytes> first = read(false);
        CompletableFuture<Bytes> second = read(false);
        RequestId both = onlyElement(takeInputs());
        CompletableFuture<Bytes> later = read(false);
        RequestId another = onlyElement(takeInputs());

        ready(both, 0);
        assertThat(first).isCompletedWithValue(QUERY);
        assertThat(second).isCompletedWithValue(QUERY);
        assertThat(later).as("received after the request").isNotDone();
        ready(another, 0);
        assertThat(later).isCompletedWithValue(QUERY);
    }

    /** A majority runs, and this node lags behind, perhaps because its disk has no space for a snapshot. */
    @Test
    void aReadThatTheLeaderHasConfirmedDoesNotFailForWantOfAQuorum() {
        CompletableFuture<Bytes> unconfirmed = read(false);
        takeInputs();
        CompletableFuture<Bytes> confirmed = read(false);
        ready(onlyElement(takeInputs()), 7);
        loop.runFor(2 * settings.config().requestTimeout().toNanos());
        assertThat(unconfirmed).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("no quorum");
        assertThat(confirmed)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("entry 7 was not applied here");
    }

    @Test
    void leaseReadsAreRequestedSeparately() {
        CompletableFuture<Bytes> confirmed = read(false);
        CompletableFuture<Bytes> leased = read(true);
        List<Input> inputs = inbox.take();
        assertThat(inputs).hasSize(2);
        Input.Read lease = (Input.Read) inputs.get(1);
        assertThat(lease.mayUseLease()).isTrue();
        ready(onlyElement(lease.requests()), 0);
        assertThat(leased).isCompleted();
        assertThat(confirmed).isNotDone();
    }

    @Test
    void readDoesNotJoinABatchThatWillTimeOutSoon() {
        CompletableFuture<Bytes> early = read(false);
        loop.runFor(RaftConfig.DEFAULTS.requestTimeout().dividedBy(2).toNanos());
        CompletableFuture<Bytes> late = read(false);
        loop.runFor(RaftConfig.DEFAULTS.requestTimeout().dividedBy(2).toNanos());
        assertThat(early).isCompletedExceptionally();
        assertThat(late).isNotDone();
        takeInputs().forEach(id -> ready(id, 0));
        assertThat(late).isCompletedWithValue(QUERY);
    }

    @Test
    void readAfterATimedOutBatchStartsANewBatch() {
        var _ = read(false);
        loop.runFor(RaftConfig.DEFAULTS.requestTimeout().toNanos());
        CompletableFuture<Bytes> next = read(false);
        takeInputs().forEach(id -> ready(id, 0));
        assertThat(next).isCompletedWithValue(QUERY);
    }

    @Test
    void pendingReadsAreLimitedInBytes() {
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        assertThatExceptionOfType(OverloadedException.class).isThrownBy(() -> {
            for (long bytes = 0; bytes <= RaftConfig.DEFAULTS.maxPendingBytes(); bytes += large.length()) {
                var _ = reads.read(large, false);
            }
        });
        takeInputs().forEach(id -> ready(id, 0));
        var _ = reads.read(large, false);
        assertThat(takeInputs()).hasSize(1);
    }

    @Test
    void localReadsShareABatch() {
        CompletableFuture<Bytes> first = reads.readAt(0, QUERY);
        CompletableFuture<Bytes> second = reads.readAt(0, QUERY);
        CompletableFuture<Bytes> later = reads.readAt(7, QUERY);
        loop.run();
        assertThat(first).isCompletedWithValue(QUERY);
        assertThat(second).isCompletedWithValue(QUERY);
        assertThat(later).isNotDone();
        reads.applied(7);
        assertThat(later).isCompletedWithValue(QUERY);
    }

    @Test
    void readsWaitWhileASnapshotIsRestored() {
        reads.applied(7);
        CompletableFuture<Bytes> before = reads.readAt(0, QUERY);
        loop.run();
        assertThat(before).isCompleted();

        condition.change(ReplicaCondition::restoring);
        CompletableFuture<Bytes> present = reads.readAt(0, QUERY);
        CompletableFuture<Bytes> past = reads.readAt(5, QUERY);
        loop.run();
        assertThat(present).isNotCompleted();
        assertThat(past).isNotCompleted();
        condition.restored(20, true);
        reads.applied(20);
        assertThat(present).isCompleted();
        assertThat(past).isCompleted();
    }

    @Test
    void freshnessCountsFromTheStartOfARead() {
        RequestId read = start(false);
        loop.runFor(WAIT.toNanos());
        ready(read, 7);
        assertThat(reads.isFresh(MOST.toNanos())).as("not answered yet").isFalse();
        reads.applied(7);
        loop.runFor(MOST.minus(WAIT).minus(CLOCK_PRECISION).toNanos());
        assertThat(reads.isFresh(MOST.toNanos())).isTrue();
        loop.runFor(CLOCK_PRECISION.toNanos() + 1);
        assertThat(reads.isFresh(MOST.toNanos())).isFalse();
    }

    @Test
    void olderReadAnsweredLaterDoesNotReduceFreshness() {
        RequestId early = start(false);
        loop.runFor(WAIT.toNanos());
        ready(start(false), 0);
        ready(early, 0);
        loop.runFor(MOST.minus(CLOCK_PRECISION).toNanos());
        assertThat(reads.isFresh(MOST.toNanos())).isTrue();
    }

    @Test
    void leaseReadDoesNotProveFreshness() {
        ready(start(true), 0);
        assertThat(reads.isFresh(MOST.toNanos())).isFalse();
    }

    @Test
    void timedOutReadDoesNotProveFreshness() {
        RequestId read = start(false);
        ready(read, 7);
        loop.runFor(RaftConfig.DEFAULTS.requestTimeout().toNanos());
        reads.applied(7);
        assertThat(reads.isFresh(Duration.ofDays(1).toNanos())).isFalse();
    }
}
