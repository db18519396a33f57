package io.raftkit.typed;

import static io.raftkit.shapes.Change.Kind.ADDITION;
import static io.raftkit.shapes.Change.Kind.CONFLICT;
import static io.raftkit.shapes.Change.Kind.IGNORED_FIELD;
import static io.raftkit.shapes.Change.Kind.LOST_FIELD;
import static io.raftkit.shapes.Change.Kind.LOST_VALUE;
import static io.raftkit.typed.JsonChangeTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.Described;
import java.time.Month;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The shapes of types as JSON, and their differences. */
@Tag("full")
class JsonShapeTest {
    record Deposit(String account, int amount) {}

    record Reordered(int amount, Optional<String> account) {}

    record Renamed(String account, int cents) {}

    record Kept(String account, @JsonProperty("amount") int cents) {}

    record Aliased(String account, @JsonAlias("amount") int cents) {}

    @JsonIgnoreProperties("amount")
    record Replaced(String account, int cents) {}

    record Shorter(String account) {
        public boolean isEmpty() {
            return account.isEmpty();
        }
    }

    record Wider(String account, long amount) {}

    record Demanding(
            String account, @JsonProperty(required = true) int amount) {}

    enum Colour {
        RED,
        GREEN
    }

    enum Hue {
        @JsonAlias("RED")
        ROSE,
        BLUE
    }

    sealed interface Old {
        record Paint(String type, Map<Colour, Long> stock) implements Old {}

        record Batch(List<Old> all) implements Old {}

        record Close() implements Old {}
    }

    sealed interface New {
        record Paint(String type, Map<Hue, Long> stock) implements New {}

        record Batch(List<New> all) implements New {}

        record Shut() implements New {}
    }

    private static Described described(Codec<?> codec) {
        return Descriptions.of(codec).orElseThrow();
    }

    private static List<Change.Kind> kinds(Described earlier, Codec<?> later) {
        return described(later).changesSince(earlier.shape()).stream()
                .map(Change::kind)
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void recordsAreComparedByTheirJson(Flavour flavour) {
        Described old = described(JsonCodec.of(Deposit.class));
        Map.of(
                        Reordered.class,
                        List.of(),
                        Kept.class,
                        List.of(),
                        Renamed.class,
                        List.of(ADDITION, CONFLICT),
                        Aliased.class,
                        List.of(ADDITION),
                        Replaced.class,
                        List.of(ADDITION, IGNORED_FIELD),
                        Shorter.class,
                        List.of(LOST_FIELD),
                        Wider.class,
                        List.of(ADDITION),
                        Demanding.class,
                        List.of(LOST_VALUE),
                        Old.class,
                        List.of(CONFLICT))
                .forEach((type, expected) -> {
                    Codec<?> codec = flavour.of(type);
                    assertThat(kinds(old, codec)).as("%s", type).isEqualTo(expected);
                    assertThat(described(codec).shape())
                            .as("%s", type)
                            .isEqualTo(described(JsonCodec.of(type)).shape());
                });
        assertThat(described(flavour.of(Renamed.class))
                        .changesSince(old.shape())
                        .get(1)
                        .text())
                .containsSubsequence("@JsonProperty", "@JsonAlias", "refused during the upgrade")
                .contains("Renamed.amount", "cents", "@JsonAlias(\"amount\")", "@JsonIgnoreProperties(\"amount\")");
    }

    @ParameterizedTest
    @EnumSource
    void subtypesAndConstantsAreFoundInRecursiveTypes(Flavour flavour) {
        Described old = described(flavour.of(Old.class));
        Described now = described(flavour.of(New.class));

        assertThat(now.changesSince(old.shape()))
                .containsExactlyInAnyOrder(
                        new Change(ADDITION, "the type Shut of New"),
                        new Change(LOST_VALUE, "the type Close of New"),
                        new Change(ADDITION, "the constant Hue.ROSE"),
                        new Change(ADDITION, "the constant Hue.BLUE"),
                        new Change(LOST_VALUE, "the constant Hue.GREEN"));
        assertThat(now.lossAt(json("{'type':'Paint','type':'oil','stock':{'RED':1}}"), old.shape()))
                .isEmpty();
        assertThat(now.lossAt(json("{'stock':{'BLUE':1},'type':'Paint'}"), old.shape()))
                .contains(new Change(LOST_VALUE, "the constant Hue.BLUE"));
        assertThat(now.lossAt(json("{'type':'Batch','a':1,'all':[{'type':'Close'}]}"), now.shape()))
                .contains(new Change(LOST_VALUE, "the type Close of New"));
    }

    @ParameterizedTest
    @EnumSource
    void aValueHasALossExactlyIfTheReaderRefusesIt(Flavour flavour) {
        Described door = described(flavour.of(Wider.class));
        for (Class<?> type : List.of(Deposit.class, Aliased.class, Replaced.class, Shorter.class, Demanding.class)) {
            Codec<?> codec = flavour.of(type);
            Described reader = described(codec);
            for (String text : List.of(
                    "{}",
                    "{'amount':1}",
                    "{'amount':null}",
                    "{'amount':'1'}",
                    "{'amount':5.99}",
                    "{'amount':2147483648}",
                    "{'amount':-2147483648}",
                    "{'cents':1}",
                    "{'empty':true}",
                    "{'a':null}",
                    "{'a':[]}",
                    "[]")) {
                boolean isRefused = catchThrowable(() -> Flavour.command(codec, json(text))) != null;
                for (Described asked : List.of(door, reader)) {
                    assertThat(asked.lossAt(json(text), reader.shape())
                                    .filter(loss -> loss.kind() != IGNORED_FIELD)
                                    .isPresent())
                            .as("%s at %s", type, text)
                            .isEqualTo(isRefused);
                }
            }
        }
    }

    record Box<T>(T value) {}

    record Sparse(String account, @Since(2) int amount) {}

    record Boxed(String account, Integer amount) {}

    @ParameterizedTest
    @EnumSource
    void widerTypeIsAnAdditionWhoseNewValuesTheOldReaderLoses(Flavour flavour) {
        widens(flavour.of(Deposit.class), flavour.of(Boxed.class), "{'amount':0}", "{}");
        widens(flavour.of(int[].class), flavour.of(double[].class), "[5.0]", "[5.5]");
        widens(flavour.of(Colour.class), flavour.of(String.class), "'RED'", "'TEAL'");
        widens(
                flavour.of(new GenericType<Box<Set<Long>>>() {}),
                flavour.of(new GenericType<Box<List<Long>>>() {}),
                "{'value':[1,2]}",
                "{'value':[1,1]}");
        assertThat(kinds(described(flavour.of(Sparse.class)), flavour.of(Boxed.class)))
                .as("0 was not written")
                .containsExactly(CONFLICT);
    }

    private static void widens(Codec<?> narrow, Codec<?> wide, String common, String beyond) {
        Described old = described(narrow);
        Described now = described(wide);
        assertThat(kinds(old, wide)).containsExactly(ADDITION);
        assertThat(kinds(now, narrow)).containsExactly(CONFLICT);
        assertThat(now.lossAt(json(common), old.shape())).isEmpty();
        assertThat(now.lossAt(json(beyond), old.shape()).map(Change::kind)).contains(LOST_VALUE);
    }

    @Test
    void partWithADeserializerOfItsOwnNeverConflicts() {
        Described old = described(JsonCodec.of(new GenericType<Box<String>>() {}));

        assertThat(kinds(old, JsonCodec.of(new GenericType<Box<JsonDifferentialTest.Money>>() {})))
                .isEmpty();
        assertThat(Descriptions.of(Codec.TEXT)).isEmpty();
        assertThat(Descriptions.of(Flavour.JACKSON_2_PLAIN_MAPPER.of(Runnable.class)))
                .isEmpty();
    }

    @Test
    void bothJacksonsGiveTheSameBytes() {
        // The annotations of jackson-databind count for only one of them.
        Set<Class<?>> different = Set.of(JsonDifferentialTest.Deserializers.class, JsonDifferentialTest.Named.class);
        Stream<Class<?>> types = Stream.concat(
                JsonDifferentialTest.values().map(Object::getClass),
                Stream.of(JsonChangeTest.New.class, JsonChangeTest.Made.class, Month.class, byte[].class));
        assertThat(types.filter(type -> !different.contains(type)))
                .allSatisfy(type -> assertThat(
                                described(Flavour.JACKSON_3.of(type)).shape().toUtf8())
                        .isEqualTo(described(JsonCodec.of(type)).shape().toUtf8()));
    }

    @Test
    void storedFormStaysTheSame() {
        assertThat(described(JsonCodec.of(int[].class)).shape())
                .isEqualTo(ProtobufCodecTest.hex(
                        "01 00000002 05 00044c697374 0000 00000001 0007636f6e74656e74 00 00000001 0000"
                                + " 01 0003696e74 0003696e74 00000000"));
    }

    @Test
    void fieldThatMovesIntoANestedRecordIsLost() {
        record Before(int amount, Shorter details) {}
        record After(Deposit details) {}

        assertThat(kinds(described(JsonCodec.of(Before.class)), JsonCodec.of(After.class)))
                .containsOnly(LOST_FIELD, ADDITION);
    }
}
