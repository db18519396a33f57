package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.raftkit.shapes.ApplyScope;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An annotation is obeyed, or its type is refused. */
class JsonAnnotationsTest {
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "op")
    sealed interface Change {}

    sealed interface Write extends Change {}

    record Stored(String key) implements Write {}

    /** Jackson names the subtype with its enclosing classes. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    sealed interface Unnamed {
        record Ping() implements Unnamed {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Named.Ping.class, name = "ping"))
    sealed interface Named {
        record Ping() implements Named {}

        @JsonTypeName("pong")
        record Pong() implements Named {}
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void defaultMapperRefusesOtherTagsThanItsOwn(Flavour flavour) {
        for (Class<?> type : List.of(Change.class, Write.class, Unnamed.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> flavour.of(type))
                    .withMessageContainingAll("@JsonTypeInfo", type.getName(), "pass a mapper");
        }
        assertThat(flavour.of(Named.class).encode(new Named.Ping()).toUtf8()).isEqualTo("{\"type\":\"ping\"}");
        assertThat(ApplyScope.run(
                        () -> flavour.of(Change.class).encode(new Stored("a")).toUtf8()))
                .isEqualTo("{\"type\":\"Stored\",\"key\":\"a\"}");
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2_PLAIN_MAPPER", "JACKSON_3_PLAIN_MAPPER"})
    void mapperOfTheApplicationObeysTheTags(Flavour flavour) {
        assertThat(flavour.of(Change.class).encode(new Stored("a")).toUtf8())
                .isEqualTo("{\"op\":\"Stored\",\"key\":\"a\"}");
    }

    record Day(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}

    record Days(@JsonFormat(pattern = "dd.MM.yyyy") List<Optional<LocalDate>> days) {}

    record Iso(@JsonFormat(shape = JsonFormat.Shape.STRING) Optional<Instant> at) {}

    @ParameterizedTest
    @EnumSource
    void formatIsObeyedIfTheMapperHasAModuleAndOtherwiseRefused(Flavour flavour) {
        LocalDate day = LocalDate.of(2020, 1, 2);
        Days days = new Days(List.of(Optional.of(day)));

        if (flavour == Flavour.JACKSON_2_SPRING_MAPPER || flavour == Flavour.JACKSON_3_PLAIN_MAPPER) {
            assertThat(flavour.of(Day.class).encode(new Day(day)).toUtf8()).contains("02.01.2020");
            assertThat(flavour.of(Days.class).encode(days).toUtf8()).contains("02.01.2020");
        } else {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> flavour.of(Day.class).encode(new Day(day)))
                    .withMessageContainingAll("Day.day", "@JsonFormat");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> flavour.of(Days.class).encode(days))
                    .withMessageContainingAll("Days.days", "@JsonFormat");
        }
        assertThat(flavour.of(Iso.class)
                        .encode(new Iso(Optional.of(Instant.EPOCH)))
                        .toUtf8())
                .contains("1970-01-01T00:00:00Z");
    }

    record Count(
            @JsonFormat(shape = JsonFormat.Shape.STRING) Optional<Long> count) {}

    @Test
    void formatInsideAnOptionalIsObeyedByJackson3AndRefusedByJackson2() {
        assertThat(Flavour.JACKSON_3
                        .of(Count.class)
                        .encode(new Count(Optional.of(5L)))
                        .toUtf8())
                .isEqualTo("{\"count\":\"5\"}");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(Count.class))
                .withMessageContainingAll("Count.count", "@JsonFormat");
    }

    record Cents(
            @JsonSerialize(contentUsing = ToStringSerializer.class)
            Optional<Long> cents) {}

    @Test
    void serializerInsideAnOptionalNeedsTheModuleOfJackson2() {
        assertThat(Flavour.JACKSON_2_SPRING_MAPPER
                        .of(Cents.class)
                        .encode(new Cents(Optional.of(5L)))
                        .toUtf8())
                .isEqualTo("{\"cents\":\"5\"}");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(Cents.class))
                .withMessageContaining("Cents.cents");
    }
}
