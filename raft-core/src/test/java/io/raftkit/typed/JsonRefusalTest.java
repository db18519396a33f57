package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.raftkit.model.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Types that a JSON codec refuses when it is created, and values that it refuses later. */
class JsonRefusalTest {
    sealed interface Twins {
        sealed interface Accounts extends Twins {
            record Close(String id) implements Accounts {}
        }

        sealed interface Doors extends Twins {
            record Close(String id) implements Doors {}
        }
    }

    sealed interface Renamed {}

    interface Accounts {
        record Close(String id) implements Renamed {}
    }

    interface Doors {
        @JsonTypeName("CloseDoor")
        record Close(String id) implements Renamed {}
    }

    @ParameterizedTest
    @EnumSource
    void twoRecordsWithOneSimpleNameNeedAnotherName(Flavour flavour) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> flavour.of(Twins.class))
                .withMessageContainingAll("Accounts$Close", "Doors$Close", "@JsonTypeName");

        Codec<Renamed> codec = flavour.of(Renamed.class);
        for (Renamed value : List.of(new Accounts.Close("a"), new Doors.Close("a"))) {
            assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        }
    }

    record Job(List<Runnable> steps) {}

    sealed interface Open {
        non-sealed interface Plugin extends Open {}
    }

    record Step(int number) implements Runnable, Open.Plugin {
        @Override
        public void run() {}
    }

    record Id(String value) {}

    record Keyed(Map<Id, Long> sums) {}

    record Cell(int row, int column) {}

    record Sheet(Map<Cell, Long> sums) {}

    record Twice(Optional<Optional<String>> value) {}

    static final class Secret {
        final int first;
        final int second;

        Secret(int first, int second) {
            this.first = first;
            this.second = second;
        }
    }

    sealed interface Hiding {
        record Hide(Secret secret) implements Hiding {}
    }

    @ParameterizedTest
    @EnumSource
    void valuesThatCannotBeReadBackAreRefusedWithTheirField(Flavour flavour) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> flavour.of(Job.class).encode(new Job(List.of(new Step(1)))))
                .withMessageContainingAll("Job.steps", "Runnable", "sealed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> flavour.of(Open.class).encode(new Step(1)))
                .withMessageContainingAll("Plugin", "sealed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> flavour.of(Hiding.class).encode(new Hiding.Hide(new Secret(1, 2))))
                .withMessageContainingAll("Hide.secret", "Secret");
        // At the first use if the mapper can still get a module for the key.
        assertThatRuntimeException()
                .isThrownBy(() -> flavour.of(Sheet.class).encode(new Sheet(Map.of())))
                .withMessageContainingAll("Sheet", "Key", "Cell");
    }

    static final class Marker {}

    @Test
    void classWithoutFieldsIsRefusedOnlyIfTheMapperWouldNotWriteIt() {
        refuses(Flavour.JACKSON_2, Marker.class, "Marker");
        refuses(Flavour.JACKSON_3, Marker.class, "Marker");

        ObjectMapper lenient = new ObjectMapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
        assertThat(JsonCodec.of(Marker.class, lenient).encode(new Marker())).isEqualTo(Bytes.utf8("{}"));
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_2_PLAIN_MAPPER", "JACKSON_3"})
    void optionalOfAnOptionalIsRefusedUnlessTheMapperReadsItByItself(Flavour flavour) {
        refuses(flavour, Twice.class, "Twice.value", "Optional");
        assertThat(Flavour.JACKSON_2_SPRING_MAPPER.of(Twice.class).decode(Bytes.utf8("{\"value\":\"a\"}")))
                .isEqualTo(new Twice(Optional.of(Optional.of("a"))));
    }

    @ParameterizedTest
    @EnumSource
    void keyThatWouldComeBackChangedIsReadButNotWritten(Flavour flavour) {
        Codec<Keyed> codec = flavour.of(Keyed.class);
        Keyed keyed = new Keyed(Map.of(new Id("a"), 1L));

        assertThat(codec.decode(Bytes.utf8("{\"sums\":{\"a\":1}}"))).isEqualTo(keyed);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(keyed))
                .withMessageContainingAll("Keyed.sums", "@JsonValue");
    }

    record Idle(
            @JsonDeserialize @tools.jackson.databind.annotation.JsonDeserialize
            List<Runnable> steps) {}

    @ParameterizedTest
    @EnumSource
    void annotationExemptsAFieldThatIsAlwaysEmpty(Flavour flavour) {
        Codec<Idle> codec = flavour.of(Idle.class);

        assertThat(codec.decode(codec.encode(new Idle(List.of()))).steps()).isEmpty();
    }

    private static void refuses(Flavour flavour, Class<?> type, String... words) {
        assertThatIllegalArgumentException().isThrownBy(() -> flavour.of(type)).withMessageContainingAll(words);
    }

    sealed interface Command {
        record Ping() implements Command {}

        record Once(Command inner) implements Command {}

        record All(List<Command> commands) implements Command {}

        record Deposit(long amount, Instant at) implements Command {
            public Deposit {
                if (amount < 0) {
                    throw new ArithmeticException("the amount is negative");
                }
            }
        }
    }

    private static Bytes nested(int depth) {
        return Bytes.utf8(
                "{\"type\":\"Once\",\"inner\":".repeat(depth - 1) + "{\"type\":\"Ping\"}" + "}".repeat(depth - 1));
    }

    @ParameterizedTest
    @EnumSource
    void commandsNestAtMostAHundredDeep(Flavour flavour) {
        Codec<Command> codec = flavour.of(Command.class);
        Command deepest = codec.decode(nested(100));
        assertThat(codec.encode(deepest)).isEqualTo(nested(100));

        for (Bytes encoded : List.of(nested(101), nested(990), Bytes.utf8("[".repeat(100_000)))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.check(encoded))
                    .withMessageContaining("100 deep");
            assertThatIllegalArgumentException().isThrownBy(() -> Flavour.earlierCommand(codec, encoded));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.check(codec.encode(new Command.Once(deepest))))
                .withMessageContaining("100 deep");
        List<Command> cycle = new ArrayList<>();
        cycle.add(new Command.All(cycle));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(cycle.get(0)))
                .withMessageContaining("100 deep");
    }

    @ParameterizedTest
    @EnumSource
    void errorsNameTypeAndField(Flavour flavour) {
        Codec<Command> codec = flavour.of(Command.class);
        Map.of(
                        "{'type':'Once','inner':{'type':'Deposit','amount':'much'}}",
                        "Deposit.amount",
                        "{'type':'Deposit','at':'noon'}",
                        "Deposit.at",
                        "{'type':'Deposit','note':'" + "x".repeat(9_000) + "'}",
                        "Deposit has no field \"note\"",
                        "{'type':'Ping','" + "x".repeat(9_000) + "':1}",
                        "Ping has no field",
                        "{'type':'Deposit','amount':-1}",
                        "the amount is negative",
                        "{'type':'Rob'}",
                        "Rob",
                        "{'type':'Ping'} 1",
                        "Trailing",
                        "null",
                        "null",
                        "",
                        "end-of-input")
                .forEach((json, words) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Flavour.command(codec, Bytes.utf8(json.replace('\'', '"'))))
                        .withMessageStartingWith("not a Command as JSON: ")
                        .withMessageContaining(words)
                        .matches(e -> String.valueOf(e.getMessage()).length() < 1_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void keyThatJacksonWouldNotReadIsNotWritten(Flavour flavour) {
        Codec<Map<String, Long>> codec = flavour.of(new GenericType<Map<String, Long>>() {});

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(Map.of("k".repeat(60_000), 1L)))
                .withMessageContaining("50000");
    }
}
