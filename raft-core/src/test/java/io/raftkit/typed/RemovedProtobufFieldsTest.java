package io.raftkit.typed;

import static io.raftkit.typed.ProtobufCodecTest.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.DynamicMessage;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.SchemaProvider;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Checked;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A field is removed from a protobuf command whose {@code oneof} is not set. */
class RemovedProtobufFieldsTest extends Deployments {
    private static final String KEPT = "field { name: 'amount' number: 1 type: TYPE_INT64 }"
            + " field { name: 'next' number: 4 type_name: 'Pay' }"
            + " oneof_decl { name: 'via' } field { name: 'card' number: 2 type: TYPE_INT64 oneof_index: 0 }";
    private static final String PLAIN = "field { name: 'hint' number: 3 type: TYPE_INT64 }";
    private static final String CASE = "field { name: 'cash' number: 3 type: TYPE_INT64 oneof_index: 0 }";
    private static final String RESERVED = "reserved_range { start: 3 end: 4 }";

    /** The amount 100, and the field 3. */
    private static final Bytes PAYMENT = hex("0864 1801");

    private static Version<DynamicMessage> version(String third) {
        return new Version<>(Ledger.protocol(ProtobufShapeTest.codec(KEPT + third)), pay ->
                (Long) pay.getField(pay.getDescriptorForType().findFieldByNumber(1)));
    }

    private void pay(String id, Bytes command) {
        cluster.get(cluster.node(id).propose(command));
    }

    private void beginAlone(String third, boolean savesCheckpoint) {
        ids = List.of("n1");
        if (!savesCheckpoint) {
            settings = builder -> builder.checkpointTimeout(Duration.ZERO);
        }
        startAll(version(third), 1);
        pay("n1", PAYMENT);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "2, true"})
    void onlyMemberReplaysAFieldThatWasOutsideTheOneof(int declared, boolean savesCheckpoint) {
        beginAlone(PLAIN, savesCheckpoint);
        pay("n1", hex("0801 1001 2202 1801")); // the field is in a nested message

        assertThatThrownBy(() -> restart("n1", version(""), declared)).hasMessageContainingAll("Pay.hint", "reserved");
        start("n1", version(RESERVED), declared);
        cluster.awaitLeaderOtherThan("none");

        assertAllHave(101);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void removedCaseIsNotReplayedAsAnEmptyCommand(int declared) {
        beginAlone(CASE, false);

        Throwable failure = catchThrowable(() -> restart("n1", version(""), declared));

        assertThat(failure != null ? failure : cluster.node("n1").failure().orElseThrow())
                .hasStackTraceContaining("Pay has no field 3");
    }

    @Test
    void oldMemberTakesTheFieldUntilTheRolloutEnds() {
        startAll(version(PLAIN), 1);
        restart("n2", version(RESERVED), 2);
        restart("n3", version(RESERVED), 2);

        pay("n1", PAYMENT);

        assertAllHave(100);
    }

    @Test
    void oldMemberRefusesACaseThatAMajorityHasRemoved() {
        startAll(version(CASE), 1);
        restart("n2", version(""), 2);
        restart("n3", version(""), 2);

        assertThatThrownBy(() -> pay("n1", PAYMENT))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("Pay.cash");
    }

    @Test
    void reservedCaseRefusesTheStartUnlessTheMessageConsistsOfItsOneof() {
        beginAlone(CASE, false);
        String card = "oneof_decl { name: 'via' } field { name: 'card' number: 2 type: TYPE_INT64 oneof_index: 0 }";
        var onlyCases = ProtobufShapeTest.codec(card + RESERVED);
        Bytes before = Descriptions.of(ProtobufShapeTest.codec(card + CASE))
                .orElseThrow()
                .shape();

        assertThatThrownBy(() -> restart("n1", version(RESERVED), 2)).hasMessageContainingAll("Pay.cash", "deprecated");
        assertThat(Descriptions.of(onlyCases).orElseThrow().changesSince(before))
                .extracting(Change::kind)
                .containsExactly(Change.Kind.LOST_VALUE);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Descriptions.trustingReserved(onlyCases).check(hex("1801")));
    }

    /** A member of release 0.10.0 would stop at such a command. */
    @Test
    void oldClientsAreServedFromLevelFourOnAlsoDuringALaterRollout() {
        features = Levels.SHAPES;
        startAll(version(RESERVED), 2);
        assertThatThrownBy(() -> pay("n1", PAYMENT)).hasCauseInstanceOf(InvalidRequestException.class);

        features = Levels.EVIDENCE;
        roll(version(RESERVED), 2);
        pay("n1", PAYMENT);
        restart("n3", version(RESERVED + " field { name: 'tip' number: 5 type: TYPE_INT64 }"), 3);
        pay("n3", PAYMENT);
        restartAll(version(RESERVED), 2);

        assertAllHave(200);
    }

    @Test
    void queryOfAnOldClientIsAnswered() {
        var queries = new Queries<>(ProtobufShapeTest.codec(KEPT + RESERVED), Codec.TEXT);

        assertThat(queries.query(PAYMENT).toByteArray()).isEqualTo(hex("0864").toByteArray());
    }

    @Test
    void uncheckedCommandKeepsItsRefusalAtLevelFour() {
        StateMachine machine = version(RESERVED).machine();
        ((SchemaProvider) machine).reachedLevelFour();

        assertThatThrownBy(() -> Answers.result(machine.apply(context(Checked.NO), PAYMENT)))
                .isInstanceOf(InvalidRequestException.class);
        assertThat(Answers.result(machine.apply(context(Checked.YES), PAYMENT))).isEqualTo(Bytes.utf8("100"));
    }

    private static ApplyContext context(Checked checked) {
        return new ApplyContext(1, 1, 1, 0, 1, event -> {}, Levels.NEWEST, checked);
    }
}
