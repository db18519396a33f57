package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Administration;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.NotLeaderException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.Transport;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Different results are a suspicion, and the states decide. */
class ComparedStatesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration STEP = Duration.ofMillis(50);

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, Sum> sums = new HashMap<>();
    private Captures captures = Captures.PLAIN;
    private long millis;

    enum Captures {
        PLAIN,
        EMPTY,
        FAILING,
        COMPRESSED,
        /** The same bytes in another order at n1. */
        REORDERED,
        /** With the second of the call, by a clock that is an hour ahead at n1. */
        DATED
    }

    private final class Sum implements StateMachine {
        private final boolean isFirst;
        private String word = "balance ";
        private long sum;
        private int captured;

        Sum(String id) {
            this.isFirst = id.equals("n1");
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return Bytes.utf8(word + ++sum);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8("" + sum);
        }

        @Override
        public Capture capture() {
            captured++;
            Bytes plain = Bytes.utf8("" + sum);
            return switch (captures) {
                case PLAIN -> plain::writeTo;
                case EMPTY -> Bytes.EMPTY::writeTo;
                case FAILING -> throw new UnsupportedOperationException();
                case REORDERED -> Bytes.utf8(sum + (isFirst ? " ab" : " ba"))::writeTo;
                case DATED -> Bytes.utf8(sum + " " + (millis / 1_000 + (isFirst ? 3_600 : 0)))::writeTo;
                case COMPRESSED ->
                    target -> {
                        try (OutputStream compressed = new GZIPOutputStream(target)) {
                            Bytes.utf8(plain.toUtf8() + (isFirst ? " ab" : " ba"))
                                    .writeTo(compressed);
                        }
                    };
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            sum = Long.parseLong(Bytes.wrap(source.readAllBytes()).toUtf8().replaceFirst(" .*", ""));
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        sums.put(id, new Sum(id));
        cluster.start(
                id,
                node -> settings.apply(
                        node.members(IDS.stream().map(VirtualCluster::endpoint).toList())
                                .stateMachine(sumOf(id))));
    }

    private void startAll(BiFunction<String, RaftNodeBuilder, RaftNodeBuilder> settings) {
        IDS.forEach(id -> start(id, node -> settings.apply(id, node)));
        cluster.pass(Duration.ofSeconds(5));
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("n1")));
        cluster.pass(Duration.ofSeconds(2));
    }

    /** Sends a command, then so many in each step, and returns the members that report a difference meanwhile. */
    private Set<String> run(int seconds, int commandsPerStep) {
        Set<String> reporting = new TreeSet<>();
        for (int step = 0; step < seconds * 20; step++) {
            for (int i = step == 0 ? -1 : 0; i < commandsPerStep; i++) {
                var _ = cluster.node("n2").propose(Bytes.utf8("add"));
            }
            cluster.pass(STEP);
            millis += STEP.toMillis();
            IDS.stream()
                    .filter(id -> cluster.node(id).risks().stream()
                            .anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER))
                    .forEach(reporting::add);
        }
        return reporting;
    }

    private Sum sumOf(String id) {
        return Objects.requireNonNull(sums.get(id));
    }

    private NodeHealth health(String id) {
        return cluster.node(id).health();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10})
    void equalStatesRaiseNoAlarmAndAreHashedWithABackoff(int load) {
        startAll((id, node) -> node);
        sumOf("n1").word = "balanse ";

        assertThat(run(60, load)).isEmpty();
        assertThat(sumOf("n3").captured).isBetween(1, 10);
    }

    @Test
    void aRewordedResultIsRolledOutWithoutAnAlarm() {
        startAll((id, node) -> node);
        run(2, 1);

        for (String id : IDS) {
            cluster.stop(id);
            start(id, node -> node);
            sumOf(id).word = "the balance is ";

            assertThat(run(10, 1)).isEmpty();
            assertThat(IDS).allMatch(each -> health(each).isReady());
        }
    }

    @Test
    void anUpgradeEndsTheBackoffAlthoughTheTransportReportsNoRestart() {
        captures = Captures.REORDERED;
        startAll((id, node) -> node.transport(reportingOnlyMessages(id)));
        sumOf("n1").word = "balanse ";
        assertThat(run(60, 1)).contains("n1");
        cluster.stop("n3");
        captures = Captures.PLAIN;
        start("n3", node -> node.applicationVersion(1));
        run(3, 1);
        assertThat(run(1, 1)).isEmpty();
    }

    private Transport reportingOnlyMessages(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("start")) {
                        Transport.Receiver node = (Transport.Receiver) arguments[1];
                        arguments[1] = (Transport.Receiver) (from, envelope) -> node.receive(from, envelope);
                    }
                    return method.invoke(transport, arguments);
                });
    }

    @Test
    void aSpareWhoseDifferenceIsUndecidedReplacesADeadVoter() {
        captures = Captures.EMPTY;
        UnaryOperator<RaftNodeBuilder> spares = node -> node.keepVoters(3).replaceAfter(Duration.ofSeconds(10));
        startAll((id, node) -> spares.apply(node));
        Sum reworded = new Sum("n4");
        reworded.word = "balanse ";
        RaftNode spare = cluster.start(
                "n4",
                node -> spares.apply(node)
                        .join(VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n1"))
                        .stateMachine(reworded));
        cluster.await(() -> spare.health().isReady());
        run(10, 1);
        assertThat(spare.isSpare()).isTrue();
        assertThat(spare.risks()).anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);

        cluster.stop("n3");
        cluster.pass(Duration.ofSeconds(15));

        assertThat(cluster.leader().status().configuration().voters())
                .map(NodeId::value)
                .containsExactlyInAnyOrder("n1", "n2", "n4");
    }

    @Test
    void threeDifferentResultsRaiseNoAlarmAndHideNoWrongState() {
        startAll((id, node) -> node);
        sums.forEach((id, sum) -> sum.word = id);
        assertThat(run(10, 2)).isEmpty();

        sumOf("n3").sum += 1_000_000;
        run(30, 2);

        assertThat(IDS).filteredOn(id -> !health(id).isReady()).containsExactly("n3");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 30})
    void aWrongStateIsOutvotedWithItsEvidence(int load) {
        startAll((id, node) -> node);
        sumOf("n1").sum = 1_000_000;

        run(6, load);

        assertThat(health("n1").isReady()).isFalse();
        assertThat(health("n1").reason())
                .containsPattern("at entry \\d+: \\[n1] against \\[n2, n3]")
                .contains("'raftkit member rebuild n1'");
    }

    /** The observer stops, so that the survey still waits for its hash when the removal arrives. */
    @ParameterizedTest
    @ValueSource(ints = {600, 800, 1000, 1200, 1400, 1600})
    void aLeaderThatIsRemovedDuringATieIsNotOutvotedByTheRemainingVoter(int millisUntilRemoval) {
        startAll((id, node) -> node);
        Administration leader = cluster.node("n1").administration();
        cluster.get(leader.changeMembers(members ->
                members.with(members.member(NodeId.of("n3")).orElseThrow().with(Suffrage.OBSERVER))));
        sumOf("n2").sum = 1_000_000;
        cluster.get(cluster.node("n1").propose(Bytes.utf8("add")));
        cluster.pass(Duration.ofMillis(millisUntilRemoval));
        cluster.stop("n3");
        cluster.get(leader.changeMembers(members -> members.without(NodeId.of("n1"))));
        cluster.pass(Duration.ofSeconds(10));

        assertThat(cluster.node("n1").gauges().differences())
                .isNotEmpty()
                .allMatch(difference -> difference.description().contains("no majority"));
    }

    @ParameterizedTest
    @EnumSource(names = "PLAIN", mode = EnumSource.Mode.EXCLUDE)
    void capturesThatProveNothingLeaveTheMinorityReadyUntilAllAreAccepted(Captures kind) {
        captures = kind;
        startAll((id, node) -> node);
        sumOf("n1").word = "balanse ";

        assertThat(run(12, 1)).contains("n1");
        assertThat(IDS).allMatch(id -> health(id).isReady());
        assertThat(cluster.leaderId()).isNotEqualTo("n1");
        assertThatThrownBy(() -> cluster.get(cluster.node("n1").administration().backup()))
                .hasMessageContainingAll("at another server", "'raftkit member accept --all'");

        sumOf("n1").word = "balance ";
        IDS.forEach(id -> cluster.get(cluster.node(id).acceptState()));
        cluster.pass(STEP);
        assertThat(run(5, 5)).isEmpty();
    }

    @Test
    void anUndecidedMinorityGivesItsSnapshotIfNoOtherMemberDoes() {
        captures = Captures.REORDERED;
        startAll((id, node) -> node);
        sumOf("n1").word = "balanse ";
        assertThat(run(5, 0)).contains("n1");

        CompletableFuture<Long> rebuilt = cluster.node("n3").rebuildState(NodeId.of("n1"));

        run(3, 0);
        assertThat(rebuilt).isNotDone();
        assertThat(cluster.get(rebuilt)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutHashesOnlyTheSettingOutvotes(boolean isSet) {
        captures = Captures.FAILING;
        startAll((id, node) -> isSet ? node.outvoteReplicas(true) : node);
        sumOf("n3").sum = 1_000;

        assertThat(run(10, 0)).containsExactly("n1", "n3");
        assertThat(health("n3").isReady()).isEqualTo(!isSet);
    }

    @Test
    void equalStatesClearTheMarkersOfAnEarlierRelease() {
        startAll((id, node) -> node);
        run(1, 1);
        List<MemorySnapshotStore> stores = IDS.stream()
                .map(id -> restartWithMarker(id, RaftConfig.DEFAULTS))
                .toList();
        assertThat(health("n1").reason()).contains("is outvoted");

        cluster.pass(Duration.ofSeconds(6));

        assertThat(run(1, 1)).isEmpty();
        assertThat(stores).allMatch(store -> store.note().isEmpty());
    }

    @Test
    void withoutTheComparisonAMarkerRaisesNoAlarm() {
        startAll((id, node) -> node);

        restartWithMarker("n3", RaftConfig.builder().compareReplicas(false).build());

        assertThat(run(3, 1)).isEmpty();
    }

    private MemorySnapshotStore restartWithMarker(String id, RaftConfig config) {
        MemorySnapshotStore store = new MemorySnapshotStore();
        store.saveNote(Bytes.utf8("outvoted in entries 1 to 9 by \n" + id + " differs\n"));
        cluster.stop(id);
        start(id, node -> node.snapshots(store).config(config));
        return store;
    }

    @Test
    void declaredStatesCompareExactlyAndAWrongOneRefusesLinearizableReads() {
        Protocol<String, String, String> protocol = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
        startAll((id, node) ->
                node.stateMachine(protocol.stateMachine(new DeclaredStateMachine<String, String, String, Long>(0L) {
                    @Override
                    public String apply(ApplyContext context, String command) {
                        setState(id.equals("n3") ? 380L : 830L);
                        return query("");
                    }

                    @Override
                    public String query(String any) {
                        return "" + state();
                    }
                })));

        cluster.get(cluster.leader().propose(protocol.command("set")));
        cluster.pass(Duration.ofSeconds(3));

        assertThatThrownBy(() -> cluster.get(cluster.node("n3").query(Bytes.EMPTY)))
                .hasCauseInstanceOf(NotLeaderException.class)
                .hasMessageContaining("n3 is outvoted");
        cluster.get(cluster.node("n3").rebuildState());
        assertThat(cluster.get(protocol.client(cluster.node("n3")).query(""))).isEqualTo("830");
    }
}
