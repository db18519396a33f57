package io.raftkit.host.watch;

import static io.raftkit.host.watch.WatchedHosts.ALL;
import static io.raftkit.host.watch.WatchedHosts.others;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Administration;
import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.host.watch.WatchedHosts.Sent;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Idle groups on three hosts with default settings, in virtual time. */
class QuietGroupsTest {
    private static final int GROUPS = 6;

    private final WatchedHosts cluster = new WatchedHosts(GROUPS);
    private final VirtualHosts hosts = cluster.hosts;

    /** The host that leads the first group, and the others. */
    private final String leader = cluster.leaderOf("g0");

    private final List<String> followers = others(leader);

    private long millisUntilFollowersLead() {
        return cluster.millisUntil(() -> cluster.leaders(followers) == GROUPS);
    }

    @Test
    void anIdleGroupSendsOneMarkInTenSecondsAndNothingElse() {
        cluster.nodes(ALL).forEach(node -> node.advertiseClientPort(node.id() + ":7100"));
        cluster.groups.forEach(group -> hosts.write(group, "a"));
        cluster.pass(25_000);
        long terms = cluster.terms(ALL);

        List<Sent> sent = cluster.sentWithin(30_000);
        assertThat(sent)
                .filteredOn(each -> each.message() instanceof HostMessage.Beat)
                .hasSize(6 * 300);
        assertThat(sent)
                .filteredOn(each -> each.message() instanceof QuietMessage)
                .hasSize(GROUPS * 3 * 4);
        assertThat(sent)
                .filteredOn(each -> !(each.message() instanceof HostMessage || each.message() instanceof QuietMessage))
                .isEmpty();
        assertThat(cluster.terms(ALL)).isEqualTo(terms);
        assertThat(cluster.nodes(ALL))
                .allMatch(node -> node.health().isReady() && node.clientPorts().size() == 3);
    }

    /** Fails for any new timer of a node that goes on while its group is quiet. */
    @Test
    void aQuietGroupSetsFourTimersInTenSeconds() {
        long before = timersWithinAMinute();
        hosts.create("more", "n1", "n2", "n3");
        ALL.forEach(id -> hosts.node(id, "more").advertiseClientPort(id + ":7100"));
        hosts.write("more", "a");
        assertThat(timersWithinAMinute() - before).isLessThanOrEqualTo(6 * 4);
    }

    private long timersWithinAMinute() {
        cluster.pass(30_000);
        long before = cluster.timers;
        cluster.pass(60_000);
        return cluster.timers - before;
    }

    @Test
    void healthReportsAStateMachineThatHangsWhileItsGroupIsQuiet() {
        String follower = followers.get(0);
        RaftNode node = hosts.node(follower, "g0");
        List<Runnable> waiting = new ArrayList<>();
        cluster.blocked.put(follower, waiting);
        assertThat(cluster.millisUntil(() -> node.health().cause() == NodeHealth.Cause.STATE_MACHINE_HUNG))
                .isLessThan(25_000);

        cluster.blocked.clear();
        waiting.forEach(hosts.loop::execute);
        assertThat(cluster.millisUntil(() -> node.health().cause() == NodeHealth.Cause.NONE))
                .isLessThan(2_500);
        cluster.awaitQuiet(ALL);
    }

    @Test
    void aReplicaThatDiffersIsFoundAlthoughItsGroupFallsQuiet() {
        for (String id : ALL) {
            Text machine = new Text() {
                {
                    replace(id.equals("n2") ? "wrong" : "");
                }
            };
            hosts.host(id)
                    .group("odd")
                    .stateMachine(machine)
                    .members(VirtualHosts.endpoints("n1", "n2", "n3"))
                    .start();
        }
        hosts.write("odd", "a");
        RaftNode wrong = hosts.node("n2", "odd");
        assertThat(cluster.millisUntil(() -> wrong.health().cause() == NodeHealth.Cause.REPLICAS_DIFFER))
                .isLessThan(20_000);
        assertThat(cluster.millisUntil(() -> wrong.health().reason().contains("member rebuild n2 --group odd")))
                .isLessThan(1_000);

        hosts.result(wrong.rebuildState());
        assertThat(hosts.result(wrong.query(Bytes.EMPTY)).toUtf8()).isEqualTo("a");
        assertThat(cluster.millisUntil(() -> ALL.stream()
                        .allMatch(id -> hosts.node(id, "odd").risks().isEmpty())))
                .isLessThan(20_000);
    }

    @Test
    void aLeaseWakesAGroupUntilItIsTakenAway() {
        Administration group = hosts.node(followers.get(0), "g0").administration();
        hosts.result(group.changeMembers(members -> members.withLeaseMillis(500)));
        assertThat(cluster.sentWithin(15_000))
                .filteredOn(each -> each.group().value().equals("g0"))
                .hasSizeGreaterThan(500)
                .noneMatch(each -> each.message() instanceof QuietMessage);
        hosts.result(group.changeMembers(members -> members.withLeaseMillis(0)));
        cluster.awaitQuiet(ALL);
    }

    @Test
    void requestsOnAnyMemberWakeOnlyTheirGroupAndDoNotWait() {
        for (String id : ALL) {
            CompletableFuture<Bytes> write = hosts.node(id, "g0").propose(Bytes.utf8("a"));
            cluster.pass(5);
            assertThat(write).isCompleted();
            assertThat(cluster.nodes(ALL).filter(node -> !node.gauges().isQuiet()))
                    .hasSize(3);
            cluster.pass(500 + 500); // the claim wakes it once more
            assertThat(cluster.nodes(ALL)).allMatch(node -> node.gauges().isQuiet());

            cluster.pass(5_000);
            CompletableFuture<Bytes> read = hosts.node(id, "g0").query(Bytes.EMPTY);
            cluster.pass(5);
            assertThat(read).isCompleted();
            cluster.awaitQuiet(ALL);
        }
    }

    @Test
    void afterAHostIsKilledEveryGroupHasALeaderWithinASecondAndFallsQuietAgain() {
        cluster.kill(leader);
        assertThat(millisUntilFollowersLead()).isLessThan(300);
        cluster.pass(3_000);
        assertThat(cluster.nodes(followers))
                .allMatch(node -> node.gauges().isQuiet() && node.health().isReady());
    }

    @Test
    void afterAHostHasFrozenEveryGroupHasALeaderWithinThreeSecondsAndTheOldOnesStepDown() {
        cluster.freeze(leader);
        assertThat(millisUntilFollowersLead()).isBetween(1_000L, 1_400L);
        assertThat(cluster.leaders(List.of(leader))).isZero();
        cluster.pass(200); // its followers ask for pre-votes within two heartbeats
        assertThat(cluster.nodes(List.of(leader)))
                .allMatch(node -> node.health().cause() == NodeHealth.Cause.NO_LEADER);

        cluster.awaitQuiet(followers);
        hosts.network.connect(NodeId.of(leader));
        assertThat(cluster.millisUntil(
                        () -> cluster.nodes(ALL).allMatch(node -> node.health().isReady())))
                .isLessThan(1_500);
        cluster.awaitQuiet(ALL);
    }

    @Test
    void aNewStartNumberWakesTheGroupsOfAHostThatNeverFellSilent() {
        for (String id : followers) {
            cluster.deliver(leader, id, new HostMessage.Beat(42, 1, 0, 1, false));
        }
        cluster.isLost = each -> each.from().equals(leader);
        assertThat(millisUntilFollowersLead()).isLessThan(500);
    }

    @Test
    void aReplicaThatStopsWakesItsGroupOnly() {
        cluster.isLost = each -> each.from().equals(leader) && !(each.message() instanceof HostMessage);
        hosts.node(leader, "g0").close();
        cluster.isLost = any -> false;
        assertThat(cluster.millisUntil(() -> hosts.leader("g0").isPresent())).isLessThan(300);
        cluster.awaitQuiet(ALL);
    }

    @Test
    void aLeaderThatIsGoneUnnoticedIsReplacedAlthoughItsHostBeats() {
        cluster.isLost =
                each -> each.from().equals(leader) && each.group().value().equals("g0");
        hosts.node(leader, "g0").close();
        assertThat(cluster.millisUntil(() -> hosts.leader("g0").isPresent())).isLessThan(13_000);
    }

    @Test
    void aReplicaThatStartsAgainCatchesUpAtOnceWithoutAnElection() {
        String follower = followers.get(0);
        hosts.node(follower, "g0").close();
        hosts.write("g0", "a");
        cluster.pass(15_000);
        cluster.awaitQuiet(ALL);
        long term = hosts.node(leader, "g0").status().term();

        RaftNode node = hosts.host(follower).group("g0").start();
        long last = hosts.node(leader, "g0").status().lastIndex();
        assertThat(cluster.millisUntil(() -> node.status().lastApplied() == last))
                .isLessThan(300);
        assertThat(node.status().term()).isEqualTo(term);
    }

    @Test
    void aFollowerThatIsCutFromTheLeaderOnlyCausesNoElection() {
        List<String> cut = List.of(leader, followers.get(0));
        long term = hosts.node(leader, "g0").status().term();
        cluster.isLost = each -> cut.contains(each.from()) && cut.contains(each.to());
        cluster.pass(40_000);
        assertThat(hosts.node(leader, "g0").status()).matches(status -> status.isLeader() && status.term() == term);
    }

    @Test
    void aFollowerThatCannotSendReportsItEvenIfTheLeadersHeartbeatsAreLost() {
        String follower = followers.get(0);
        RaftNode node = hosts.node(follower, "g0");
        hosts.write("g0", "a"); // so that the next mark is far from overdue
        cluster.awaitQuiet(ALL);
        long term = node.status().term();

        cluster.isLost = each -> each.from().equals(follower)
                || (each.to().equals(follower) && !(each.message() instanceof HostMessage.Beat));
        assertThat(cluster.millisUntil(() -> node.health().cause() != NodeHealth.Cause.NONE))
                .isLessThan(4_000);
        cluster.awaitQuiet(others(follower));

        cluster.isLost = any -> false;
        cluster.awaitQuiet(ALL);
        assertThat(cluster.millisUntil(() -> node.health().cause() == NodeHealth.Cause.NONE))
                .isLessThan(1_500);
        assertThat(node.status().term()).isEqualTo(term);
    }

    /** The slowest report: the leader is heard again just when the mark is overdue, so only the probes fail. */
    @Test
    void aFollowerThatMissesItsWakeUpReportsWithinSeventeenTimeoutsOfTheLastMark() {
        String follower = followers.get(0);
        RaftNode node = hosts.node(follower, "g0");
        cluster.sent.clear();
        cluster.millisUntil(() -> cluster.sent.stream()
                .anyMatch(each -> each.group().value().equals("g0") && each.message() instanceof QuietMessage.Mark));

        cluster.isLost = each -> each.group().value().equals("g0")
                && (each.from().equals(follower) || each.to().equals(follower));
        long millis = millisOfWritesUntil(() -> !node.gauges().isQuiet());
        cluster.isLost =
                each -> each.group().value().equals("g0") && each.from().equals(follower);
        millis += millisOfWritesUntil(() -> node.health().cause() != NodeHealth.Cause.NONE);

        assertThat(node.health().cause()).isEqualTo(NodeHealth.Cause.NO_QUORUM);
        assertThat(millis).isBetween(15_000L, 17_000L);
    }

    /** The writes keep the leader awake. A follower that gets no heartbeats would report that sooner. */
    private long millisOfWritesUntil(BooleanSupplier condition) {
        return cluster.millisUntil(() -> {
            var _ = hosts.node(leader, "g0").propose(Bytes.utf8("a"));
            return condition.getAsBoolean();
        });
    }

    @Test
    void aHostWhoseDiskHangsStopsBeatingAndLosesAlsoItsIdleLeaders() {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        cluster.disks.put(leader, disk);
        hosts.write(
                cluster.groups.stream()
                        .filter(group -> !cluster.leaderOf(group).equals(leader))
                        .findFirst()
                        .orElseThrow(),
                "a");
        assertThat(millisUntilFollowersLead()).isBetween(3_000L, 3_500L);
        assertThat(cluster.sentWithin(1_000))
                .noneMatch(each -> each.from().equals(leader) && each.message() instanceof HostMessage.Beat);

        disk.complete(null);
        cluster.awaitQuiet(ALL);
    }

    @Test
    void aLoneMemberOrAShortTimeoutKeepsItsGroupAwakeAndGetsNoNewMessages() {
        RaftNode lone = RaftNode.builder()
                .group(GroupId.of("mixed"))
                .id(NodeId.of("n4"))
                .members(VirtualHosts.endpoints("n1", "n2", "n4"))
                .stateMachine(new Text())
                .log(new MemoryLogStore())
                .transport(hosts.network.transport(NodeId.of("n4")))
                .loops(hosts.loop)
                .build()
                .start();
        RaftConfig quick =
                RaftConfig.builder().electionTimeout(Duration.ofMillis(500)).build();
        others("n3")
                .forEach(id -> hosts.host(id)
                        .group("mixed")
                        .members(VirtualHosts.endpoints("n1", "n2", "n4"))
                        .start());
        ALL.forEach(id -> hosts.host(id)
                .group("quick")
                .config(quick)
                .members(VirtualHosts.endpoints("n1", "n2", "n3"))
                .start());

        assertThat(cluster.sentWithin(15_000))
                .filteredOn(
                        each -> each.to().equals("n4") || each.group().value().equals("quick"))
                .isNotEmpty()
                .noneMatch(each -> each.message() instanceof QuietMessage || each.message() instanceof HostMessage);
        assertThat(lone.health().isReady()).isTrue();
        assertThat(cluster.nodes(ALL).filter(node -> !node.gauges().isQuiet())).hasSize(5);
    }

    @Test
    void aGroupOfOneFallsQuietToo() {
        hosts.create("alone", "n1");
        hosts.write("alone", "a");
        cluster.awaitQuiet(ALL);
        cluster.pass(30_000);
        assertThat(hosts.read("n1", "alone")).isEqualTo("a");
    }

    @Test
    void beatsDoNotMakeAStateFresh() {
        RaftNode node = hosts.node(followers.get(0), "g0");
        Consistency recent = Consistency.boundedStaleness(Duration.ofSeconds(2));
        hosts.result(node.query(Bytes.EMPTY, recent));
        cluster.pass(5_000);
        cluster.isLost = each -> !(each.message() instanceof HostMessage);
        CompletableFuture<Bytes> read = node.query(Bytes.EMPTY, recent);
        cluster.pass(500);
        assertThat(read).isNotDone();
    }

    @Test
    void theGaugesOfAQuietLeaderShowWhichFollowerIsSilent() {
        cluster.kill(followers.get(0));
        hosts.write("g0", "a");
        cluster.pass(7_550);
        NodeGauges gauges = hosts.node(leader, "g0").gauges();
        assertThat(gauges.isQuiet()).isTrue();
        NodeGauges.Follower lost = gauges.followers().get(0);
        assertThat(lost.missingEntries()).as("the write and its claim").isEqualTo(2);
        assertThat(lost.silence().toMillis()).isBetween(7_550L, 7_700L);
        assertThat(lost.behind().toMillis()).isBetween(7_400L, 7_700L);
        assertThat(gauges.followers().get(1).silence().toMillis()).isLessThanOrEqualTo(100);
    }

    @Test
    void anOpenSessionWakesItsGroupOnlyToRenewItself() {
        Session session = hosts.result(Session.open(hosts.node(followers.get(0), "g0")));
        long awake = 0;
        for (int i = 0; i < 1_200; i++) {
            cluster.pass(100);
            awake += hosts.node(leader, "g0").gauges().isQuiet() ? 0 : 1;
        }
        assertThat(awake).isBetween(6L, 40L);
        assertThat(session.hasEnded()).isFalse();

        cluster.kill(followers.get(0));
        assertThat(cluster.millisUntil(() -> hosts.node(leader, "g0").gauges().sessions() == 0))
                .isBetween(40_000L, 61_000L);
    }

    @Test
    void aRestartedMemberLearnsTheClientPortsOfAQuietGroup() {
        ALL.forEach(id -> hosts.node(id, "g0").advertiseClientPort(id + ":7100"));
        cluster.pass(10_000);
        String follower = followers.get(0);
        hosts.node(follower, "g0").close();
        RaftNode node = hosts.host(follower).group("g0").start();
        node.advertiseClientPort(follower + ":7100");
        assertThat(cluster.millisUntil(() -> node.clientPorts().size() == 3)).isLessThan(1_500);
    }

    @Test
    void aVoterThatIsGoneIsOneRiskOfTheHostAndAQuietOneIsNone() {
        cluster.pass(70_000);
        ALL.forEach(id -> assertThat(hosts.host(id).risks()).isEmpty());

        cluster.kill(followers.get(0));
        cluster.pass(90_000);
        assertThat(hosts.host(cluster.leaderOf("g0")).risks())
                .singleElement()
                .asString()
                .contains("VOTER_GONE", "group g0: the voter " + followers.get(0), "also in g");
    }

    @Test
    void aVoterIsGoneAlsoIfItsHostStillBeats() {
        hosts.host(followers.get(0)).remove(GroupId.of("g0"));
        cluster.pass(90_000);
        assertThat(hosts.awaitLeader("g0").risks()).extracting(Risk::kind).containsExactly(Risk.Kind.VOTER_GONE);
        assertThat(hosts.host(followers.get(0)).risks())
                .singleElement()
                .asString()
                .contains("no replica of its groups g0");
    }
}
