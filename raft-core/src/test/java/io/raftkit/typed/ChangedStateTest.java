package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.fixtures.Holder;
import io.raftkit.shapes.Change;
import io.raftkit.shapes.Described;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Snapshots of a declared state while version 2 runs and version 1 is in force. */
@SuppressWarnings({"NullAway", "NullOptional"}) // as users write them
class ChangedStateTest {
    private static final SnapshotScope WITHOUT_SHAPES = new SnapshotScope(1, 2, Map.of());

    record First(long count) {}

    enum Level {
        LOW,
        HIGH
    }

    sealed interface Job {
        record Mail() implements Job {}
    }

    sealed interface RenamedJob {
        record Letter() implements RenamedJob {}
    }

    private final Holder<First> first = new Holder<>(new First(5));

    private static Described type(Holder<?> holder) {
        return DeclaredStateMachine.typeOf(holder).orElseThrow();
    }

    private static String writeFor(Holder<?> old, Holder<?> writer) throws IOException {
        return new SnapshotScope(1, 2, Map.of(type(writer), type(old).shape())).run(writer::write);
    }

    private static void assertConflict(Holder<?> old, Holder<?> now, String remedy) {
        assertThat(type(now).changesSince(type(old).shape()))
                .anyMatch(change ->
                        change.kind() == Change.Kind.CONFLICT && change.text().contains(remedy));
        assertThatThrownBy(() -> WITHOUT_SHAPES.run(() -> now.read(old.write())))
                .hasMessageContaining(remedy);
    }

    @Test
    void additionsAreLeftOutAndComeBackAsAReplayWouldHaveThem() throws IOException {
        record Second(long count, List<String> notes, long limit) {}
        Holder<Second> second = new Holder<>(new Second(0, null, 100)).set(new Second(5, List.of(), 100));

        assertThat(writeFor(first, second)).isEqualTo(first.write());
        assertThat(second.read(first.write())).isEqualTo(new Second(5, List.of(), 100));
        assertThatThrownBy(() -> writeFor(first, second.set(new Second(5, List.of("used"), 100))))
                .hasMessageContainingAll("Second.notes", "context.applicationVersion()");
    }

    @Test
    void sinceStandsInForAShapeThatIsNotRecorded() throws IOException {
        record Second(
                long count, @Since(2) String unit, @Since(2) Map<String, Long> parts) {
            Second {
                unit = unit == null ? "EUR" : unit;
            }
        }
        var second = new Holder<List<Second>>(List.of(new Second(5, null, null))) {};

        assertThat(WITHOUT_SHAPES.run(second::write)).isEqualTo("[{\"count\":5}]");
        assertThat(WITHOUT_SHAPES.run(second::roundTrip)).containsExactly(new Second(5, "EUR", Map.of()));
        second.set(List.of(new Second(5, "USD", null)));
        assertThatThrownBy(() -> WITHOUT_SHAPES.run(second::write)).hasMessageContaining("Second.unit");
        assertThat(new SnapshotScope(2, 2, Map.of()).run(second::write)).contains("USD");
    }

    @Test
    void widerTypesAreWrittenOnlyWithValuesOfTheNarrowOnes() throws IOException {
        enum More {
            LOW,
            HIGH,
            TOP
        }
        record Narrow(int number, Set<Level> levels, Level text) {}
        record Wide(Double number, List<More> levels, String text) {}
        Holder<Narrow> old = new Holder<>(new Narrow(10_000_000, Set.of(Level.LOW), Level.HIGH));
        Holder<Wide> wide = new Holder<>(new Wide(1e7, List.of(More.LOW), "HIGH"));

        assertThat(writeFor(old, wide)).isEqualTo(old.write());
        for (Wide early : List.of(
                new Wide(0.5, null, null),
                new Wide(1e10, null, null),
                new Wide(null, null, null),
                new Wide(1.0, List.of(More.TOP), null),
                new Wide(1.0, List.of(More.LOW, More.LOW), null),
                new Wide(1.0, null, "other"))) {
            assertThatThrownBy(() -> writeFor(old, wide.set(early)), "%s", early)
                    .hasMessageContainingAll("the field Wide.", "context.applicationVersion()");
        }
    }

    @Test
    void renamesAndChangedTypesAreRefusedWithAndWithoutShapes() {
        record Renamed(long total) {}
        record Retyped(String count) {}
        enum Other {
            LOW,
            TOP
        }

        assertConflict(first, new Holder<>(new Renamed(0)), "@JsonProperty(\"count\")");
        assertConflict(first.set(new First(0)), new Holder<>(new Renamed(7)), "@JsonProperty(\"count\")");
        assertConflict(first, new Holder<>(new Retyped("")), "Retyped.count");
        assertConflict(new Holder<Level>(Level.HIGH) {}, new Holder<Other>(Other.LOW) {}, "@JsonProperty(\"HIGH\")");
        assertConflict(
                new Holder<Job>(new Job.Mail()) {},
                new Holder<RenamedJob>(new RenamedJob.Letter()) {},
                "@JsonTypeName(\"Mail\")");
    }

    @Test
    void aliasIsWrittenUntilTheNewNameIsInForce() throws IOException {
        record Renamed(@JsonAlias("count") long total) {}
        Holder<Renamed> renamed = new Holder<>(new Renamed(0));

        assertThat(renamed.read(first.write()).total()).isEqualTo(5);
        assertThat(writeFor(first, renamed)).isEqualTo(first.write());
        assertThat(WITHOUT_SHAPES.run(renamed::write)).isEqualTo(first.write());
        assertThat(writeFor(renamed, renamed)).isEqualTo("{\"total\":5}");
    }

    @Test
    void unknownFieldCountsAsRemovedOnlyByAHigherVersionOrAnAnnotation() throws IOException {
        @JsonIgnoreProperties("memo")
        record Replaced(long count, long bonus) {}
        String snapshot = "{\"memo\":{\"a\":[\"]\"]},\"count\":7}";
        SnapshotScope sameVersion = new SnapshotScope(1, 1, Map.of());

        assertThat(WITHOUT_SHAPES.run(() -> first.read(snapshot))).isEqualTo(new First(7));
        assertThatThrownBy(() -> sameVersion.run(() -> first.read(snapshot))).hasMessageContaining("First.memo");
        assertThat(sameVersion.run(() -> new Holder<>(new Replaced(0, 0)).read(snapshot)))
                .isEqualTo(new Replaced(7, 0));
    }

    @Test
    @SuppressWarnings("unchecked")
    void wrapperThatHidesTheShapeIsARisk() {
        var wrapper = (TypedStateMachine<String, String, String>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TypedStateMachine.class},
                (proxy, method, arguments) -> method.invoke(first, arguments));
        StateMachine machine = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT).stateMachine(wrapper);

        machine.capture().close();

        assertThat(RiskSource.of(machine)).singleElement().asString().contains("wraps a DeclaredStateMachine");
    }

    @Test
    void movedFieldIsLostAndMergedFieldsAreAConflict() {
        record Empty() {}
        record Before(First one, Empty other) {}
        record Moved(Empty one, First other) {}
        record Two(long count, long total) {}
        record Merged(@JsonAlias("count") long total) {}

        assertThat(type(new Holder<>(new Moved(null, null)))
                        .changesSince(type(new Holder<>(new Before(null, null))).shape()))
                .contains(new Change(Change.Kind.LOST_FIELD, "the field Empty.count"));
        assertThat(type(new Holder<>(new Merged(0)))
                        .changesSince(type(new Holder<>(new Two(0, 0))).shape()))
                .anyMatch(change -> change.kind() == Change.Kind.CONFLICT);
    }

    @Test
    void addedCollectionsGetTheDefaultsOfTheirConstructor() throws IOException {
        record Second(long count, Set<String> roles, Optional<String> unit, List<String> notes) {
            Second {
                roles = roles == null ? Set.of("d", "c", "b", "a") : roles;
                unit = Objects.requireNonNullElse(unit, Optional.of("EUR"));
                notes = List.copyOf(notes);
            }
        }
        var second = new Holder<List<Second>>(List.of(new Second(5, null, null, List.of()))) {};
        String replayed = second.get().toString();
        List<Second> emptied = List.of(new Second(5, Set.of(), Optional.empty(), List.of()));

        assertThat(second.read("[{\"count\":5}]")).hasToString(replayed);
        assertThat(second.set(emptied).roundTrip()).isEqualTo(emptied);
    }

    @Test
    void fieldThatIsAddedWithoutAHigherVersionKeepsItsInitialValue() throws IOException {
        record Second(long count, @Since(1) long limit) {}
        Holder<Second> second = new Holder<>(new Second(5, 100));
        SnapshotScope scope =
                new SnapshotScope(1, 1, Map.of(type(second), type(first).shape()));

        assertThat(scope.run(second::roundTrip)).isEqualTo(new Second(5, 100));
    }
}
