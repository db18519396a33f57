package io.raftkit.client.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.deployment.Lineage;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N4 = NodeId.of("n4");
    private static final NodeId N5 = NodeId.of("n5");

    /** On n1, n2 and n3. */
    private static final GroupId FIRST = GroupId.of("g-0");

    private static final Goal DRAIN = new DrainHost(N1, List.of());

    private final FakeHosts hosts = new FakeHosts(new Random(1), "", "", "", "", "");

    @BeforeEach
    void createGroups() {
        hosts.reach(new CreateGroups("g", 20, 3));
        hosts.steps.clear();
        hosts.lines.clear();
        hosts.mostPending = 0;
    }

    private void fails(Goal goal, String... parts) {
        assertThatThrownBy(() -> hosts.reach(goal))
                .isInstanceOf(CompletionException.class)
                .hasMessageContainingAll(parts);
    }

    private void answerMoves(Predicate<Step.Move> which, CompletableFuture<Void> answer) {
        hosts.instead = step -> Optional.of(answer).filter(any -> step instanceof Step.Move move && which.test(move));
    }

    private void failMoves(Predicate<Step.Move> which) {
        answerMoves(which, CompletableFuture.failedFuture(new UnreachableException("no progress")));
    }

    @Test
    void fewReplicasMoveAtATimeAndEachIsReported() {
        hosts.reach(DRAIN);

        assertThat(hosts.mostPending).isEqualTo(4);
        assertThat(hosts.lines).hasSize(13).last().asString().startsWith("[13/13] ");
    }

    @Test
    void jobFailsIfAGroupHasNoMajorityAfterItsTask() {
        Task harmful = Task.of(FIRST, "move", any -> {
            hosts.leaderless.add(FIRST);
            return CompletableFuture.allOf();
        });
        Goal goal = (survey, failed) -> {
            Plan plan = new Plan();
            if (hosts.leaderless.isEmpty()) {
                plan.add(harmful.withTarget(N4));
            }
            return plan;
        };

        fails(goal, "group g-0: it has no healthy majority");
    }

    @Test
    void cancelledJobBeginsNoFurtherTask() {
        hosts.start(DRAIN, 0).cancel(false);
        hosts.proceed(1000);

        assertThat(hosts.moves()).isEqualTo(3);
    }

    @Test
    void groupThatHangsOrFailsDoesNotHoldUpTheOthers() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        answerMoves(move -> move.group().equals(FIRST), hanging);
        CompletableFuture<?> job = hosts.start(DRAIN, 1000);
        assertThat(hosts.disk(N1)).containsOnlyKeys(FIRST);

        hanging.completeExceptionally(new UnreachableException("no progress"));
        hosts.proceed(1000);

        assertThatThrownBy(() -> job.getNow(null)).hasMessageEndingWith("repeat it: group g-0: no progress");
    }

    @Test
    void longMoveIsReportedWithTheProblemOfItsTarget() {
        answerMoves(move -> move.group().equals(FIRST), new CompletableFuture<>());
        NodeId target = hosts.add("");
        CompletableFuture<?> job = hosts.start(new DrainHost(N1, List.of(target)), 1000);
        hosts.nextReport.complete(null);
        hosts.nextReport.complete(null);
        assertThat(hosts.lines).last().asString().startsWith("waiting for group g-0: move from n1 to n6");

        String problem = "n6 may not join: n2 says that n6 understands only feature level 1";
        hosts.disk(target).put(FIRST, new ReplicaFacts(FIRST, Incarnation.UNKNOWN, null, problem));
        hosts.nextReport.complete(null);
        assertThat(job).isNotDone();
        assertThat(hosts.lines).last().asString().contains(problem);
    }

    @Test
    void targetThatFailsIsAvoided() {
        NodeId failing = hosts.add("");
        failMoves(move -> move.target().id().equals(failing));

        hosts.reach(DRAIN);

        assertThat(hosts.disk(N1)).isEmpty();
    }

    @Test
    void fillTakesAnotherGroupInPlaceOfOneThatFails() {
        NodeId added = hosts.add("");
        failMoves(move -> move.group().equals(FIRST));

        hosts.reach(new FillHost(added));

        assertThat(hosts.disk(added)).hasSize(10);
    }

    @Test
    void fillWaitsForTheMoveOfAnInterruptedRun() {
        hosts.disk(N5).put(FIRST, new ReplicaFacts(FIRST, Incarnation.UNKNOWN, null, "").asMoving(true));

        fails(new FillHost(N5), "group g-0: an earlier move has not ended");
    }

    @Test
    void successOfAStepCountsOnlyIfASurveyShowsIt() {
        hosts.instead = step -> Optional.of(CompletableFuture.allOf());

        fails(DRAIN, "the hosts do not show the result");
    }

    @Test
    void wrongTokenEndsTheJobAtOnce() {
        hosts.instead = step -> Optional.of(CompletableFuture.failedFuture(new SecurityException("wrong token")));

        fails(DRAIN, "wrong token");
        assertThat(hosts.lines).isEmpty();
    }

    @Test
    void incompleteSurveyFailsTheJobAtItsEndAndAtItsStart() {
        CompletableFuture<?> job = hosts.start(DRAIN, 1);
        hosts.down.add(hosts.add(""));
        hosts.proceed(1000);

        assertThatThrownBy(() -> job.getNow(null)).hasMessageContaining("host n6 has not answered");
        fails(new CreateGroups("h", 1, 3), "host n6 has not answered");
        assertThat(new Job(hosts, DRAIN, hosts.down).run(line -> {})).isCompleted();
    }

    @Test
    void creationSucceedsOnlyWhenAllGroupsServe() {
        hosts.leaderless.add(GroupId.of("h-1"));

        fails(new CreateGroups("h", 3, 3), "group h-1", "leader");
    }

    @Test
    void halfCreatedGroupsKeepTheirMembersWhenAHostIsAdded() {
        Goal goal = new CreateGroups("h", 10, 3);
        hosts.interrupt(goal, 10);
        hosts.add("");

        hosts.reach(goal);

        assertThat(hosts.groups).hasSize(30);
    }

    @Test
    void halfCreatedGroupThatWaitsForADeadHostFailsItsReplacement() {
        hosts.interrupt(new CreateGroups("h", 1, 5), 1);
        NodeId dead = hosts.disk(N1).containsKey(GroupId.of("h-0")) ? N2 : N1;
        hosts.down.add(dead);

        fails(new ReplaceHosts(List.of(dead), List.of()), "group h-0: no replica has begun");
    }

    @Test
    void interruptedMoveKeepsItsTarget() {
        hosts.commit(
                FIRST, hosts.configuration(FIRST).with(hosts.arrive(FIRST, N5).with(Suffrage.OBSERVER)));
        hosts.add("");

        hosts.reach(DRAIN);

        assertThat(hosts.configuration(FIRST).voters()).contains(N5);
    }

    @Test
    void groupsWithoutAMajorityAreNamedAfterTheOthersAreReplaced() {
        hosts.down.addAll(List.of(N1, N2));

        fails(new ReplaceHosts(List.of(N1, N2), List.of()), "groups g-0, ", "group recover");

        assertThat(hosts.groups.values()).allMatch(group -> group.concerns(N1) == group.concerns(N2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupWhoseMembersAreUncertainIsNotDone(boolean isStopped) {
        hosts.leaderless.add(FIRST);
        if (isStopped) {
            hosts.zones
                    .keySet()
                    .forEach(id -> hosts.disk(id)
                            .computeIfPresent(
                                    FIRST,
                                    (group, old) -> new ReplicaFacts(
                                            group, old.incarnation(), null, "stopped", old.cluster())));
        }

        fails(new FillHost(N5), "group g-0");
        fails(new DrainHost(N5, List.of()), "group g-0");
        hosts.down.add(N4);
        fails(new ReplaceHosts(List.of(N4), List.of()), "group g-0");
    }

    @Test
    void replacementOfAForgottenHostWarnsAndFailsOnlyIfAnotherIsDead() {
        Goal goal = new ReplaceHosts(List.of(NodeId.of("n9")), List.of());
        assertThat(hosts.reach(goal)).singleElement().asString().contains("its id is wrong");

        hosts.down.add(N1);
        fails(goal, "host n9 is unknown", "host n1 has not answered");
        fails(new RecoverGroups(goal.lost()), "host n9 is unknown");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void spareIsUsedUpOnlyIfNoOtherHostIsLeft(boolean isLast) {
        hosts.commit(
                FIRST, hosts.configuration(FIRST).with(hosts.arrive(FIRST, N4).with(Suffrage.LEARNER)));

        hosts.start(new DrainHost(N1, isLast ? List.of(N4) : List.of()), 1000).cancel(false);

        assertThat(hosts.configuration(FIRST).voters()).contains(isLast ? N4 : N5);
    }

    @Test
    void cleaningWithoutALeaderDeletesNothing() {
        hosts.down.add(N1);
        hosts.reach(new ReplaceHosts(List.of(N1), List.of()));
        hosts.down.clear();
        hosts.leaderless.add(FIRST);

        fails(new CleanHost(N1), "group g-0: it has no leader");

        assertThat(hosts.disk(N1)).containsOnlyKeys(FIRST);
    }

    @Test
    void replicaOfASupersededClusterIsSetAside() {
        Configuration old = hosts.configuration(FIRST);
        hosts.commit(FIRST, new Configuration(Lineage.recovered(old, 7), List.of(hosts.arrive(FIRST, N4))));

        hosts.reach(new CleanHost(N4));
        hosts.reach(new CleanHost(N1));

        assertThat(hosts.steps).containsExactly(new Step.SetAside(FIRST, old.clusterId()));
    }

    @Test
    void cleaningSetsAsideOnSeveralHostsAndFailsForClustersOfWhichNoneSupersedesTheOther() {
        Configuration old = hosts.configuration(FIRST);
        for (NodeId host : List.of(N4, N5)) {
            ClusterId cluster = Lineage.recovered(old, host.equals(N4) ? 0 : -1);
            hosts.commit(FIRST, new Configuration(cluster, List.of(hosts.arrive(FIRST, host))));
        }

        fails(new CleanHost(List.of(N1, N2, N4, N5)), "group g-0: several clusters", "backup FILE --group NAME --host");

        assertThat(hosts.steps).hasSize(2).containsOnly(new Step.SetAside(FIRST, old.clusterId()));
        assertThat(hosts.lines).anyMatch(line -> line.contains("set-aside/g-0-"));
    }

    @Test
    void majorityInOneZoneIsReportedAndMendedByFillingAThirdZone() {
        FakeHosts zoned = new FakeHosts(new Random(1), "a", "a", "b", "b");
        Goal creation = new CreateGroups("g", 8, 3);
        assertThat(zoned.reach(creation)).hasSize(2).allMatch(line -> line.contains("a majority is in zone"));

        zoned.reach(new FillHost(zoned.add("c")));

        assertThat(zoned.reach(creation)).isEmpty();
    }

    @Test
    void jobWaitsForAnEarlierMoveWhileItsTargetGains() {
        CompletableFuture<List<String>> job = null;
        for (long applied = 1; applied <= 10; applied++) {
            NodeStatus status = new NodeStatus(
                    N5, ServerRole.LEARNER, 1, N1, applied, applied, 1, applied, 0, hosts.configuration(FIRST), 1);
            hosts.disk(N5).put(FIRST, new ReplicaFacts(FIRST, Incarnation.UNKNOWN, status, "").asMoving(true));
            job = job == null ? hosts.start(new FillHost(N5), 0) : job;
            hosts.proceed(100); // 50 s of polls
            assertThat(job).isNotDone();
        }

        hosts.proceed(100);
        assertThat(job).isCompletedExceptionally();
    }

    @Test
    void lackOfRoomIsAFailure() {
        NodeId small = hosts.add("");
        hosts.capacities.put(small, 2);

        fails(new FillHost(small), "n6 is full");
        fails(new DrainHost(N1, List.of(small)), "no host can take the place of n1");
        fails(new CreateGroups("h", 1, 5), "fewer than 5 hosts have room");
    }

    @Test
    void slipsAreRefusedBeforeAnyChange() {
        NodeId unknown = NodeId.of("n9");
        hosts.drained.add(N5);

        fails(new ReplaceHosts(List.of(N1), List.of()), "n1 answers", "--to n1");
        fails(new CleanHost(unknown), "n9 is unknown");
        fails(DrainHost.undo(unknown), "n9 is unknown");
        fails(new DrainHost(N1, List.of(unknown)), "n9 is unknown");
        fails(new DrainHost(N1, List.of(N1)), "to itself");
        fails(new FillHost(N5), "host undrain n5");
        fails(new CreateGroups("h", 1, 5), "5 replicas need 5 hosts");
        fails(new CreateGroups("g", 30, 2), "g-0 exists with 3 replicas");

        assertThat(hosts.steps).isEmpty();
    }
}
