package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoint;
import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves that lose their source, leader or target; the steps of jobs; drained hosts. */
class PlacementTest {
    private static final GroupId A = GroupId.of("a");
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N4 = NodeId.of("n4");

    private final VirtualHosts hosts = new VirtualHosts();
    private final Map<String, Tap> taps = new HashMap<>();
    private ClusterId cluster = ClusterId.NONE;

    @BeforeEach
    void startGroup() {
        List.of("n1", "n2", "n3", "n4").forEach(id -> start(id, builder -> builder));
        hosts.create("a", "n1", "n2", "n3");
        hosts.write("a", "x");
        lead("n2");
        cluster = configuration().clusterId();
    }

    @Test
    void sourceThatTakesNoEntriesIsDrained() {
        hosts.loop.pass(Duration.ofSeconds(1));
        long last = hosts.node("n1", "a").status().lastIndex();
        RaftNode source = hosts.node("n1", "a");
        tap("n2").loseTo(N1, Message.AppendEntries.class::isInstance);

        hosts.result(drain("n1", "n4"));

        assertThat(source.status().lastIndex()).isEqualTo(last);
        assertThat(hosts.host("n1").stored()).isEmpty();
        assertVoters("n2", "n3", "n4");
    }

    @ParameterizedTest
    @CsvSource({"n1,n1", "n2,n1", "n2,n2"})
    void moveOutlivesItsSourceAndItsLeader(String leader, String dead) {
        lead(leader);
        moveUntilObserver();

        kill(dead);

        hosts.await(
                "the swap",
                () -> !hosts.node("n3", "a").status().configuration().concerns(N1));
        assertVoters("n2", "n3", "n4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abandonedMoveLeavesNoObserverAndNoReplica(boolean driverDies, @TempDir Path directory) {
        restart("n4", directory);
        lead("n1");
        moveUntilObserver();
        kill("n4");
        if (driverDies) {
            kill("n1");
        }

        hosts.await(
                "no observer",
                () -> !hosts.node("n3", "a").status().configuration().concerns(N4));
        hosts.loop.pass(Duration.ofMinutes(2));
        restart("n4", directory);

        assertThat(hosts.host("n4").stored()).contains(A);
        hosts.await("no replica", () -> hosts.host("n4").stored().isEmpty());
        assertVoters("n1", "n2", "n3");
        hosts.loop.pass(Duration.ofSeconds(2));
        assertThat(directory.resolve("moves")).isEmptyDirectory();
    }

    @Test
    void nextLeaderThatMissedTheEndOfAFailedMoveDoesNotAddTheTargetAgain() {
        CompletableFuture<Void> move = hosts.host("n1").move(A, endpoint("n4"));
        hosts.await("an observer", () -> configuration().concerns(N4));
        kill("n4");
        tap("n2").loseTo(NodeId.of("n3"), HostMessage.Placing.class::isInstance);
        assertThatThrownBy(() -> hosts.result(move)).hasMessageContaining("no host answers there");

        lead("n3");
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT);

        assertVoters("n1", "n2", "n3");
    }

    @Test
    void targetRemindsMembersThatHaveAllRestarted() {
        moveUntilObserver();
        List.of("n1", "n2", "n3").forEach(this::kill);

        List.of("n2", "n3").forEach(id -> start(id, builder -> builder));

        hosts.await(
                "the swap",
                () -> !hosts.node("n3", "a").status().configuration().concerns(N1));
        assertVoters("n2", "n3", "n4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyReplicaOfAnAbandonedMoveIsDeleted(boolean byStep) {
        var _ = hosts.host("n1").move(A, endpoint("n4"));
        while (!hosts.host("n4").isStored(A)) {
            hosts.runTasks(1);
        }
        kill("n1");

        if (byStep) {
            kill("n4");
            start("n4", builder -> builder);
            run("n4", discard("n4", "n2", "n3"));
        }

        hosts.await("no replica", () -> hosts.host("n4").stored().isEmpty());
        assertVoters("n1", "n2", "n3");
    }

    @Test
    void targetWaitsForALateOrderAndDeletesTheReplicaOfAnAbandonedMove() {
        tap("n1").loseTo(N4, HostMessage.Placing.class::isInstance);
        var _ = hosts.host("n1").move(A, endpoint("n4"));
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT.dividedBy(2));
        assertThat(hosts.host("n4").stored()).isEmpty();

        tap("n1").lose(message -> false);
        while (!hosts.host("n4").isStored(A)) {
            hosts.runTasks(1);
        }
        kill("n1");

        hosts.await("no replica", () -> hosts.host("n4").stored().isEmpty());
        assertVoters("n1", "n2", "n3");
    }

    @Test
    void targetThatCannotSaveTheOrderCreatesNoReplica(@TempDir Path directory) throws IOException {
        restart("n4", directory);
        Files.createFile(directory.resolve("moves"));

        assertThatThrownBy(() -> hosts.result(drain("n1", "n4"))).hasMessageContaining("cannot change");
        assertThat(hosts.host("n4").stored()).isEmpty();
    }

    @Test
    void markThatIsNotSavedDoesNotCount(@TempDir Path directory) throws IOException {
        restart("n4", directory);
        Files.createDirectories(directory.resolve("drained.tmp/obstacle"));

        assertThatThrownBy(() -> run("n4", new Step.MarkDrained(true))).hasMessageContaining("cannot change");
        assertThat(LocalHost.of(hosts.host("n4")).facts().isDrained()).isFalse();
    }

    @Test
    void observerOfAnUnfinishedMoveIsNotMovedOn() {
        hosts.start("n5");
        moveUntilObserver();
        kill("n4");

        assertThatThrownBy(() -> run("n2", new Step.Move(A, cluster, N4, endpoint("n5"))))
                .hasMessageContaining("has not ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n4"})
    void groupWithASpareKeepsItsNumberOfVoters(String target) {
        for (String id : List.of("n1", "n2", "n3", "n4")) {
            kill(id);
            start(
                    id,
                    builder -> builder.groups(
                            group -> group.stateMachine(new Text()).keepVoters(3)));
        }
        hosts.host("n4").group(A).join(endpoint("n2")).start();
        hosts.loop.pass(Duration.ofSeconds(10));
        lead("n2");
        hosts.host("n1").remove(A);

        run("n3", new Step.Move(A, cluster, N1, endpoint(target)));

        assertThat(configuration().voters()).hasSize(3).contains(N4);
    }

    @Test
    void observerOfTheUserStaysAfterAFailedMove() {
        hosts.result(hosts.awaitLeader("a")
                .administration()
                .changeMembers(now -> now.with(Member.joining(endpoint("n4"), Suffrage.OBSERVER))));
        tap("n4").lose(message -> message instanceof HostMessage.MoveResponse response && response.applied() > 0);

        assertThatThrownBy(() -> hosts.result(hosts.host("n1").move(A, endpoint("n4"))))
                .hasCauseInstanceOf(UnreachableException.class);

        hosts.loop.pass(Duration.ofSeconds(30));
        assertThat(configuration().member(N4).map(Member::suffrage)).contains(Suffrage.OBSERVER);
        assertThat(hosts.read("n4", "a")).isEqualTo("x");
    }

    @Test
    void sourceStandsInForALeaderThatGetsNoOrders() {
        tap("n1").hold((to, message) -> !to.equals(N4) && message instanceof HostMessage.Placing);

        hosts.result(drain("n1", "n4"));

        assertVoters("n2", "n3", "n4");
    }

    @Test
    void deadHostIsReplacedAndCleanedAfterAllItsMembersHaveLeft() {
        hosts.start("n5", "n6");
        kill("n1");
        run("n3", new Step.Move(A, cluster, N1, endpoint("n4")));
        run("n4", new Step.Move(A, cluster, N1, endpoint("n4")));
        hosts.result(drain("n2", "n5"));
        hosts.result(drain("n3", "n6"));
        start("n1", builder -> builder);

        Step discard = discard("n1", "n4", "n5", "n6");
        run("n1", discard);
        run("n1", discard);

        assertThat(hosts.host("n1").stored()).isEmpty();
        assertVoters("n4", "n5", "n6");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pendingDeletionAlsoAsksTheMembersAndTheClusterOfALaterStep(boolean isOfEarlierCluster) {
        hosts.start("n5");
        hosts.host("n4").group(A).join(endpoint("n5")).start();
        ClusterId earlier = isOfEarlierCluster ? new ClusterId(new UUID(1, 2)) : cluster;
        Step outdated = new Step.Discard(A, earlier, incarnation("n4"), endpoints("n5"));
        var _ = LocalHost.of(hosts.host("n4")).run(outdated);

        run("n4", discard("n4", "n2"));

        assertThat(hosts.host("n4").stored()).isEmpty();
    }

    @Test
    void answerOfAnotherClusterDeletesNoReplicaThatHasJoinedMeanwhile() {
        hosts.start("n5");
        hosts.create("a", "n5");
        hosts.await("a leader on n5", () -> hosts.node("n5", "a").status().isLeader());
        for (int i = 0; i < 20; i++) { // the other cluster's configuration gets the higher index
            hosts.result(hosts.node("n5", "a").propose(Bytes.EMPTY));
        }
        hosts.result(hosts.node("n5", "a").administration().changeMembers(now -> now.withLeaseMillis(1)));
        ClusterId other = hosts.node("n5", "a").status().configuration().clusterId();
        hosts.host("n4").group(A).join(endpoint("n2")).start();

        Step discard = new Step.Discard(A, other, incarnation("n4"), endpoints("n5"));
        assertThatThrownBy(() -> run("n4", discard)).hasMessageContaining("has joined cluster " + cluster);

        assertThat(hosts.read("n4", "a")).isEqualTo("x");
    }

    @Test
    void configurationThatADeposedLeaderNeverCommittedDoesNotKeepItsReplica() {
        lead("n1");
        RaftNode deposed = hosts.node("n1", "a");
        tap("n1").lose(message -> true);
        for (int i = 0; i < 20; i++) { // its configuration gets a higher index than its removal
            var _ = deposed.propose(Bytes.EMPTY);
        }
        hosts.loop.pass(VirtualCluster.HEARTBEAT);
        var _ = deposed.administration().changeMembers(now -> now.withLeaseMillis(1));
        List.of("n2", "n3", "n4").forEach(id -> tap(id).loseTo(N1, Message.AppendEntries.class::isInstance));
        run("n3", new Step.Move(A, cluster, N1, endpoint("n4")));
        assertThat(deposed.status().configurationIndex())
                .isGreaterThan(hosts.node("n3", "a").status().configurationIndex());
        tap("n1").lose(message -> false);

        run("n1", discard("n1", "n2", "n3"));

        assertThat(hosts.host("n1").stored()).isEmpty();
    }

    @Test
    void lateConfirmationOfARemovalDeletesNoReplicaThatIsAMemberAgain() {
        Member former = configuration().member(N1).orElseThrow();
        run("n3", new Step.Move(A, cluster, N1, endpoint("n4")));
        List<Tap> others = List.of(tap("n2"), tap("n3"), tap("n4"));
        others.forEach(tap -> tap.loseTo(N1, HostMessage.Placing.class::isInstance));
        CompletableFuture<Void> discarded = LocalHost.of(hosts.host("n1")).run(discard("n1", "n2"));
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT);
        var administration = hosts.awaitLeader("a").administration();
        hosts.result(administration.changeMembers(now -> now.with(former.with(Suffrage.OBSERVER))));
        hosts.await(
                "n1 to learn that",
                () -> hosts.node("n1", "a").status().configuration().members().size() == 4);

        tap("n2").repeatKept();

        assertThatThrownBy(() -> hosts.result(discarded)).hasMessageContaining("it is a member again");
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void followerConfirmsARemovalIfTheAskerDoesNotKnowTheLeader() {
        kill("n1");
        run("n3", new Step.Move(A, cluster, N1, endpoint("n4")));
        lead("n4");
        tap("n4").loseTo(N1, message -> true);
        start("n1", builder -> builder);

        run("n1", discard("n1", "n2", "n3"));

        assertThat(hosts.host("n1").stored()).isEmpty();
    }

    @Test
    void lostReplicaIsReplacedOnItsHost() {
        hosts.host("n1").remove(A);

        run("n3", new Step.Move(A, cluster, N1, endpoint("n1")));
        run("n3", new Step.Move(A, cluster, N1, endpoint("n1")));

        assertVoters("n1", "n2", "n3");
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void onlyARemovedIncarnationOfTheNamedClusterIsDiscarded() {
        assertThatThrownBy(() -> run("n1", discard("n1", "n2"))).hasMessageContaining("it is a member");
        run("n1", new Step.Move(A, cluster, N1, endpoint("n4")));
        ClusterId other = new ClusterId(new UUID(1, 2));

        assertThatThrownBy(() -> run("n1", new Step.Discard(A, other, incarnation("n1"), endpoints("n2"))))
                .hasMessageContaining("does not belong to cluster");
        assertThatThrownBy(() -> run("n1", new Step.Discard(A, cluster, incarnation("n2"), endpoints("n2"))))
                .hasMessageContaining("created again");
        assertThat(hosts.host("n1").stored()).contains(A);
    }

    @Test
    void leaderWithoutAMajorityConfirmsNoRemoval() {
        run("n1", new Step.Move(A, cluster, N1, endpoint("n4")));
        List.of("n3", "n4").forEach(id -> tap(id).lose(message -> true));

        assertThat(hosts.node("n2", "a").status().isLeader()).isTrue();
        assertThatThrownBy(() -> run("n1", discard("n1", "n2"))).hasMessageContaining("has confirmed its removal");
    }

    @Test
    void replicaThatIsBeingAddedIsNotDiscarded() {
        CompletableFuture<Void> added = LocalHost.of(hosts.host("n3")).run(new Step.Add(A, cluster, endpoint("n4")));
        while (!hosts.host("n4").isStored(A)) {
            hosts.runTasks(1);
        }

        assertThatThrownBy(() -> run("n4", discard("n4", "n2"))).hasMessageContaining("the target of a move");

        hosts.result(added);
        assertVoters("n1", "n2", "n3", "n4");
    }

    @Test
    void replicasThatOneTargetRefusesGoToAnother() {
        start("n5", builder -> builder.limits(HostLimits.builder().maxGroups(1).build()));
        for (int i = 0; i < 7; i++) {
            hosts.create("g" + i, "n1", "n2");
        }
        hosts.loop.pass(Duration.ofSeconds(3));

        hosts.result(drain("n1", "n4", "n5"));

        assertThat(hosts.host("n4").stored()).hasSize(7);
        assertThat(LocalHost.of(hosts.host("n5")).facts().room()).isZero();
    }

    @Test
    void hostStaysDrainedUntilItIsToldOtherwise(@TempDir Path directory) {
        restart("n4", directory);
        hosts.result(drain("n4", "n1"));
        restart("n4", directory);

        assertThat(LocalHost.of(hosts.host("n4")).facts().isDrained()).isTrue();
        assertThatThrownBy(() -> hosts.result(drain("n1", "n4"))).hasMessageContaining("raftkit host undrain n4");
        assertThatThrownBy(() -> run("n2", new Step.Add(A, cluster, endpoint("n4"))))
                .hasMessageContaining("is drained");

        hosts.result(hosts.host("n4").undrain());
        restart("n4", directory);
        hosts.result(drain("n1", "n4"));
    }

    @Test
    void drainedHostTakesGroupsByNameButNoLeaders() {
        run("n4", new Step.MarkDrained(true));
        for (String group : List.of("b", "c", "d")) {
            hosts.create(group, "n1", "n2");
            hosts.write(group, "x");
            hosts.result(hosts.awaitLeader(group).administration().transferLeadership(NodeId.of("n2")));
            hosts.result(hosts.host("n1").move(GroupId.of(group), endpoint("n4")));
        }

        hosts.loop.pass(Duration.ofSeconds(15));

        assertThat(hosts.host("n4").nodes().values())
                .hasSize(3)
                .noneMatch(node -> node.status().isLeader());
        assertThat(hosts.host("n4").risks()).anyMatch(risk -> risk.description().contains("drained, but has replicas"));
    }

    private void start(String id, UnaryOperator<RaftHostBuilder> settings) {
        RaftHostBuilder builder = hosts.builder(id).groups(group -> group.stateMachine(new Text()));
        taps.put(id, new Tap(hosts.network.transport(NodeId.of(id)), HostMessage.Placing.class::isInstance));
        hosts.start(settings.apply(builder.transport(tap(id))));
        hosts.network.connect(NodeId.of(id));
    }

    private void restart(String id, Path directory) {
        kill(id);
        start(id, builder -> builder.directory(directory).snapshots((group, replica) -> new MemorySnapshotStore()));
    }

    private void kill(String id) {
        hosts.network.disconnect(NodeId.of(id));
        hosts.host(id).close();
    }

    private Tap tap(String id) {
        return Objects.requireNonNull(taps.get(id));
    }

    private void lead(String id) {
        hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of(id)));
        hosts.write("a", "");
    }

    private void moveUntilObserver() {
        var _ = hosts.host("n1").move(A, endpoint("n4"));
        hosts.await(
                "an observer",
                () -> hosts.node("n3", "a").status().configuration().concerns(N4));
        assertThat(configuration().isVoter(N4)).isFalse();
    }

    private CompletableFuture<Void> drain(String source, String... targets) {
        return hosts.host(source).drain(endpoints(targets), progress -> {});
    }

    private void run(String host, Step step) {
        hosts.result(LocalHost.of(hosts.host(host)).run(step));
    }

    private Step discard(String host, String... members) {
        return new Step.Discard(A, cluster, incarnation(host), endpoints(members));
    }

    private Incarnation incarnation(String host) {
        return LocalHost.of(hosts.host(host)).facts().replicas().get(0).incarnation();
    }

    private Configuration configuration() {
        return hosts.awaitLeader("a").status().configuration();
    }

    private void assertVoters(String... ids) {
        assertThat(configuration().members())
                .allMatch(Member::isVoter)
                .map(Member::endpoint)
                .isEqualTo(endpoints(ids));
    }
}
