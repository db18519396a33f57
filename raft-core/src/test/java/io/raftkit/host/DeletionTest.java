package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoint;
import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.Envelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A host deletes a replica only on a confirmation of its removal, and only if its log has no later configuration. */
class DeletionTest {
    private static final GroupId A = GroupId.of("a");
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N4 = NodeId.of("n4");
    private static final List<String> OTHERS = List.of("n2", "n3", "n4");

    /** A pending deletion of the replica on n1, whose confirmation n2 has sent but not delivered. */
    private record Deletion(Member former, CompletableFuture<Void> result, Tap.Sent confirmation) {}

    private final VirtualHosts hosts = new VirtualHosts();
    private final Map<String, Tap> taps = new HashMap<>();
    private ClusterId cluster = ClusterId.NONE;

    @BeforeEach
    void startGroup() {
        List.of("n1", "n2", "n3", "n4").forEach(this::start);
        hosts.create("a", "n1", "n2", "n3");
        hosts.write("a", "x");
        lead("n2");
        cluster = status("n2").configuration().clusterId();
    }

    @Test
    void lateConfirmationDeletesNoVoterThatHasNotLearnedAnyCommitSinceItsRemoval() {
        Deletion deletion = delayConfirmation();
        long removal = status("n2").configurationIndex();
        loseCommits(removal);
        long readded = change(now -> now.with(deletion.former().with(Suffrage.LEARNER)));
        hosts.loop.pass(Duration.ofMillis(300));

        // A restarted leader knows no commit index. It sends n1 its log while the voters' answers are delayed.
        OTHERS.forEach(this::kill);
        OTHERS.forEach(this::start);
        loseCommits(removal);
        OTHERS.forEach(id -> tap(id).hold((to, message) -> message instanceof Message.AppendEntriesResponse));
        tap("n1").hold((to, message) -> acknowledgesMoreThan(readded, message));
        RaftNode leader = hosts.awaitLeader("a");
        hosts.await("n1 to store the log", () -> !tap("n1").held().isEmpty());
        OTHERS.forEach(this::release);
        hosts.loop.pass(Duration.ofMillis(5));
        release("n1");
        hosts.await("n1 to be a committed voter", () -> isCommittedVoter(leader.status(), N1));
        assertThat(status("n1").commitIndex()).isLessThan(removal);

        tap("n2").deliver(deletion.confirmation());

        assertThatThrownBy(() -> hosts.result(deletion.result())).hasMessageContaining("it is a member again");
        assertThat(hosts.host("n1").stored()).contains(A);
    }

    @Test
    void lateConfirmationDeletesNoVoterWhoseSecondRemovalIsNotCommitted() {
        Deletion deletion = delayConfirmation();
        change(now -> now.with(deletion.former()));
        lead("n1");
        tap("n1").lose(message -> true);
        var _ = hosts.node("n1", "a").administration().changeMembers(now -> now.without(N1));
        hosts.await("n1 to remove itself", () -> !status("n1").configuration().concerns(N1));
        assertThat(isCommittedVoter(status("n2"), N1)).isTrue();

        tap("n2").deliver(deletion.confirmation());

        assertThatThrownBy(() -> hosts.result(deletion.result())).hasMessageContaining("it is a member again");
        assertThat(hosts.host("n1").stored()).contains(A);
    }

    @Test
    void falseNoticeOfARemovalDeletesNoSourceThatHasTheLastCopyOfAWrite() {
        start("n5");
        kill("n1");
        hosts.result(hosts.host("n3").move(A, endpoint("n4")));
        hosts.write("a", "y");
        tap("n2").loseTo(NodeId.of("n5"), Message.AppendEntries.class::isInstance);
        CompletableFuture<Void> move = hosts.host("n4").move(A, endpoint("n5"));
        hosts.await("an observer", () -> status("n4").configuration().members().size() == 4);
        kill("n2");
        start("n1");

        // A false notice, with the index of a configuration that was never committed.
        Message notice = new Message.Removed(status("n4").lastIndex() + 20);
        tap("n1").deliver(new Tap.Sent(N4, new Envelope(A, cluster, notice)));
        awaitNoticeOfRemoval("n4");

        assertThatThrownBy(() -> hosts.result(move))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining(
                        "the move of group a to n5=n5:7000 is not confirmed, and host n4 keeps its replica");
        kill("n4");
        start("n4");
        assertThat(hosts.read("n4", "a")).isEqualTo("xy");
        hosts.await("the move to go on", () -> isCommittedVoter(status("n1"), NodeId.of("n5")));
    }

    @Test
    void removedTargetOfAMoveIsDeletedThoughNoLeaderGetsItsOrder() {
        tap("n4").lose(message -> isPlacing("order", message));
        List<String> members = List.of("n1", "n2", "n3");
        members.forEach(id -> tap(id).loseTo(N4, message -> isPlacing("report", message)));
        tap("n2").limit(N4, status("n2").lastIndex());
        var _ = hosts.host("n1").move(A, VirtualHosts.endpoint("n4"));
        hosts.await("the target's entry", () -> status("n2").configuration().concerns(N4));
        hosts.loop.pass(Duration.ofSeconds(1));
        kill("n1");
        change(now -> now.without(N4));
        hosts.loop.pass(Duration.ofMinutes(3)); // the leader ends the move, and forgets it
        awaitNoticeOfRemoval("n4");
        members.forEach(id -> tap(id).lose(message -> false));

        hosts.await("the deletion", () -> !hosts.host("n4").isStored(A));
    }

    @Test
    void sourceThatInfersItsRemovalIsDeletedOnlyOnceAMemberConfirmsIt() {
        replaceN1();
        awaitNoticeOfRemoval("n1");
        tap("n1").lose(message -> isPlacing("order", message) || isPlacing("question", message));

        assertThatThrownBy(() -> hosts.result(hosts.host("n1").move(A, endpoint("n4"))))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("has confirmed its removal. Repeat this when the group has a leader");
        assertThat(hosts.host("n1").stored()).contains(A);

        tap("n1").lose(message -> isPlacing("order", message));
        hosts.result(hosts.host("n1").move(A, endpoint("n4")));

        assertThat(hosts.host("n1").stored()).isEmpty();
    }

    @Test
    void deposedLeaderWithAnUncommittedConfigurationMovesAway() {
        lead("n1");
        RaftNode deposed = hosts.node("n1", "a");
        tap("n1").lose(message -> true);
        for (int i = 0; i < 20; i++) { // its configuration gets a higher index than its removal
            var _ = deposed.propose(Bytes.EMPTY);
        }
        hosts.loop.pass(VirtualCluster.HEARTBEAT);
        var _ = deposed.administration().changeMembers(now -> now.withLeaseMillis(1));
        OTHERS.forEach(id -> tap(id).loseTo(N1, Message.AppendEntries.class::isInstance));
        hosts.await(
                "another leader", () -> status("n2").isLeader() || status("n3").isLeader());
        tap("n1").lose(message -> false);

        hosts.result(hosts.host("n1").move(A, endpoint("n4")));

        assertThat(deposed.status().configurationIndex())
                .isGreaterThan(status("n4").configurationIndex());
        assertThat(hosts.host("n1").stored()).isEmpty();
    }

    private void replaceN1() {
        hosts.result(LocalHost.of(hosts.host("n2")).run(new Step.Move(A, cluster, N1, endpoint("n4"))));
    }

    private Deletion delayConfirmation() {
        Member former = status("n2").configuration().member(N1).orElseThrow();
        replaceN1();
        hosts.loop.pass(VirtualCluster.HEARTBEAT);
        OTHERS.forEach(id -> tap(id).hold((to, message) -> to.equals(N1) && isPlacing("report", message)));
        CompletableFuture<Void> result =
                LocalHost.of(hosts.host("n1")).run(new Step.Discard(A, cluster, former.incarnation(), endpoints("n2")));
        hosts.await("a confirmation", () -> !tap("n2").held().isEmpty());
        tap("n1").lose(message -> isPlacing("question", message));
        return new Deletion(former, result, tap("n2").held().get(0));
    }

    /** Loses the messages that would tell n1 that this entry is committed. */
    private void loseCommits(long index) {
        OTHERS.forEach(id -> tap(id).loseTo(
                        N1, message -> message instanceof Message.AppendEntries sent && sent.commitIndex() >= index));
    }

    private void release(String id) {
        tap(id).hold((to, message) -> false);
        tap(id).held().forEach(tap(id)::deliver);
    }

    private void awaitNoticeOfRemoval(String id) {
        hosts.await(
                id + " to believe that it was removed",
                () -> hosts.node(id, "a").health().cause() == NodeHealth.Cause.REMOVED);
    }

    private static boolean acknowledgesMoreThan(long index, Message message) {
        return message instanceof Message.AppendEntriesResponse response
                && response.success()
                && response.match().index() > index;
    }

    /** Whether this is an order, a question or a report. */
    private static boolean isPlacing(String kind, Message message) {
        return message instanceof HostMessage.Placing placing
                && placing.content().toUtf8().contains(kind + "\n");
    }

    private static boolean isCommittedVoter(NodeStatus status, NodeId id) {
        return status.configuration().isVoter(id) && status.commitIndex() >= status.configurationIndex();
    }

    private long change(UnaryOperator<Configuration> change) {
        return hosts.result(hosts.awaitLeader("a").administration().changeMembers(change));
    }

    private void lead(String id) {
        hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of(id)));
        hosts.write("a", "");
    }

    private NodeStatus status(String id) {
        return hosts.node(id, "a").status();
    }

    private void start(String id) {
        taps.put(id, new Tap(hosts.network.transport(NodeId.of(id)), message -> false));
        hosts.start(hosts.builder(id).transport(tap(id)).groups(group -> group.stateMachine(new Text())));
        hosts.network.connect(NodeId.of(id));
    }

    private void kill(String id) {
        hosts.network.disconnect(NodeId.of(id));
        hosts.host(id).close();
    }

    private Tap tap(String id) {
        return Objects.requireNonNull(taps.get(id));
    }
}
