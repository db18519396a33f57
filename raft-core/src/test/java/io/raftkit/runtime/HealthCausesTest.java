package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.consensus.Message;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.model.RequestId;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that cannot serve names the cause, and fails the clients that wait for its events. n3 is a follower. */
class HealthCausesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration NOTICED_WITHIN = ELECTION_TIMEOUT.multipliedBy(4);

    private final VirtualCluster cluster = new VirtualCluster();

    /** The parts that hang or fail, such as {@code n3-apply}, and their work that waits. */
    private final Set<String> broken = new HashSet<>();

    private final List<Runnable> waiting = new ArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void run(String part, Runnable work) {
        if (broken.contains(part)) {
            waiting.add(work);
        } else {
            work.run();
        }
    }

    private final class Loop extends ForwardingLoop {
        private final String name;

        Loop(String name) {
            super(cluster.loop);
            this.name = name;
        }

        @Override
        public EventLoop open(String other) {
            return new Loop(other);
        }

        @Override
        public void execute(Runnable task) {
            super.execute(() -> run(name, task));
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            super.schedule(delayNanos, () -> run(name, task));
        }
    }

    private OverridableLog log(String id) {
        return new OverridableLog() {
            @Override
            public CompletionStage<Void> write(LogWrite write) {
                CompletableFuture<Void> released = new CompletableFuture<>();
                run(id + "-disk", () -> released.complete(null));
                return super.write(write).thenCompose(done -> released);
            }
        };
    }

    private boolean isLost(String sender, Message message) {
        return broken.contains(sender + "-sending")
                || (broken.contains("entries") && message instanceof Message.AppendEntries);
    }

    private RaftNode start(UnaryOperator<RaftNodeBuilder> ofN3) {
        for (String id : IDS) {
            cluster.start(id, node -> {
                node.members("n1=a", "n2=b", "n3=c")
                        .loops(new Loop(id))
                        .log(log(id))
                        .transport(cluster.losing(id, message -> isLost(id, message)));
                return id.equals("n3") ? ofN3.apply(node) : node;
            });
        }
        cluster.awaitLeaderOtherThan("n3");
        return cluster.node("n3");
    }

    private RaftNode start() {
        return start(node -> node);
    }

    private void write() {
        cluster.get(cluster.leader().propose(Bytes.utf8("x")));
    }

    private static CompletableFuture<List<Published>> nextEvents(RaftNode node) {
        return node.events(node.status().lastApplied());
    }

    private static void assertHealth(RaftNode node, Cause cause, boolean isReady, String words) {
        NodeHealth health = node.health();
        assertThat(health.cause()).isEqualTo(cause);
        assertThat(health.reason()).contains(words);
        assertThat(health.isLive()).isTrue();
        assertThat(health.isReady()).isEqualTo(isReady);
    }

    private static void assertFailed(CompletableFuture<?> events, Class<? extends Throwable> type, String words) {
        assertThatThrownBy(() -> events.getNow(null)).cause().isInstanceOf(type).hasMessageContaining(words);
    }

    private void assertAllRecover(Duration within) {
        broken.clear();
        waiting.forEach(Runnable::run);
        cluster.pass(within);
        for (String id : IDS) {
            assertThat(cluster.node(id).health()).isEqualTo(new NodeHealth(true, true, Duration.ZERO, ""));
        }
    }

    @Test
    void anIdleClusterStaysHealthyAndItsClientsKeepWaitingForEvents() {
        RaftNode node = start();
        CompletableFuture<List<Published>> events = nextEvents(node);
        for (int i = 0; i < 100; i++) {
            cluster.pass(Duration.ofMillis(170));
            assertThat(IDS).allMatch(id -> cluster.node(id).health().cause() == Cause.NONE);
        }
        assertThat(events).isNotDone();
    }

    @Test
    void noAnswerToAnEarlierProcessFitsAProbeOfThisOne() {
        for (String id : IDS) {
            cluster.start(id, node -> node.members("n1=a", "n2=b", "n3=c"));
        }
        cluster.awaitLeaderOtherThan("n3");
        List<RequestId> before = probesAfterRestart();

        assertThat(probesAfterRestart()).isNotEmpty().doesNotContainAnyElementsOf(before);
    }

    private List<RequestId> probesAfterRestart() {
        List<RequestId> probes = new ArrayList<>();
        cluster.stop("n3");
        Transport recording = cluster.losing("n3", message -> {
            if (message instanceof Message.ReadIndex read) {
                probes.addAll(read.requests());
            }
            return false;
        });
        cluster.start(
                "n3",
                node -> node.members("n1=a", "n2=b", "n3=c")
                        .transport(recording)
                        .random(new SplittableRandom(cluster.loop.nanoTime())));
        cluster.pass(NOTICED_WITHIN);
        return probes;
    }

    @Test
    void aHungDiskIsNamed() {
        RaftNode node = start();
        broken.add("n3-disk");
        write();
        write();
        cluster.pass(NOTICED_WITHIN);
        assertThat(node.health().cause()).isEqualTo(Cause.LOG_DISK_HUNG);

        write();
        CompletableFuture<List<Published>> events = nextEvents(node);
        cluster.pass(NOTICED_WITHIN.plus(ELECTION_TIMEOUT));
        assertHealth(node, Cause.LOG_DISK_HUNG, false, "the disk hangs");
        assertFailed(events, UnreachableException.class, "the disk hangs");
        assertAllRecover(ELECTION_TIMEOUT);
    }

    @Test
    void aLeaderWhoseFollowersStoreNothingSaysSo() {
        start();
        RaftNode leader = cluster.leader();
        IDS.stream().filter(id -> !id.equals(cluster.leaderId())).forEach(id -> broken.add(id + "-disk"));
        var _ = leader.propose(Bytes.utf8("x"));
        cluster.pass(NOTICED_WITHIN);

        assertHealth(leader, Cause.NO_QUORUM, true, "no majority stores them");
        assertAllRecover(ELECTION_TIMEOUT);
    }

    @Test
    void aHungStateMachineIsNamedAndItsEventsContinueAfterwards() {
        RaftNode node = start();
        long after = node.status().lastApplied();
        CompletableFuture<List<Published>> events = nextEvents(node);
        broken.add("n3-apply");
        write();
        cluster.pass(NOTICED_WITHIN);

        assertHealth(node, Cause.STATE_MACHINE_HUNG, false, "for its state machine");
        assertFailed(events, UnreachableException.class, "for its state machine");
        assertAllRecover(VirtualCluster.HEARTBEAT);
        assertThat(cluster.get(node.events(after))).hasSize(1);
    }

    @Test
    void aHungStateMachineIsNamedAlsoIfItBlocksTheRaftLoop() {
        RaftNode node = start(RaftNodeBuilder::nonBlocking);
        broken.add("n3-raft");
        cluster.pass(NOTICED_WITHIN);

        assertHealth(node, Cause.STATE_MACHINE_HUNG, false, "for its state machine");
    }

    /** A log output that nobody reads stops each thread that writes to it. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "raft disk apply bulk events"})
    void aLeaderWhoseRaftThreadHangsSaysSo(String loops) {
        start();
        RaftNode leader = cluster.leader();
        Stream.of(loops.split(" ", -1)).forEach(loop -> broken.add(leader.id() + "-" + loop));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(leader.health().cause()).isEqualTo(Cause.NONE);

        cluster.pass(ELECTION_TIMEOUT.multipliedBy(2));
        assertHealth(leader, Cause.OTHER, false, "for its Raft thread");
        assertAllRecover(ELECTION_TIMEOUT);
    }

    @Test
    void aPauseOfTheProcessIsForgottenAsSoonAsItsLoopsRun() {
        RaftNode node = start();
        CompletableFuture<List<Published>> events = nextEvents(node);
        Stream.of("raft", "disk", "apply", "bulk", "events").forEach(loop -> broken.add("n3-" + loop));
        cluster.pass(Duration.ofMinutes(1));

        assertAllRecover(Duration.ZERO);
        assertThat(events).isNotDone();
    }

    @Test
    void aFullDiskOfTheStateIsNamed() {
        TextOnDisk.Disk disk = new TextOnDisk.Disk();
        RaftNode node = start(builder -> builder.stateMachine(new TextOnDisk(disk)));
        disk.failure = new IOException("No space left on device");
        write();
        cluster.await(() -> node.health().cause() != Cause.NONE);

        assertHealth(node, Cause.STATE_DISK_FULL, true, "No space left on device");
        disk.failure = null;
        assertAllRecover(Duration.ofSeconds(6));
    }

    private RaftNode startWithHungCommit() {
        RaftNode node = start(builder -> builder.stateMachine(new TextOnDisk(new TextOnDisk.Disk())));
        broken.add("n3-commit");
        write();
        cluster.await(() -> !waiting.isEmpty());
        return node;
    }

    @Test
    void aHungDiskOfTheStateIsNamedButASlowCommitIsNot() {
        RaftNode node = startWithHungCommit();
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(9));
        assertThat(node.health().cause()).isEqualTo(Cause.NONE);

        cluster.pass(ELECTION_TIMEOUT.multipliedBy(2));
        assertHealth(node, Cause.STATE_DISK_HUNG, true, "for a commit of its state");
        assertAllRecover(VirtualCluster.HEARTBEAT);
    }

    @Test
    void aStateMachineThatWaitsForItsDiskIsNotTheCause() {
        RaftNode node = startWithHungCommit();
        broken.add("n3-apply");
        cluster.pass(NOTICED_WITHIN);

        assertHealth(node, Cause.STATE_DISK_HUNG, false, "for a commit of its state");
    }

    @Test
    void aFollowerThatOnlyReceivesNoticesThatWithoutAnyClient() {
        RaftNode node = start();
        broken.add("n3-sending");
        cluster.pass(NOTICED_WITHIN);

        assertHealth(node, Cause.NO_QUORUM, false, "could not serve a linearizable read");
        assertAllRecover(ELECTION_TIMEOUT);
    }

    @Test
    void eventsFailAtANodeThatIsCutOffButNotAtOnceWhenAskedAgain() {
        RaftNode node = start();
        CompletableFuture<List<Published>> events = nextEvents(node);
        cluster.network.disconnect(node.id());
        cluster.pass(NOTICED_WITHIN);

        assertHealth(node, Cause.NO_LEADER, false, "n1 and n2 are not connected");
        assertFailed(events, NotLeaderException.class, "has known no leader");
        CompletableFuture<List<Published>> again = nextEvents(node);
        assertThat(again).isNotDone();
        cluster.pass(ELECTION_TIMEOUT);
        assertFailed(again, NotLeaderException.class, "has known no leader");
    }

    @Test
    void aLongElectionIsNotReportedAsAMissingQuorumAfterwards() {
        start();
        IDS.forEach(id -> broken.add(id + "-sending"));
        cluster.pass(NOTICED_WITHIN.multipliedBy(2));
        broken.clear();
        broken.add("entries");
        cluster.await(
                () -> IDS.stream().anyMatch(id -> cluster.node(id).status().isLeader()));

        assertHealth(cluster.leader(), Cause.NO_LEADER, false, "waits for the first commit");
        assertAllRecover(ELECTION_TIMEOUT);
    }

    @Test
    void eventsFailAtARemovedNode() {
        RaftNode node = start();
        CompletableFuture<List<Published>> events = nextEvents(node);
        cluster.get(cluster.leader().administration().changeMembers(members -> members.without(NodeId.of("n3"))));
        cluster.pass(ELECTION_TIMEOUT);

        assertHealth(node, Cause.REMOVED, false, "was removed");
        assertFailed(events, NotLeaderException.class, "was removed");
    }
}
