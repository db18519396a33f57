package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.damage.SnapshotRoom;
import io.raftkit.error.DiskFullException;
import io.raftkit.error.RaftException;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nodes whose log reports a full disk, in virtual time. */
class FullDiskTest {
    private static final long SECOND = 1_000_000_000;
    private static final Bytes COMMAND = Bytes.utf8("command");

    private final VirtualCluster cluster = new VirtualCluster();
    private final VirtualLoop loop = cluster.loop;
    private final Map<NodeId, FillableLog> logs = new TreeMap<>();
    private final List<String> events = new ArrayList<>();
    private List<RaftNode> nodes = List.of();
    private boolean losesTimeoutNow;

    /** A log in memory. The test reports the state of its disk. */
    private static final class FillableLog extends OverridableLog {
        private DiskListener listener = DiskListener.NONE;

        /** Writes complete only after this. */
        private CompletableFuture<Void> space = CompletableFuture.completedFuture(null);

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return super.write(write).thenCompose(done -> space);
        }

        @Override
        public RecoveredLog recover(Context context) {
            listener = context.listener();
            return super.recover(context);
        }
    }

    /** Snapshots in memory, whose store claims to free space as a store of files does. */
    private static final class SpaceFreeingStore extends BareSnapshotStore
            implements Verifiable, Verifier, SnapshotRoom.Source {
        @Override
        public Verifier verifier() {
            return this;
        }

        @Override
        public Pass begin() throws IOException {
            return Verifier.NONE.begin();
        }

        @Override
        public Optional<SnapshotRoom> room() {
            return Optional.empty();
        }
    }

    private RaftNode start(String id, String... members) {
        FillableLog log = new FillableLog();
        logs.put(NodeId.of(id), log);
        return cluster.start(
                id,
                builder -> builder.members(members)
                        .stateMachine(new Echo())
                        .log(log)
                        .snapshots(new SpaceFreeingStore())
                        .transport(
                                cluster.losing(id, message -> losesTimeoutNow && message instanceof Message.TimeoutNow))
                        .listener(new NodeListener() {
                            @Override
                            public void diskFull() {
                                events.add(id + " is full");
                            }

                            @Override
                            public void diskHasRoom() {
                                events.add(id + " has room");
                            }

                            @Override
                            public void synced(long nanos) {
                                events.add(id + " synced in " + nanos);
                            }
                        }));
    }

    private void startAlone() {
        nodes = List.of(start("n1", "n1=n1"));
        loop.runFor(5 * SECOND);
    }

    private void startThree() {
        String[] members = {"n1=n1", "n2=n2", "n3=n3"};
        nodes = Stream.of("n1", "n2", "n3").map(id -> start(id, members)).toList();
        loop.runFor(5 * SECOND);
    }

    private RaftNode leader() {
        return nodes.stream()
                .filter(node -> node.status().isLeader())
                .findFirst()
                .orElseThrow();
    }

    private DiskListener disk(RaftNode node) {
        return Objects.requireNonNull(logs.get(node.id())).listener;
    }

    private CompletableFuture<Bytes> soon(CompletableFuture<Bytes> answer) {
        loop.runFor(SECOND / 10);
        return answer;
    }

    private static void assertRefused(CompletableFuture<Bytes> answer) {
        assertThat(answer).isCompletedExceptionally();
        Throwable failure = answer.handle(
                        (result, error) -> error instanceof CompletionException ? error.getCause() : error)
                .join();
        assertThat(failure).isInstanceOf(DiskFullException.class);
        assertThat(((RaftException) failure).retry()).isEqualTo(RaftException.Retry.SAFE);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void leaderWithFullDiskRefusesCommandsAndAnswersQueries() {
        startAlone();
        disk(leader()).full();
        assertRefused(soon(leader().propose(COMMAND)));
        assertThat(soon(leader().query(COMMAND))).isCompletedWithValue(COMMAND);
        disk(leader()).full();
        disk(leader()).hasRoom();
        assertThat(soon(leader().propose(COMMAND))).isCompletedWithValue(COMMAND);
        assertThat(events).containsExactly("n1 is full", "n1 has room");
        assertThat(leader().failure()).isEmpty();
    }

    @Test
    void fullDiskGetsAnotherSnapshotAfterAFailedOneWithoutFurtherEntries() {
        FillableLog log = new FillableLog();
        AtomicBoolean failsOnce = new AtomicBoolean();
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members("n1=n1").log(log).snapshots(new BareSnapshotStore() {
                    @Override
                    public Writer begin(SnapshotMetadata metadata) throws IOException {
                        if (failsOnce.getAndSet(false)) {
                            throw new IOException("status 503");
                        }
                        return super.begin(metadata);
                    }
                }));
        loop.runFor(5 * SECOND);
        cluster.get(node.snapshot());
        long last = cluster.get(node.apply(COMMAND)).index();
        failsOnce.set(true);

        for (int i = 0; i < 30; i++) {
            log.listener.full();
            loop.runFor(SECOND);
        }

        assertThat(failsOnce).isFalse();
        assertThat(node.status().firstIndex()).isEqualTo(last + 1);
    }

    /** Lets the leader offer a snapshot to a follower that has no room to spare, and a write that is not durable. */
    private RaftNode offerSnapshotDuringAWrite() {
        startThree();
        RaftNode leader = leader();
        RaftNode follower = followers().get(0);
        Objects.requireNonNull(logs.get(follower.id())).space = new CompletableFuture<>();
        disk(follower).usable(0);
        cluster.get(leader.propose(COMMAND));
        loop.runFor(SECOND / 100);
        cluster.cut(follower.id().value(), VirtualCluster.HEARTBEAT.multipliedBy(3));
        cluster.get(leader.propose(COMMAND));
        disk(leader).runsShort();
        loop.runFor(5 * SECOND);
        return follower;
    }

    @Test
    void downloadOnATightDiskWaitsForTheWritesOfTheLog() {
        RaftNode follower = offerSnapshotDuringAWrite();
        assertThat(follower.status().snapshotIndex()).isZero();

        Objects.requireNonNull(logs.get(follower.id())).space.complete(null);
        loop.runFor(5 * SECOND);
        assertThat(follower.status().snapshotIndex())
                .isEqualTo(leader().status().snapshotIndex());
    }

    @Test
    void downloadDoesNotWaitForWritesThatWaitForSpace() {
        RaftNode follower = offerSnapshotDuringAWrite();
        fill(List.of(follower), 2);
        assertThat(follower.status().snapshotIndex())
                .isGreaterThanOrEqualTo(leader().status().snapshotIndex())
                .isPositive();
    }

    @Test
    void leaderWithFullDiskHandsOverItsLeadership() {
        startThree();
        RaftNode full = leader();
        disk(full).full();
        loop.runFor(SECOND);
        assertThat(leader()).isNotSameAs(full);
        assertThat(soon(full.propose(COMMAND))).isCompletedWithValue(COMMAND);
    }

    @Test
    void leaderWithFullDiskRefusesForwardedCommands() {
        startThree();
        nodes.forEach(node -> disk(node).full());
        loop.runFor(SECOND / 100);
        RaftNode leader = leader();
        disk(leader).full();
        for (RaftNode node : nodes) {
            CompletableFuture<Bytes> answer = node.propose(COMMAND);
            loop.runFor(SECOND / 1000);
            if (leader.status().isLeader()) {
                assertRefused(answer);
            }
        }
        nodes.forEach(node -> disk(node).hasRoom());
        loop.runFor(5 * SECOND);
        assertThat(soon(leader().propose(COMMAND))).isCompletedWithValue(COMMAND);
    }

    private List<RaftNode> followers() {
        return nodes.stream().filter(node -> !node.status().isLeader()).toList();
    }

    private void fill(List<RaftNode> some, int seconds) {
        for (int second = 0; second < seconds; second++) {
            some.forEach(node -> disk(node).full());
            loop.runFor(SECOND);
        }
    }

    @Test
    void leaderStaysAndAnswersQueriesUntilAnotherDiskHasRoom() {
        startThree();
        long term = leader().status().term();
        fill(followers(), 1);
        fill(nodes, 100);
        assertThat(leader().status().term()).isEqualTo(term);
        assertThat(soon(leader().query(COMMAND))).isCompletedWithValue(COMMAND);

        RaftNode freed = followers().get(1);
        disk(freed).hasRoom();
        loop.runFor(SECOND);
        assertThat(leader()).isSameAs(freed);
    }

    @Test
    void leaderStaysAndAnswersQueriesWhileAWriteWaitsOnAllDisks() {
        startThree();
        CompletableFuture<Void> space = new CompletableFuture<>();
        logs.values().forEach(log -> log.space = space);
        CompletableFuture<Bytes> waiting = soon(leader().propose(COMMAND));
        fill(nodes, 5);
        assertThat(soon(leader().query(COMMAND))).isCompletedWithValue(COMMAND);

        space.complete(null);
        assertThat(soon(waiting)).isCompletedWithValue(COMMAND);
    }

    @Test
    void stoppingLeaderHandsOverEvenIfAllDisksAreFull() {
        startThree();
        fill(nodes, 3);
        cluster.stop(cluster.leaderId());
        loop.run();
        assertThat(soon(leader().query(COMMAND))).isCompletedWithValue(COMMAND);
    }

    @Test
    void transfersPassOverAFullDisk() {
        startThree();
        RaftNode full = nodes.get(0);
        fill(List.of(full), 1);
        for (int time = 0; time < 4; time++) {
            cluster.get(leader().administration().transferLeadership());
            loop.runFor(SECOND / 2);
            assertThat(leader()).isNotSameAs(full);
        }
        assertThatThrownBy(() -> cluster.get(leader().administration().transferLeadership(full.id())))
                .hasMessageContaining("its disk is full");
    }

    @Test
    void priorityCountsOnlyWhileTheDiskHasRoom() {
        startThree();
        RaftNode preferred = leader();
        long term = preferred.status().term();
        cluster.get(preferred
                .administration()
                .changeMembers(
                        now -> now.with(now.member(preferred.id()).orElseThrow().withPriority(1))));
        fill(List.of(preferred), 30);
        assertThat(leader()).isNotSameAs(preferred);
        assertThat(leader().status().term()).isEqualTo(term + 1);

        disk(preferred).hasRoom();
        loop.runFor(SECOND);
        assertThat(leader()).isSameAs(preferred);
    }

    @Test
    void failedHandoverIsFollowedByOneToAnotherVoter() {
        startThree();
        RaftNode full = leader();
        RaftNode second = followers().get(1);
        losesTimeoutNow = true;
        disk(full).full();
        loop.runFor(SECOND / 2);
        losesTimeoutNow = false;
        loop.runFor(SECOND);
        assertThat(leader()).isSameAs(second);
    }

    @Test
    void pauseBetweenFailedHandoversStaysShort() {
        startThree();
        RaftNode full = leader();
        losesTimeoutNow = true;
        fill(List.of(full), 200);
        assertThat(leader()).isSameAs(full);
        losesTimeoutNow = false;
        fill(List.of(full), 9);
        assertThat(leader()).isNotSameAs(full);
    }

    @Test
    void leaderHandsOverEachTimeItsDiskBecomesFull() {
        startThree();
        for (int time = 0; time < 6; time++) {
            RaftNode full = leader();
            disk(full).full();
            loop.runFor(SECOND);
            assertThat(leader()).isNotSameAs(full);
            disk(full).hasRoom();
            loop.runFor(5 * SECOND);
        }
    }

    @Test
    void listenerReceivesTheDurationOfASync() {
        startAlone();
        disk(leader()).synced(1234);
        loop.run();
        assertThat(events).containsExactly("n1 synced in 1234");
    }

    private void assertCompacted(RaftNode node) {
        loop.runFor(SECOND / 10);
        long last = node.status().lastApplied();
        assertThat(node.status().snapshotIndex()).isEqualTo(last);
        assertThat(Objects.requireNonNull(logs.get(node.id())).read(last - 1, last, 1))
                .as("entries that the log keeps for slow followers")
                .isEmpty();
    }

    /** Its own log may have filled the disk, long before the policy asks for a snapshot. */
    @Test
    void aNodeThatRunsShortOfSpaceCompactsItsLog() {
        startThree();
        assertThat(soon(leader().propose(COMMAND))).isCompletedWithValue(COMMAND);
        for (RaftNode node : nodes) {
            disk(node).runsShort();
            assertCompacted(node);
        }
    }

    /** A snapshot that was taken before has left a part of the log. */
    @Test
    void aNodeWithAFullDiskGivesUpTheLogBehindItsSnapshot() {
        startAlone();
        assertThat(soon(leader().propose(COMMAND))).isCompletedWithValue(COMMAND);
        var taken = leader().snapshot();
        loop.runFor(SECOND);
        assertThat(taken).isCompleted();
        disk(leader()).full();
        assertCompacted(leader());
    }
}
