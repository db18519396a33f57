package io.raftkit.client.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The recovery of all groups, on real hosts in virtual time. */
class RecoverGroupsTest {
    private static final GroupId A = GroupId.of("a");

    private final VirtualHosts hosts = new VirtualHosts();
    private final Set<String> running = new TreeSet<>();
    private int stepsLeft = Integer.MAX_VALUE;

    private final Hosts reached = new Hosts() {
        @Override
        public CompletableFuture<Survey> survey() {
            return CompletableFuture.completedFuture(Survey.of(
                    running.stream()
                            .map(id -> LocalHost.of(hosts.host(id)).facts())
                            .toList(),
                    Map.of()));
        }

        @Override
        public CompletableFuture<Void> run(NodeId host, Step step) {
            return stepsLeft-- > 0 ? LocalHost.of(hosts.host(host.value())).run(step) : new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Void> after(Duration delay) {
            CompletableFuture<Void> over = new CompletableFuture<>();
            hosts.loop.schedule(delay.toNanos(), () -> over.complete(null));
            return over;
        }
    };

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void interruptedRecoveryEndsWithTheFormerNumberOfVoters(int steps) {
        start("n1", "n2", "n3", "n4", "n5");
        create("a", "n1", "n2", "n3");
        create("b", "n2", "n3", "n4");
        ClusterId ofB = cluster("n3", "b");
        stop("n1", "n2");
        stepsLeft = steps;
        var _ = job("n1", "n2").run(line -> {});
        hosts.await("the interruption", () -> stepsLeft < 0);
        stop("n3");
        start("n3");
        stepsLeft = Integer.MAX_VALUE;

        assertThat(recover("n1", "n2")).contains("group b: a majority is left", "only on n1, n2");

        assertThat(hosts.awaitLeader("a").status().configuration().voters()).isEqualTo(ids("n3", "n4", "n5"));
        assertThat(hosts.read("n5", "a")).isEqualTo("x");
        assertThat(cluster("n3", "b")).isEqualTo(ofB);
    }

    @Test
    void unfinishedRecoveryShowsAndEndsAfterTheLostHostsHaveReturned() {
        start("n1", "n2", "n3");
        create("a", "n1", "n2", "n3");
        stop("n1", "n2");
        assertThatThrownBy(() -> recover("n1", "n2")).hasMessageContaining("only 1 of 3");
        Survey survey = reached.survey().join();
        assertThat(new UnderReplicatedGroups(survey)
                        .problem(survey.groups().get(0))
                        .orElseThrow())
                .contains("has 1 of 3 voters", "group regrow");

        start("n1", "n2");
        Job regrow = new Job(reached, new RegrowGroups(List.of()));
        assertThatThrownBy(() -> recover("n1", "n2")).hasMessageContaining("group regrow");
        assertThatThrownBy(() -> hosts.result(regrow.run(line -> {}))).hasMessageContaining("host clean");
        ids("n1", "n2").forEach(host -> hosts.result(new Job(reached, new CleanHost(host)).run(line -> {})));
        hosts.result(regrow.run(line -> {}));

        assertThat(hosts.awaitLeader("a").status().configuration().voters()).hasSize(3);
        assertThat(LocalHost.of(hosts.host("n3")).facts().growing())
                .as("it may shrink now")
                .isEmpty();
    }

    @Test
    void groupWhoseMajorityIsGoneFromRunningHostsDoesNotPassAsRecovered() {
        start("n1", "n2", "n3");
        create("a", "n2", "n3");
        create("b", "n1", "n3");
        hosts.host("n2").remove(A);
        stop("n1", "n3");
        start("n3");

        assertThatThrownBy(() -> recover("n1")).hasMessageContaining("group a: it has no majority");
        assertThat(hosts.read("n2", "b")).isEqualTo("x");
    }

    @Test
    void laterTermBeatsALongerLog() {
        start("n1", "n2", "n3", "n4", "n5");
        create("a", "n1", "n2", "n3", "n4", "n5");
        RaftNode deposed = hosts.awaitLeader("a");
        String longer = deposed.status().id().value();
        hosts.network.disconnect(NodeId.of(longer));
        for (int i = 0; i < 20; i++) {
            var _ = deposed.propose(Bytes.utf8("?"));
        }
        hosts.await("its abdication", () -> !deposed.status().isLeader());
        hosts.write("a", "y");
        String later = hosts.awaitLeader("a").status().id().value();
        String[] lost = running.stream()
                .filter(id -> !id.equals(longer) && !id.equals(later))
                .toArray(String[]::new);
        stop(lost);
        hosts.await("the loss of the leader", () -> hosts.leader("a").isEmpty());
        hosts.network.connect(NodeId.of(longer));
        assertThat(deposed.status().lastIndex())
                .isGreaterThan(hosts.node(later, "a").status().lastIndex());
        start("n6", "n7", "n8");

        assertThat(recover(lost)).containsPattern("group a: gives up any write after entry \\S+ of " + later);

        assertThat(hosts.read(longer, "a")).isEqualTo("xy");
    }

    @Test
    void hostsThatAnswerOrAreSilentUnexpectedlyPreventARecovery() {
        start("n1", "n2", "n3");
        create("a", "n1", "n2", "n3");
        ClusterId before = cluster("n3", "a");
        assertThatThrownBy(() -> recover("n1", "n2")).hasMessageContaining("not lost: n1, n2");

        running.removeAll(Set.of("n1", "n2")); // only the job cannot reach them
        assertThatThrownBy(() -> recover("n1")).hasMessageContaining("n2 has not answered");
        assertThatThrownBy(() -> recover("n1", "n2")).hasMessageContaining("still serves");
        assertThatThrownBy(() -> runOnN3(new Step.Recover(A, before, List.of(NodeId.of("n1")))))
                .hasMessageContaining("has a majority");
        assertThat(cluster("n3", "a")).isEqualTo(before);
    }

    @Test
    void returningMajorityIsSetAsideEvenAfterASecondRecovery() {
        start("n1", "n2", "n3", "n4", "n5");
        create("a", "n1", "n2", "n3");
        ClusterId first = cluster("n3", "a");
        stop("n1", "n2");
        recover("n1", "n2");
        stop("n4", "n5");
        assertThatThrownBy(() -> recover("n4", "n5")).hasMessageContaining("only 1 of 3 voters have a host");
        hosts.write("a", "y");
        start("n1", "n2");
        awaitRefusal("n1");
        awaitRefusal("n2");

        runOnN3(new Step.SetAside(A, first)); // a late step spares the successor
        for (NodeId host : ids("n3", "n1", "n2")) {
            hosts.result(new Job(reached, new CleanHost(host)).run(line -> {}));
        }

        assertThat(hosts.host("n1").stored()).isEmpty();
        recover("n4", "n5");
        assertThat(hosts.read("n1", "a")).isEqualTo("xy");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void cleaningWarnsOnlyOfAReplicaWithNewerWrites(int writes) {
        start("n1", "n2", "n3", "n4", "n5");
        create("a", "n1", "n2", "n3");
        hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of("n1")));
        assertThat(hosts.read("n3", "a")).isEqualTo("x");
        stop("n3");
        for (int i = 0; i < writes; i++) {
            hosts.write("a", "y");
        }
        stop("n2", "n1");
        start("n3");
        recover("n1", "n2");
        start("n1");

        List<String> warnings =
                hosts.result(new Job(reached, new CleanHost(NodeId.of("n1")), ids("n2")).run(line -> {}));

        assertThat(warnings).hasSize(Math.min(1, writes)).allMatch(line -> line.contains("n1 has newer entries"));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void electionsOfAReturnedMajorityAreNoLostWrites(boolean writes, boolean restarts) {
        start("n1", "n2", "n3", "n4", "n5");
        create("a", "n1", "n2", "n3");
        assertThat(hosts.read("n3", "a")).isEqualTo("x");
        stop("n2", "n1");
        recover("n1", "n2");
        stop("n3", "n4", "n5");
        start("n1", "n2");
        for (int i = 0; i < 12; i++) {
            hosts.result(hosts.awaitLeader("a").administration().transferLeadership(NodeId.of("n" + (1 + i % 2))));
            hosts.loop.pass(Duration.ofSeconds(1));
            if (writes && i == 10) {
                hosts.write("a", "y");
            }
        }
        stop("n2");
        if (restarts) {
            stop("n1");
            start("n1");
        }
        start("n3", "n4", "n5");
        assertThat(hosts.read("n3", "a")).isEqualTo("x");

        List<String> warnings =
                hosts.result(new Job(reached, new CleanHost(NodeId.of("n1")), ids("n2")).run(line -> {}));

        assertThat(warnings).hasSize(writes ? 1 : 0);
    }

    @Test
    void groupThatTheHostCannotStartKeepsRunning() {
        start("n1");
        hosts.host("n1").group(A).members(VirtualHosts.endpoints("n1", "n3")).start();
        RaftNode node = hosts.start(hosts.builder("n3"))
                .group(A)
                .members(VirtualHosts.endpoints("n1", "n3"))
                .stateMachine(new Text())
                .start();
        running.add("n3");
        hosts.write("a", "x");
        stop("n1");

        assertThatThrownBy(() -> recover("n1")).hasMessageContaining("groups(..) sets up no state machine");
        assertThat(node.health().isLive()).isTrue();
    }

    @Test
    void supersededReplicasStayOutOfServiceWhileTheSuccessorIsDown() {
        start("n1", "n2", "n3", "n4", "n5");
        create("a", "n1", "n2", "n3");
        stop("n1", "n2");
        recover("n1", "n2");
        stop("n3");
        start("n1", "n2");
        assertThat(hosts.read("n1", "a")).as("there is no proof yet").isEqualTo("x");

        start("n3");
        awaitRefusal("n1");
        awaitRefusal("n2");
        stop("n3");
        hosts.result(reached.after(Duration.ofSeconds(40)));

        awaitRefusal("n1");
        assertThat(hosts.read("n4", "a")).isEqualTo("x");
    }

    private void awaitRefusal(String id) {
        RaftNode old = hosts.node(id, "a");
        hosts.await("the proof at " + id, () -> old.health().reason().contains("superseded"));
        assertThat(old.health().isReady()).isFalse();
        assertThat(List.of(old.propose(Bytes.utf8("?")), old.query(Bytes.EMPTY), old.readIndex(), old.events(0)))
                .allSatisfy(request -> assertThatThrownBy(() -> hosts.result(request))
                        .hasMessageContainingAll("superseded", "on n3", "host clean " + id));
    }

    private void start(String... ids) {
        hosts.start(ids);
        running.addAll(List.of(ids));
    }

    private void stop(String... ids) {
        for (String id : ids) {
            hosts.host(id).close();
            running.remove(id);
        }
    }

    private void create(String group, String... members) {
        hosts.create(group, members);
        hosts.write(group, "x");
        Stream.of(members).forEach(id -> hosts.read(id, group));
    }

    private void runOnN3(Step step) {
        hosts.result(reached.run(NodeId.of("n3"), step));
    }

    private ClusterId cluster(String id, String group) {
        return hosts.node(id, group).status().configuration().clusterId();
    }

    private String recover(String... lost) {
        return String.join("\n", hosts.result(job(lost).run(line -> {})));
    }

    private Job job(String... lost) {
        return new Job(reached, new RecoverGroups(ids(lost)));
    }

    private static Set<NodeId> ids(String... ids) {
        return new TreeSet<>(Stream.of(ids).map(NodeId::of).toList());
    }
}
