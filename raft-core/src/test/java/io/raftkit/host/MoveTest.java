package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoint;
import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.consensus.HostMessage.MoveRequest;
import io.raftkit.consensus.HostMessage.MoveResponse;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.DrainProgress;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.EventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MoveTest {
    private static final GroupId A = GroupId.of("a");
    private static final NodeId N1 = NodeId.of("n1");

    private final VirtualHosts hosts = new VirtualHosts();
    private final Tap source = new Tap(hosts.network.transport(N1), MoveRequest.class::isInstance);

    @BeforeEach
    void startGroup() {
        hosts.start(hosts.builder("n1").transport(source).groups(group -> group.stateMachine(new Text())));
        hosts.start("n2", "n3", "n4");
        hosts.create("a", "n1", "n2", "n3");
        hosts.write("a", "x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void targetTakesThePlaceOfTheSource(String leader) {
        hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of(leader)));
        hosts.awaitLeader("a");

        hosts.result(move("n1", "n4"));

        assertMovedToN4();
    }

    @Test
    void replicaMovesBackWithItsPriorityAndANewIncarnation() {
        Incarnation before = configuration().member(N1).orElseThrow().incarnation();
        hosts.result(hosts.awaitLeader("a")
                .administration()
                .changeMembers(now -> now.with(now.member(N1).orElseThrow().withPriority(7))));

        hosts.result(move("n1", "n4"));
        hosts.result(move("n4", "n1"));

        Member back = configuration().member(N1).orElseThrow();
        assertThat(back.isVoter()).isTrue();
        assertThat(back.priority()).isEqualTo(7);
        assertThat(back.incarnation()).isNotEqualTo(before);
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void onlyReplicaOfAGroupMoves() {
        hosts.create("single", "n1");
        hosts.write("single", "y");

        hosts.result(hosts.host("n1").move(GroupId.of("single"), endpoint("n4")));

        hosts.write("single", "z");
        assertThat(hosts.read("n4", "single")).isEqualTo("yz");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n4"})
    @Tag("full")
    void moveContinuesAfterARestartAtAnyStep(String restarted) {
        boolean wasComplete = false;
        for (int tasks = 0; !wasComplete; tasks += 7) {
            GroupId group = GroupId.of("g" + tasks);
            hosts.create(group.value(), "n1", "n2", "n3");
            hosts.write(group.value(), "x");
            CompletableFuture<Void> first = hosts.host("n1").move(group, endpoint("n4"));
            hosts.runTasks(tasks);
            wasComplete = first.isDone();
            hosts.network.disconnect(NodeId.of(restarted));
            hosts.host(restarted).close();
            hosts.start(restarted);
            hosts.network.connect(NodeId.of(restarted));
            hosts.await("the end of the first move", first::isDone);

            if (hosts.host("n1").stored().contains(group)) {
                hosts.result(hosts.host("n1").move(group, endpoint("n4")));
            }

            assertThat(hosts.host("n1").stored()).doesNotContain(group);
            assertThat(hosts.read("n4", group.value())).isEqualTo("x");
            assertThat(hosts.node("n4", group.value()).status().configuration().voters())
                    .extracting(NodeId::value)
                    .containsExactly("n2", "n3", "n4");
            List.of("n2", "n3", "n4").forEach(id -> hosts.host(id).remove(group));
        }
    }

    @Test
    void repeatedMessagesDoNotBringBackARemovedReplica() {
        hosts.result(move("n1", "n4"));
        hosts.host("n4").remove(A);

        source.repeatKept();
        source.repeatKept();
        hosts.loop.pass(Duration.ofSeconds(1));

        assertThat(hosts.host("n4").stored()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayedRequestCreatesNothingAfterARemovalOrARestart(boolean restarts) {
        source.lose(message -> message instanceof MoveRequest request && request.ticket() > 0);
        CompletableFuture<Void> move = move("n1", "n4");
        hosts.await("a ticket", () -> source.kept().stream().anyMatch(each -> ((MoveRequest) each).ticket() > 0));
        if (restarts) {
            hosts.host("n4").close();
            hosts.start("n4");
        } else {
            hosts.create("a", "n4");
            hosts.host("n4").remove(A);
        }

        source.repeatKept();

        assertThatThrownBy(() -> hosts.result(move)).hasMessageContaining("has restarted or removed the replica");
        assertThat(hosts.host("n4").stored()).isEmpty();
    }

    @Test
    void runningMoveDoesNotCreateAReplicaTwice() {
        Tap target = new Tap(hosts.network.transport(NodeId.of("n5")), message -> false);
        target.lose(message -> message instanceof MoveResponse response && response.ticket() == 0);
        hosts.start(hosts.builder("n5").transport(target).groups(group -> group.stateMachine(new Text())));
        CompletableFuture<Void> move = move("n1", "n5");
        hosts.await("a replica", () -> hosts.host("n5").stored().contains(A));

        hosts.host("n5").remove(A);
        target.lose(message -> false);

        assertThatThrownBy(() -> hosts.result(move)).hasMessageContaining("has restarted or removed the replica");
        assertThat(hosts.host("n5").stored()).isEmpty();
    }

    @Test
    void sourceThatAnAdministratorRemovesMeanwhileHasNotMoved() {
        hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of("n2")));
        source.lose(message -> message instanceof MoveRequest request && request.ticket() < 0);
        CompletableFuture<Void> move = move("n1", "n4");
        hosts.await(
                "an observer",
                () -> hosts.node("n2", "a").status().configuration().members().size() == 4);

        hosts.result(hosts.awaitLeader("a").administration().changeMembers(now -> now.without(N1)));

        assertRefused(move, "n1 is no member of it");
        assertThat(hosts.host("n1").stored()).contains(A);
    }

    @Test
    void moveNeedsTheConsentOfTheTargetsApplication() {
        hosts.start(hosts.builder("n5"));
        hosts.start("n6", group -> {
            throw new IllegalArgumentException("no tenant " + group.id());
        });

        assertRefused(move("n1", "n5"), "n5 refuses it: its application sets up no state machine");
        assertRefused(move("n1", "n6"), "group a has not moved from n1 to n6=n6:7000: n6 refuses it: no tenant a");

        assertThat(hosts.host("n5").stored()).isEmpty();
        assertThat(hosts.host("n6").stored()).isEmpty();
        assertThat(configuration().members()).hasSize(3);
    }

    @Test
    void impossibleMovesSayWhy() {
        hosts.create("a", "n4");
        hosts.loop.pass(Duration.ofSeconds(2));

        assertRefused(move("n1", "n4"), "a replica of another group with that name");
        assertRefused(move("n1", "n2"), "n2 is a member already");
        assertRefused(hosts.host("n1").move(GroupId.of("b"), endpoint("n4")), "host n1 has no replica of group b");
        assertThatThrownBy(() -> move("n1", "n1")).hasMessage("host n1 cannot move group a to itself");
        assertThatThrownBy(() -> hosts.result(move("n1", "n9")))
                .hasCauseInstanceOf(UnreachableException.class)
                .hasMessageContaining("n9=n9:7000: no host answers there");
        hosts.host("n1").group("new").members(endpoints("n1", "n2")).start();
        assertRefused(hosts.host("n1").move(GroupId.of("new"), endpoint("n4")), "the first election waits");
        hosts.node("n1", "a").close();
        assertRefused(move("n1", "n4"), "group a does not run on host n1");
    }

    @Test
    void drainSpreadsAllReplicasOverTheTargetsThatAnswer() {
        hosts.start("n5");
        for (int i = 0; i < 19; i++) {
            hosts.create("g" + i, "n1", "n2", "n3");
        }
        hosts.loop.pass(Duration.ofSeconds(3));
        List<DrainProgress> progress = new ArrayList<>();
        var targets = endpoints("n1", "n2", "n4", "n5", "n9");

        assertThatThrownBy(() -> hosts.result(hosts.host("n1").drain(targets, progress::add)))
                .hasMessageContaining("repeat the drain")
                .hasMessageContaining("n9=n9:7000: no host answers")
                .hasMessageContaining("If one of [n9] is dead, leave it out of the targets");
        int left = hosts.host("n1").stored().size();
        assertThat(progress)
                .hasSize(20 - left)
                .last()
                .extracting(DrainProgress::moved, DrainProgress::total)
                .containsExactly(20 - left, 20);
        hosts.result(hosts.host("n1").drain(endpoints("n4", "n5"), progress::add));

        assertThat(hosts.host("n1").stored()).isEmpty();
        assertThat(progress)
                .hasSize(20)
                .allSatisfy(each ->
                        assertThat(hosts.host(each.target().value()).stored()).contains(each.group()));
        assertThat(hosts.host("n4").stored()).hasSizeBetween(5, 15);
        assertThat(hosts.host("n5").stored())
                .hasSize(20 - hosts.host("n4").stored().size());
    }

    @Test
    void drainChoosesTheSameTargetDuringAJointConfigurationAndAfterIt() {
        hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of("n2")));
        hosts.awaitLeader("a");
        CompletableFuture<Void> earlier = move("n3", "n4");
        while (!hosts.node("n1", "a").status().configuration().isJoint()) {
            assertThat(earlier).isNotDone();
            hosts.runTasks(1);
        }

        assertThatThrownBy(() -> hosts.result(hosts.host("n1").drain(endpoints("n3"), progress -> {})))
                .as("n3 removes its former replica meanwhile")
                .hasMessageContaining("repeat the drain")
                .hasMessageContaining("has not moved from n1 to n3");
        hosts.result(hosts.host("n1").drain(endpoints("n3"), progress -> {}));

        assertMovedToN4();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moveContinuesOnlyWhileTheLagShrinks(boolean gains) {
        letN1Lead();
        NodeId target = NodeId.of("n4");
        CompletableFuture<Void> move = move("n1", "n4");
        while (!configuration().concerns(target)) {
            hosts.runTasks(1);
        }

        catchUpSlowly(target, gains, move);

        if (gains) {
            move.join();
        } else {
            assertThatThrownBy(move::join).hasMessageContaining("n4 may not keep up");
        }
        assertThat(configuration().isVoter(target)).isEqualTo(gains);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatedRepairSucceedsOnlyWhenItsLearnerHasTheVote(boolean gains) {
        letN1Lead();
        NodeId target = NodeId.of("n3");
        Step repair = new Step.Move(A, configuration().clusterId(), target, endpoint("n3"));
        hosts.host("n3").remove(A);
        var _ = LocalHost.of(hosts.host("n2")).run(repair);
        while (configuration().isVoter(target)) {
            hosts.runTasks(1);
        }
        CompletableFuture<?> repeated = LocalHost.of(hosts.host("n1")).run(repair);

        catchUpSlowly(target, gains, repeated);

        if (gains) {
            repeated.join();
        } else {
            assertThatThrownBy(repeated::join)
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageFindingMatch("n3 (lacks|may not keep up)"); // the leader and the host time out together
        }
        assertThat(configuration().isVoter(target)).isEqualTo(gains);
    }

    @ParameterizedTest
    @EnumSource(Suffrage.class)
    void repairDoesNotPromoteAMemberThatWasMadeAnObserverMeanwhile(Suffrage before) {
        letN1Lead();
        NodeId target = NodeId.of("n3");
        hosts.host("n3").remove(A);
        hosts.loop.pass(Duration.ofSeconds(3));
        setSuffrage(target, before);
        source.lose(MoveRequest.class::isInstance);
        CompletableFuture<?> repair = LocalHost.of(hosts.host("n1"))
                .run(new Step.Move(A, configuration().clusterId(), target, endpoint("n3")));
        hosts.loop.pass(Duration.ofMillis(200));

        setSuffrage(target, Suffrage.OBSERVER);
        source.lose(message -> false);
        hosts.result(repair);

        assertThat(configuration().member(target).orElseThrow().suffrage()).isEqualTo(Suffrage.OBSERVER);
    }

    private void setSuffrage(NodeId id, Suffrage suffrage) {
        hosts.result(hosts.awaitLeader("a")
                .administration()
                .changeMembers(now -> now.with(now.member(id).orElseThrow().with(suffrage))));
    }

    private void letN1Lead() {
        hosts.result(hosts.awaitLeader("a")
                .administration()
                .changeMembers(now -> now.with(now.member(N1).orElseThrow().withPriority(7))));
        hosts.await("n1 to lead", () -> hosts.node("n1", "a").status().isLeader());
    }

    /** Lets the target fall behind, and then gain on the leader or keep its distance, until the move ends. */
    private void catchUpSlowly(NodeId target, boolean gains, CompletableFuture<?> move) {
        long added = hosts.node("n1", "a").status().lastIndex();
        source.limit(target, added);
        for (int i = 0; i < 80; i++) {
            var _ = hosts.node("n1", "a").propose(Bytes.utf8("y"));
        }

        for (int second = 1; second <= 100 && !move.isDone(); second++) {
            hosts.write("a", "z");
            source.limit(target, added + (gains ? 3L : 2L) * second); // a claim follows each write
            hosts.loop.pass(Duration.ofSeconds(1));
        }

        assertThat(move).isDone();
    }

    /** While one of its tasks lets time pass, the others wait, as on a thread. */
    private final class BlockingLoop extends ForwardingLoop {
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        BlockingLoop() {
            super(hosts.loop);
        }

        @Override
        public EventLoop open(String name) {
            return new BlockingLoop();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (tasks.size() == 1) {
                super.execute(() -> {
                    for (; !tasks.isEmpty(); tasks.remove()) {
                        tasks.element().run();
                    }
                });
            }
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            super.schedule(delayNanos, () -> execute(task));
        }
    }

    /** If the source is n4 too, the move repairs a replica that n4 has lost. */
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n4"})
    void moveEndsOnlyWhenItsTargetHasRestoredTheState(String from) {
        GroupId large = GroupId.of("large");
        List<String> members = List.of(from, "n2", "n3");
        RaftConfig config = RaftConfig.builder().trailingEntries(0).build();
        members.forEach(id -> hosts.host(id)
                .group("large")
                .config(config)
                .members(endpoints(from, "n2", "n3"))
                .start());
        hosts.write("large", "x");
        members.forEach(id -> hosts.result(hosts.node(id, "large").snapshot()));
        if (from.equals("n4")) {
            hosts.host("n4").remove(large);
        }
        hosts.host("n4").close();
        List<String> events = new ArrayList<>();
        hosts.start(hosts.builder("n4")
                .loops(new BlockingLoop())
                .groups(group -> group.stateMachine(new Text() {
                    @Override
                    public void restore(InputStream state) throws IOException {
                        hosts.loop.pass(Duration.ofMinutes(1));
                        super.restore(state);
                        events.add("restored");
                    }
                })));
        ClusterId cluster = hosts.awaitLeader("large").status().configuration().clusterId();

        hosts.result(LocalHost.of(hosts.host("n2"))
                .run(new Step.Move(large, cluster, NodeId.of(from), endpoint("n4")))
                .thenRun(() -> events.add("moved")));

        assertThat(events).containsExactly("restored", "moved");
    }

    private CompletableFuture<Void> move(String from, String to) {
        return hosts.host(from).move(A, endpoint(to));
    }

    private Configuration configuration() {
        return hosts.awaitLeader("a").status().configuration();
    }

    private void assertMovedToN4() {
        assertThat(hosts.host("n1").stored()).isEmpty();
        assertThat(configuration().members())
                .extracting(Member::toString)
                .containsExactly("n2=n2:7000", "n3=n3:7000", "n4=n4:7000");
        hosts.write("a", "y");
        assertThat(hosts.read("n4", "a")).isEqualTo("xy");
    }

    private void assertRefused(CompletableFuture<Void> move, String reason) {
        assertThatThrownBy(() -> hosts.result(move))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(reason);
    }
}
