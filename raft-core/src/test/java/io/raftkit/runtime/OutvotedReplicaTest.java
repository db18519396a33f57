package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.consensus.Message;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass(name = "state on disk: {0}")
@ValueSource(booleans = {false, true})
@Tag("full")
class OutvotedReplicaTest {

    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration SECONDS = Duration.ofSeconds(5);
    private static final RaftConfig SHORT_LOG =
            RaftConfig.builder().trailingEntries(1).trailingBytes(1).build();

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, TextOnDisk.Disk> disks = new HashMap<>();
    private final Map<String, Text> states = new HashMap<>();
    private final boolean isOnDisk;

    private BiPredicate<String, Message> isLost = (sender, message) -> false;

    OutvotedReplicaTest(boolean isOnDisk) {
        this.isOnDisk = isOnDisk;
    }

    @BeforeEach
    void startWithN1AsLeader() {
        IDS.forEach(this::start);
        cluster.pass(SECONDS);
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("n1")));
        cluster.pass(SECONDS);
        write("a");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id) {
        start(
                id,
                node -> node.members(IDS.stream().map(VirtualCluster::endpoint).toList()));
    }

    private void start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        Text state = isOnDisk ? new TextOnDisk(disks.computeIfAbsent(id, any -> new TextOnDisk.Disk())) : new Text();
        states.put(id, state);
        cluster.start(
                id,
                node -> settings.apply((isOnDisk ? node.outvoteReplicas(true) : node)
                        .stateMachine(state)
                        .config(SHORT_LOG)
                        .transport(cluster.losing(id, message -> isLost.test(id, message)))));
    }

    private void restart(String id) {
        cluster.stop(id);
        start(id);
        cluster.pass(SECONDS);
    }

    private void write(String text) {
        cluster.get(cluster.leader().propose(Bytes.utf8(text)));
        cluster.pass(SECONDS);
    }

    /** Gives these members the same wrong state, which the next command shows. */
    private void spoil(String... ids) throws IOException {
        for (String id : ids) {
            state(id).restore(Bytes.utf8("wrong").asInputStream());
        }
        write("b");
    }

    private Text state(String id) {
        return Objects.requireNonNull(states.get(id));
    }

    private NodeHealth health(String id) {
        return cluster.node(id).health();
    }

    private void assertAllHealthyWith(String text) {
        cluster.pass(SECONDS);
        for (String id : IDS) {
            assertThat(state(id).text()).as(id).isEqualTo(text);
            assertThat(health(id).reason()).isEmpty();
            assertThat(cluster.node(id).risks())
                    .allMatch(risk -> isOnDisk && risk.description().contains("no durable log"));
        }
    }

    @Test
    void anOutvotedLeaderHandsOverGivesNoBackupAndRemembersThatAfterARestart() throws IOException {
        spoil("n1");
        assertThat(cluster.leaderId()).isNotEqualTo("n1");
        cluster.get(cluster.node("n1").snapshot());
        restart("n1");

        assertThat(health("n1").isReady()).isFalse();
        assertThat(health("n1").cause()).isEqualTo(NodeHealth.Cause.REPLICAS_DIFFER);
        assertThat(health("n1").reason()).contains("n1 differs from n2 and n3", "'raftkit member rebuild n1'");
        assertThat(cluster.leader().health().reason()).startsWith("n1 differs");
        assertThat(cluster.leader().health().isReady()).isTrue();
        assertThatThrownBy(() -> cluster.get(cluster.node("n1").administration().backup()))
                .hasMessageContaining("n1 is outvoted");
    }

    @Test
    void aRebuildReplacesASnapshotOfTheSameEntryAndKeepsLogAndTerm() throws IOException {
        spoil("n3");
        Snapshot wrong = cluster.get(cluster.node("n3").snapshot());
        cluster.pass(SECONDS);
        NodeStatus before = cluster.node("n3").status();

        assertThat(cluster.get(cluster.node("n3").rebuildState())).isEqualTo(wrong.index());

        assertAllHealthyWith("ab");
        NodeStatus after = cluster.node("n3").status();
        assertThat(after.term()).isEqualTo(before.term());
        assertThat(after.lastIndex()).as("the notice of the rebuild").isEqualTo(before.lastIndex() + 1);
        restart("n3");
        assertAllHealthyWith("ab");
    }

    @Test
    void aLeaderRebuildsUnderTheWritesOfASessionWhileMessagesAreLost() {
        Session session = cluster.get(Session.open(cluster.node("n2")));
        SplittableRandom random = new SplittableRandom(1);
        isLost = (sender, message) -> random.nextInt(10) == 0;
        CompletableFuture<Long> rebuilt = cluster.node("n1").rebuildState(NodeId.of("n3"));
        for (int i = 0; i < 100; i++) {
            cluster.get(session.propose(Bytes.utf8("x")));
            cluster.pass(Duration.ofMillis(50));
        }

        assertThat(rebuilt).isCompleted();
        isLost = (sender, message) -> false;
        restart("n1");
        assertAllHealthyWith("a" + "x".repeat(100));
    }

    @Test
    void aMemberWhoseMarkIsDamagedCanBeRebuiltAsItsHealthSays() {
        MemorySnapshotStore store = new MemorySnapshotStore();
        store.saveNote(Bytes.utf8("outvoted in ent"));
        cluster.stop("n3");
        start(
                "n3",
                node -> node.members(IDS.stream().map(VirtualCluster::endpoint).toList())
                        .snapshots(store));
        isLost = (sender, message) -> message instanceof Message.ForwardProposals; // equal states would end the mark
        cluster.pass(SECONDS);
        assertThat(health("n3").reason()).contains("'raftkit member rebuild n3'");

        cluster.get(cluster.node("n3").rebuildState());
        isLost = (sender, message) -> false;

        assertAllHealthyWith("a");
    }

    @Test
    void aRebuildLeavesASourceThatSendsNothing() throws IOException {
        spoil("n3");
        isLost = (sender, message) -> sender.equals("n1") && message instanceof Message.SnapshotPiece;

        CompletableFuture<Long> rebuilt = cluster.node("n3").rebuildState();
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        assertThat(health("n3").cause()).isEqualTo(NodeHealth.Cause.RESTORING);

        cluster.get(rebuilt);
        assertAllHealthyWith("ab");
    }

    @Test
    void anInterruptedRebuildFailsAndLeavesTheMark() throws IOException {
        spoil("n3");
        cluster.get(cluster.node("n3").snapshot());
        isLost = (sender, message) -> message instanceof Message.SnapshotPiece;
        CompletableFuture<Long> rebuilt = cluster.node("n3").rebuildState();
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        restart("n3");

        assertThat(rebuilt).isCompletedExceptionally();
        assertThat(health("n3").reason()).contains("n3 is outvoted");
        assertThat(cluster.node("n3").isOutvoted()).isTrue();
        assertThat(cluster.node("n1").isOutvoted()).isFalse();
    }

    @Test
    void anOutvotedMemberVotesButIsNoSourceOfARebuild() throws IOException {
        spoil("n3");
        cluster.stop("n1");
        cluster.pass(SECONDS);

        assertThatThrownBy(() -> cluster.get(cluster.node("n2").rebuildState(NodeId.of("n3"))))
                .hasCauseInstanceOf(UnreachableException.class)
                .hasMessageContaining("n2 keeps its state");
        write("c");
        assertThat(state("n2").text()).isEqualTo("abc");
    }

    @Test
    void onlyTheStatesCanDecideARunThatTheThirdMemberLacks() throws IOException {
        cluster.get(cluster.node("n3").snapshot());
        cluster.stop("n3");
        spoil("n2");
        cluster.pass(SECONDS.multipliedBy(2));
        cluster.get(cluster.node("n2").snapshot());
        restart("n2");
        for (String id : List.of("n1", "n2")) {
            assertThat(health(id).reason())
                    .contains("n1 and n2 differ", "no majority", "'raftkit member accept --all'");
            assertThat(health(id).isReady()).isTrue();
        }

        start("n3");
        reachNextRun();

        assertThat(health("n2").isReady()).isEqualTo(isOnDisk);
        assertThat(health("n1").isReady()).isTrue();
    }

    @Test
    void aCopyOfASuspectIsNoWitnessAlsoAfterARestart() throws IOException {
        cluster.stop("n3");
        spoil("n1");
        compactWithout("n3");

        start("n3");
        cluster.pass(SECONDS);
        restart("n3");
        reachNextRun();

        assertThat(state("n3").text()).startsWith("wrong");
        assertThat(IDS).allMatch(id -> health(id).isReady());
        assertThat(health("n1").reason()).contains("n1 and n2 differ");
        assertThat(health("n2").reason())
                .contains(isOnDisk ? "Its state cannot be hashed" : "[n1, n3] against [n2]; n3 got a peer's snapshot");
    }

    private void reachNextRun() {
        IntStream.range(0, 256).forEach(i -> cluster.get(cluster.leader().propose(Bytes.EMPTY)));
        cluster.pass(SECONDS);
    }

    @Test
    void withoutAMajorityTheOperatorMustNameTheSource() throws IOException {
        state("n1").restore(Bytes.utf8("other").asInputStream());
        spoil("n2");
        assertThatThrownBy(() -> cluster.get(cluster.node("n2").rebuildState())).hasMessageContaining("--from");

        cluster.get(cluster.node("n3").acceptState());
        for (String id : List.of("n1", "n2")) {
            cluster.get(cluster.node(id).rebuildState(NodeId.of("n3")));
        }
        assertAllHealthyWith("ab");
    }

    @Test
    void aRequestDuringTheRestoreBeginsNoSecondRebuild() {
        assumeTrue(isOnDisk, "only that state has a hook");
        List<CompletableFuture<Long>> repeated = new ArrayList<>();
        Objects.requireNonNull(disks.get("n3")).duringRestore =
                () -> repeated.add(cluster.node("n3").rebuildState(NodeId.of("n1")));

        repeated.add(cluster.node("n3").rebuildState(NodeId.of("n1")));
        cluster.get(repeated.get(0));

        assertThat(repeated.get(1)).isCompleted();
    }

    @Test
    void aRequestThatIsRepeatedJustAfterTheRebuildGetsItsResult() throws IOException {
        spoil("n3");
        long index = cluster.get(cluster.node("n3").rebuildState());
        write("c");
        assertThat(cluster.node("n3").rebuildState()).isCompletedWithValue(index);

        reachNextRun();
        spoil("n3");
        assertThat(cluster.get(cluster.node("n3").rebuildState())).isGreaterThan(index);
        assertAllHealthyWith("abcb");

        cluster.pass(Duration.ofMinutes(1));
        assertThatThrownBy(() -> cluster.get(cluster.node("n3").rebuildState())).hasMessageContaining("--from");
    }

    @Test
    void aLaterRebuildDiscardsTheResultOfAnEarlierOne() throws IOException {
        spoil("n3");
        cluster.get(cluster.node("n3").rebuildState());
        write("c");
        cluster.get(cluster.node("n3").rebuildState(NodeId.of("n2")));

        assertThatThrownBy(() -> cluster.get(cluster.node("n3").rebuildState())).hasMessageContaining("--from");
    }

    @Test
    void aRestartRepairsAWrongStateThatIsInNoSnapshot() throws IOException {
        assumeTrue(!isOnDisk, "states on disk are not compared");
        spoil("n3");
        assertThat(health("n3").reason()).contains("n3 is outvoted");

        restart("n3");

        assertAllHealthyWith("ab");
        assertThatThrownBy(() -> cluster.get(cluster.node("n3").rebuildState()))
                .hasMessageContaining("A restart may have repaired it");
    }

    /** Stops a member, and compacts the logs of the others. */
    private void leaveBehind(String id) {
        cluster.stop(id);
        cluster.pass(SECONDS);
        compactWithout(id);
    }

    private void compactWithout(String id) {
        for (int i = 0; i < 4; i++) {
            write("c".repeat(100));
            IDS.stream()
                    .filter(other -> !other.equals(id))
                    .forEach(other -> cluster.get(cluster.node(other).snapshot()));
            cluster.pass(SECONDS.multipliedBy(3));
        }
    }

    @Test
    void aSnapshotThatAMajorityNeedsIsWithheldUntilTheOperatorReleasesIt() throws IOException {
        spoil("n1");
        leaveBehind("n3");
        cluster.stop("n2");
        start("n3");
        cluster.pass(SECONDS.multipliedBy(4));

        assertThat(state("n3").text()).doesNotContain("wrong");
        assertThat(health("n1").reason())
                .contains("n3 cannot catch up", "release the snapshot with 'raftkit member accept n1'");

        cluster.get(cluster.node("n1").acceptState());
        cluster.pass(SECONDS);
        write("d");
        assertThat(state("n3").text()).startsWith("wrongb").endsWith("d");
    }

    @Test
    void theLeadersSnapshotEndsTheMark() throws IOException {
        spoil("n3");
        leaveBehind("n3");
        start("n3");
        assertAllHealthyWith(state("n1").text());
        restart("n3");
        assertAllHealthyWith(state("n1").text());
    }

    @Test
    void anAcceptedStateStaysAcceptedAfterARestart() throws IOException {
        spoil("n3");
        state("n3").restore(Bytes.utf8("ab").asInputStream());

        cluster.get(cluster.node("n3").acceptState());
        write("c");
        assertAllHealthyWith("abc");
        restart("n3");
        assertAllHealthyWith("abc");
    }

    @Test
    void anAcceptedMemberIsNotOutvotedUntilTheOthersAreRebuilt() throws IOException {
        spoil("n1", "n2");
        assertThat(health("n3").reason()).contains("n3 is outvoted", "compare their data");

        cluster.get(cluster.node("n3").acceptState());
        reachNextRun();
        restart("n3");
        reachNextRun();
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("n3")));
        cluster.pass(SECONDS);
        assertThat(cluster.leaderId()).isEqualTo("n3");
        for (String id : List.of("n1", "n2")) {
            assertThat(health("n3").isReady()).isTrue();
            assertThat(health("n3").reason()).contains("'raftkit member rebuild ID --from n3'");
            cluster.get(cluster.node(id).rebuildState(NodeId.of("n3")));
            reachNextRun();
        }

        assertThat(health("n3").reason()).doesNotContain("n3");
        if (isOnDisk) { // n1 has differed from n2 between the rebuilds, and no hash can clear it
            IDS.forEach(id -> cluster.get(cluster.node(id).acceptState()));
        }
        assertAllHealthyWith("ab");
        assertN3CanBeOutvoted();
    }

    @Test
    void acceptingAllMembersEndsAnUnprovenReportAndTheDecision() throws IOException {
        assumeTrue(isOnDisk, "states on the heap are proven to differ");
        spoil("n3");

        IDS.forEach(id -> cluster.get(cluster.node(id).acceptState()));
        cluster.pass(SECONDS);

        assertThat(IDS).map(id -> health(id).reason()).containsOnly("");
        state("n3").restore(Bytes.utf8("ab").asInputStream());
        assertN3CanBeOutvoted();
    }

    @Test
    void equalStatesEndTheDecisionAlsoAfterItsReportHasEnded() throws IOException {
        assumeTrue(!isOnDisk, "only states on the heap are hashed");
        spoil("n3");
        state("n3").restore(Bytes.utf8("ab").asInputStream());

        cluster.get(cluster.node("n3").acceptState());
        cluster.get(cluster.node("n3").acceptState());

        assertAllHealthyWith("ab");
        assertN3CanBeOutvoted();
    }

    private void assertN3CanBeOutvoted() throws IOException {
        reachNextRun();
        spoil("n3");
        cluster.pass(SECONDS);
        assertThat(health("n3").isReady()).isFalse();
    }

    @Test
    void aMarkedVoterOutvotesNoOther() throws IOException {
        spoil("n3");
        spoil("n2", "n3");
        cluster.pass(SECONDS.multipliedBy(3));

        assertThat(health("n1").reason()).contains("n1 and n2 differ");
        assertThat(IDS).filteredOn(id -> !health(id).isReady()).containsExactly("n3");
    }

    @Test
    void observersOutvoteNoVoter() throws IOException {
        for (String id : List.of("n4", "n5")) {
            start(
                    id,
                    node -> node.joinAs(Suffrage.OBSERVER, VirtualCluster.endpoint(id), VirtualCluster.endpoint("n1")));
            cluster.pass(SECONDS);
        }
        assertThat(health("n5").reason()).isEmpty();
        reachNextRun();
        spoil("n3", "n4", "n5");

        assertThat(health("n3").reason()).contains("from n1 and n2");
        assertThat(IDS).filteredOn(id -> !health(id).isReady()).containsExactly("n3");
    }
}
