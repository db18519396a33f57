package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Holder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that is a bare map becomes a record. Its only key is also the name of the record's field. */
class ConvertedStateTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final String KEY = "balances";

    record State(long fees, @WholeStateBefore(2) Map<String, Long> balances) {}

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private int features = Levels.NEWEST;

    private static Map<String, Long> deposit(Map<String, Long> balances) {
        return Map.of(KEY, balances.getOrDefault(KEY, 0L) + 1);
    }

    private static Holder<?> bare() {
        return new Holder<Map<String, Long>>(Map.of()) {
            @Override
            public String apply(ApplyContext context, String command) {
                setState(deposit(state()));
                return "";
            }
        };
    }

    private static Holder<State> chargingFrom(int version) {
        return new Holder<State>(new State(10, Map.of())) {
            @Override
            public String apply(ApplyContext context, String command) {
                long fee = context.applicationVersion() >= version ? 1 : 0;
                setState(new State(state().fees() + fee, deposit(state().balances())));
                return "";
            }
        };
    }

    private RaftNode start(String id, Holder<?> machine, int version) {
        RaftNode node = cluster.start(
                id,
                builder -> OldLevels.upTo(
                                features,
                                (IDS.contains(id)
                                                ? builder.members(IDS.stream()
                                                        .map(VirtualCluster::endpoint)
                                                        .toList())
                                                : builder.join(
                                                        VirtualCluster.endpoint(id), VirtualCluster.endpoint("n1")))
                                        .stateMachine(PROTOCOL.stateMachine(machine)))
                        .applicationVersion(version));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(4));
        return node;
    }

    private RaftNode restartFromSnapshot(String id, Holder<?> machine, int version) {
        cluster.get(cluster.node(id).snapshot());
        cluster.stop(id);
        return start(id, machine, version);
    }

    private void begin() {
        IDS.forEach(id -> start(id, bare(), 1));
        propose();
    }

    private void propose() {
        cluster.get(cluster.node("n1").propose(Bytes.utf8("add")));
        cluster.pass(ELECTION_TIMEOUT);
    }

    private void assertState(String id, Object expected) {
        assertThat(PROTOCOL.result(cluster.get(cluster.node(id).query(Bytes.EMPTY))))
                .isEqualTo(expected.toString());
        assertThat(cluster.node(id).health().reason()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.REVISED_RULES, Levels.SHAPES})
    void mapBecomesARecordInARollingUpgradeWithARollback(int level) {
        features = level;
        begin();
        restartFromSnapshot("n3", chargingFrom(2), 2);
        propose();
        restartFromSnapshot("n3", bare(), 1);
        assertState("n3", Map.of(KEY, 2L));

        IDS.forEach(id -> restartFromSnapshot(id, chargingFrom(2), 2));
        propose();
        restartFromSnapshot("n2", chargingFrom(2), 2);
        start("n4", chargingFrom(2), 2);

        List.of("n1", "n2", "n3", "n4").forEach(id -> assertState(id, new State(11, Map.of(KEY, 3L))));
    }

    @Test
    void newClusterStartsWithTheRecord() {
        IDS.forEach(id -> start(id, chargingFrom(2), 2));
        propose();
        restartFromSnapshot("n3", chargingFrom(2), 2);

        assertState("n3", new State(11, Map.of(KEY, 1L)));
    }

    @Test
    void earlyUseOfAnotherFieldStopsTheNode() {
        begin();
        RaftNode node = restartFromSnapshot("n3", chargingFrom(1), 2);
        propose();

        assertThat(node.failure().orElseThrow()).hasMessageContaining("State.fees");
    }

    @Test
    void recordWithoutTheAnnotationIsRefusedWithAdvice() {
        record Unmarked(Map<String, Long> balances) {}
        begin();

        assertThatThrownBy(() -> restartFromSnapshot("n3", new Holder<>(new Unmarked(Map.of())), 2))
                .hasMessageContaining("Put @WholeStateBefore on the field of Unmarked");
    }

    @Test
    void fieldOfAnotherTypeIsRefused() {
        record Retyped(@WholeStateBefore(2) List<Long> balances) {}
        begin();

        assertThatThrownBy(() -> restartFromSnapshot("n3", new Holder<>(new Retyped(List.of())), 2))
                .hasMessageContaining("Retyped.balances has changed its type from Map to List");
    }

    @Test
    void snapshotsWrittenOutsideANodeAreReadInBothFormats() throws IOException {
        State state = new State(7, Map.of(KEY, 5L));
        String imported = chargingFrom(2).set(state).write();
        State restored =
                new SnapshotScope(0, 2, Map.of()).run(() -> chargingFrom(2).read(imported));

        assertThat(restored).isEqualTo(state);
        assertThat(chargingFrom(2).read(imported)).isEqualTo(state);
        assertThat(chargingFrom(2).read("{\"balances\":5}")).isEqualTo(new State(10, state.balances()));
    }

    @Test
    void misplacedAnnotationIsRefused() {
        record Twice(
                @WholeStateBefore(2) long first,
                @WholeStateBefore(2) long second) {}
        record OnRecord(@WholeStateBefore(2) State inner) {}
        record WithoutVersion(@WholeStateBefore(0) long sum) {}

        for (Record state : List.of(new Twice(0, 0), new OnRecord(new State(0, Map.of())), new WithoutVersion(0))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new Holder<>(state))
                    .withMessageContaining("cannot have @WholeStateBefore");
        }
    }
}
