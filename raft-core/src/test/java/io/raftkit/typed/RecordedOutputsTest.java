package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.recovery.Restore;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.SchemaProvider.Output;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the cluster notices when the records of results, answers or events change. */
class RecordedOutputsTest {
    record Paid(long amount) {}

    record Renamed(long cents) {}

    record Aliased(@JsonAlias("amount") long cents) {}

    record Cured(@JsonProperty("amount") long cents) {}

    record Longer(long amount, long fee) {}

    @JsonIgnoreProperties("amount")
    record Replaced(long cents) {}

    /** Has no schema of commands or state. */
    private record Echo<R>(Codec<R> results) implements TypedStateMachine<String, String, R> {
        @Override
        public R apply(ApplyContext context, String command) {
            return query(command);
        }

        @Override
        public R query(String query) {
            return results.decode(Bytes.utf8(query));
        }

        @Override
        public Capture capture() {
            return target -> target.write(1);
        }

        @Override
        public void restore(InputStream source) {}
    }

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private List<String> ids = List.of("n1", "n2", "n3");
    private int features = Levels.EVIDENCE;
    private Output output = Output.RESULTS;
    private boolean holds;

    private <T> StateMachine sending(Class<T> type) {
        Codec<T> codec = JsonCodec.of(type);
        var texts = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
        return switch (output) {
            case RESULTS -> new Protocol<>(Codec.TEXT, Codec.TEXT, codec).stateMachine(new Echo<>(codec));
            case ANSWERS ->
                texts.stateMachine(new Echo<>(Codec.TEXT), new Queries<>(Codec.TEXT, codec), new Echo<>(codec)::query);
            case EVENTS -> texts.withEvents(codec).stateMachine(new Echo<>(Codec.TEXT));
        };
    }

    private RaftNode start(String id, StateMachine machine, int version) {
        RaftNode node = cluster.start(
                id,
                builder -> OldLevels.upTo(
                                features,
                                ids.contains(id)
                                        ? builder.members(ids.stream()
                                                .map(VirtualCluster::endpoint)
                                                .toList())
                                        : builder.join(VirtualCluster.endpoint(id), VirtualCluster.endpoint("n1")))
                        .stateMachine(machine)
                        .applicationVersion(version)
                        .holdVersion(holds));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(4));
        return node;
    }

    private void begin(Class<?> type) {
        ids.forEach(id -> start(id, sending(type), 1));
    }

    private void restart(String id, StateMachine machine, int version) {
        cluster.stop(id);
        start(id, machine, version);
    }

    private void roll(Class<?> type, int version) {
        ids.forEach(id -> restart(id, sending(type), version));
        ids.forEach(id -> assertThat(cluster.node(id).health().isReady()).isTrue());
    }

    private void assertRefused(Supplier<StateMachine> machine, int version, String... reasons) {
        assertThatThrownBy(() -> restart("n1", machine.get(), version)).hasMessageContainingAll(reasons);
    }

    @ParameterizedTest
    @CsvSource({"RESULTS, 1, false", "RESULTS, 2, true", "ANSWERS, 2, false", "EVENTS, 1, true"})
    void renamedFieldRefusesTheStartUntilItKeepsItsName(Output kind, int version, boolean hasSnapshot) {
        output = kind;
        begin(Paid.class);
        if (hasSnapshot) {
            cluster.get(cluster.node("n1").snapshot());
        }

        assertRefused(() -> sending(Renamed.class), version, "amount of Renamed", "cents", "@JsonProperty");
        assertThatThrownBy(() -> start("n1", sending(Aliased.class), version)).hasMessageContaining("amount");

        start("n1", sending(Cured.class), version);
        roll(Cured.class, version);
    }

    @Test
    void declaredRemovalIsNoLongerNeededOnceItIsActive() {
        begin(Paid.class);

        roll(Replaced.class, 2);
        roll(Renamed.class, 3);

        assertRefused(() -> sending(Paid.class), 4, "cents of Paid");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void newFieldIsRecordedOnlyWhenAllMembersHaveIt(int version) {
        begin(Paid.class);
        restart("n1", sending(Longer.class), version);
        restart("n2", sending(Longer.class), version);
        roll(Paid.class, 1);

        roll(Longer.class, version);

        assertRefused(() -> sending(Paid.class), version + 1, "fee of Paid");
    }

    @Test
    void buildThatHasOnlyAddedAFieldIsRolledBack() {
        begin(Paid.class);
        roll(Longer.class, 1);

        roll(Paid.class, 1);
    }

    record Computed(long amount) {
        @JsonProperty
        long fee() {
            return amount / 10;
        }
    }

    @Test
    void fieldThatIsNowComputedIsStillWritten() {
        begin(Longer.class);

        roll(Computed.class, 2);
    }

    @Test
    void heldVersionIsRolledBack() {
        begin(Paid.class);
        holds = true;
        roll(Replaced.class, 2);

        roll(Paid.class, 1);
    }

    @Test
    void newMemberWithARenamedFieldStops() {
        begin(Paid.class);

        assertThat(start("n4", sending(Renamed.class), 2).failure().orElseThrow())
                .hasMessageContaining("amount");
    }

    @Test
    void renameIsFoundInAStateMachineThatHasBecomeTheFirstOfSeveral() {
        begin(Paid.class);

        assertRefused(() -> StateMachines.of("a", sending(Renamed.class)).and("b", new Text(), 2), 2, "amount");
    }

    @Test
    void nothingIsRecordedBelowLevelFourAndNoHoldDelaysTheRecord() {
        features = Levels.SHAPES;
        holds = true;
        begin(Paid.class);
        roll(Renamed.class, 1);

        features = Levels.EVIDENCE;
        roll(Renamed.class, 1);

        assertThat(cluster.node("n1").awaitsConfirmation()).isFalse();
        assertRefused(() -> sending(Paid.class), 1, "cents of Paid");
    }

    @Test
    void oldBackupIsRestoredWhateverItsResultsWere() throws IOException {
        begin(Paid.class);
        try (SnapshotStream backup =
                cluster.get(cluster.node("n1").administration().backup())) {
            cluster.restore(Restore.as(GroupId.DEFAULT, VirtualCluster.endpoint("b1")), backup);
        }
        ids = List.of("b1");

        start("b1", sending(Renamed.class), 3);

        cluster.get(cluster.node("b1").propose(Bytes.utf8("{}")));
        roll(Renamed.class, 3);
        assertThatThrownBy(() -> restart("b1", sending(Paid.class), 4)).hasMessageContaining("cents of Paid");
    }

    private static Bytes shape(Codec<?> codec) {
        return Descriptions.of(codec).orElseThrow().shape();
    }

    @Test
    void fieldsAreFoundInsideCollectionsAndAnotherTypeIsNoLoss() {
        Bytes before = shape(JsonCodec.of(new GenericType<Map<String, List<Paid>>>() {}));
        Bytes after = shape(JsonCodec.of(new GenericType<Map<String, Renamed[]>>() {}));

        assertThat(Schema.missingFields(before, after))
                .map(Schema.Missing::toString)
                .containsExactly("the field amount of Renamed, which has gained cents");
        assertThat(Schema.missingFields(shape(JsonCodec.of(Long.class)), shape(JsonCodec.of(Paid.class))))
                .isEmpty();
    }

    @Test
    void protobufFieldMayChangeItsNameButItsNumberIsKeptOrReserved() {
        Bytes before = shape(ProtobufShapeTest.codec("field { name: 'amount' number: 1 type: TYPE_INT64 }"));

        assertThat(List.of(
                        "field { name: 'cents' number: 1 type: TYPE_INT64 }",
                        "reserved_range { start: 1 end: 2 }",
                        "field { name: 'amount' number: 2 type: TYPE_INT64 }"))
                .map(fields -> Schema.missingFields(before, shape(ProtobufShapeTest.codec(fields)))
                        .size())
                .containsExactly(0, 0, 1);
    }
}
