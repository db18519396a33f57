package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.StoredScope;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The values of maps that another release has written, without a schema. Results and events are read as they are. */
class RenamedFieldsTest {
    private static final String LIMIT = "{'limit':500}";

    record Box<T>(T now) {}

    record Renamed(int max) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(int max) {}

    record Aliased(@JsonAlias("limit") int max) {}

    @JsonIgnoreProperties("limit")
    record Replaced(int max) {}

    record Later(@Since(2) int max) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(@Nullable Integer max) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record SparsePrimitive(int max) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static final class Preset {
        public @Nullable Integer max = 10;

        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public int min = 1;
    }

    record Required(@JsonProperty(required = true) String note) {}

    record Named(String firstName, int max) {}

    record Times(ZoneId zone, ZoneOffset offset, LocalDate day, Duration length, Year year, Month month) {}

    sealed interface Rule {}

    record Cap(int max) implements Rule {}

    private static <T> T read(Codec<T> codec, String json) {
        return StoredScope.read(() -> codec.decodeEarlier(bytes(json)));
    }

    private static Bytes bytes(String json) {
        return Bytes.utf8(json.replace('\'', '"'));
    }

    private static void assertRefused(Codec<?> codec, String json) {
        assertThatIllegalArgumentException()
                .as(json)
                .isThrownBy(() -> read(codec, json))
                .withMessageContaining("@JsonAlias");
    }

    @ParameterizedTest
    @EnumSource
    void aRenameIsRefusedWithBothCures(Flavour flavour) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(flavour.of(Renamed.class), LIMIT))
                .withMessageContainingAll(
                        "Renamed.limit", "max", "@JsonAlias(\"limit\")", "@JsonIgnoreProperties(\"limit\")");
    }

    @ParameterizedTest
    @EnumSource
    void eachCureAlsoWorksBesideAnAddedField(Flavour flavour) {
        for (String json : List.of(LIMIT, "{'limit':500,'added':'text'}")) {
            assertThat(read(flavour.of(Aliased.class), json)).isEqualTo(new Aliased(500));
            assertThat(read(flavour.of(Replaced.class), json)).isEqualTo(new Replaced(0));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void onlyAMissingFieldOfTheSameJsonTypeIsEvidence(Flavour flavour) {
        Map<String, List<Codec<?>>> byValue = Map.of(
                "5",
                List.of(
                        flavour.of(new GenericType<Box<Long>>() {}),
                        flavour.of(new GenericType<Box<BigDecimal>>() {}),
                        flavour.of(new GenericType<Box<Optional<Double>>>() {})),
                "true",
                List.of(flavour.of(new GenericType<Box<Boolean>>() {})),
                "'a'",
                List.of(
                        flavour.of(new GenericType<Box<String>>() {}),
                        flavour.of(new GenericType<Box<UUID>>() {}),
                        flavour.of(new GenericType<Box<Bytes>>() {}),
                        flavour.of(new GenericType<Box<Instant>>() {}),
                        flavour.of(new GenericType<Box<DayOfWeek>>() {})),
                "[1]",
                List.of(
                        flavour.of(new GenericType<Box<List<Integer>>>() {}),
                        flavour.of(new GenericType<Box<Set<Integer>>>() {})),
                "{'max':1}",
                List.of(
                        flavour.of(new GenericType<Box<Renamed>>() {}),
                        flavour.of(new GenericType<Box<Rule>>() {}),
                        flavour.of(new GenericType<Box<Map<String, Integer>>>() {})));

        byValue.forEach((fitting, codecs) -> codecs.forEach(codec -> {
            for (String value : byValue.keySet()) {
                String json = "{'before':" + value + "}";
                if (value.equals(fitting)) {
                    assertRefused(codec, json);
                } else {
                    assertThat(read(codec, json)).isEqualTo(read(codec, "{}"));
                }
            }
        }));
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void aTypeWithItsOwnFormatMatchesAnyValueThatIsSet(Flavour flavour) {
        Codec<Box<URI>> codec = flavour.of(new GenericType<Box<URI>>() {});

        assertRefused(codec, "{'before':'a:b'}");
        for (String unset : List.of("null", "0", "0.0", "0.00", "0E-8", "false", "''", "[]", "{}")) {
            assertThat(read(codec, "{'before':" + unset + "}")).isEqualTo(read(codec, "{}"));
        }
        assertRefused(codec, "{'before':0.01}");
    }

    @ParameterizedTest
    @EnumSource
    void addedAndRemovedFieldsAreRead(Flavour flavour) {
        assertThat(read(flavour.of(Renamed.class), "{'max':1,'limit':500}")).isEqualTo(new Renamed(1));
        assertThat(read(flavour.of(Renamed.class), "{}")).isEqualTo(new Renamed(0));
    }

    @ParameterizedTest
    @EnumSource(names = {"JACKSON_2", "JACKSON_3"})
    void nestedRecordsAreCheckedEachByItself(Flavour flavour) {
        assertRefused(flavour.of(new GenericType<List<Renamed>>() {}), "[{'limit':0},{'limit':500}]");
        Codec<Rule> rules = flavour.of(Rule.class);
        assertRefused(rules, rules.encode(new Cap(500)).toUtf8().replace("max", "limit"));

        assertThat(read(flavour.of(new GenericType<Box<Renamed>>() {}), "{'limit':500,'now':{}}"))
                .isEqualTo(new Box<>(new Renamed(0)));
    }

    @ParameterizedTest
    @EnumSource
    void aFieldThatIsOmittedWhileUnsetIsNoEvidence(Flavour flavour) {
        assertThat(read(flavour.of(Later.class), LIMIT)).isEqualTo(new Later(0));
        assertThat(read(flavour.of(Sparse.class), LIMIT)).isEqualTo(new Sparse(null));
        assertThat(read(flavour.of(Preset.class), LIMIT).max).isEqualTo(10);
        assertThat(read(flavour.of(Preset.class), LIMIT).min).isEqualTo(1);
        assertRefused(flavour.of(SparsePrimitive.class), LIMIT);
    }

    @ParameterizedTest
    @EnumSource
    void aResultMayGainOrLoseAField(Flavour flavour) {
        assertThat(result(flavour.of(Renamed.class), "{'max':1,'limit':500}")).isEqualTo(new Renamed(1));
        assertThat(result(flavour.of(Tolerant.class), "{'max':1,'limit':500}")).isEqualTo(new Tolerant(1));
        assertThat(result(flavour.of(Renamed.class), "{}")).isEqualTo(new Renamed(0));
        assertThat(result(flavour.of(Renamed.class), "{'added':'text'}")).isEqualTo(new Renamed(0));
        assertThat(result(flavour.of(Renamed.class), LIMIT)).isEqualTo(new Renamed(0));
        assertThat(result(flavour.of(Later.class), LIMIT)).isEqualTo(new Later(0));
        assertThat(result(flavour.of(Sparse.class), LIMIT)).isEqualTo(new Sparse(null));
        assertThat(result(flavour.of(Aliased.class), LIMIT)).isEqualTo(new Aliased(500));
        assertThat(result(flavour.of(Replaced.class), LIMIT)).isEqualTo(new Replaced(0));
    }

    @ParameterizedTest
    @EnumSource
    void aClassThatIgnoresUnknownFieldsIsNotChecked(Flavour flavour) {
        assertThat(read(flavour.of(Tolerant.class), LIMIT)).isEqualTo(new Tolerant(0));
        assertThat(read(flavour.of(new GenericType<Box<Tolerant>>() {}), "{'now':" + LIMIT + "}"))
                .isEqualTo(new Box<>(new Tolerant(0)));
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatOmitsNullsMayAddAFieldToAResult(Flavour flavour) {
        assertThat(result(flavour.of(Named.class), "{'max':1,'region':'eu'}").firstName())
                .isNull();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> result(flavour.of(Required.class), "{'region':'eu'}"))
                .withMessageContaining("note");
    }

    private static <T> T result(Codec<T> codec, String json) {
        return new Protocol<>(Codec.TEXT, Codec.TEXT, codec).result(Answers.done(bytes(json)));
    }

    @Test
    void anOldEventDoesNotStopTheFeedAfterItsFieldsWereReplaced() {
        StateMachine publisher = Ledger.protocol(Codec.TEXT).stateMachine(new Ledger<>(any -> 0) {
            @Override
            public Long apply(ApplyContext context, String command) {
                context.publish(bytes(command));
                return 0L;
            }
        });
        try (VirtualCluster cluster = new VirtualCluster()) {
            RaftNode node = cluster.start(
                    "n1",
                    builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                            .stateMachine(publisher));
            var client = Ledger.protocol(Codec.TEXT).client(node);
            cluster.get(client.propose(LIMIT));
            cluster.get(client.propose("{'max':1}"));

            assertThat(cluster.get(client.events(0, JsonCodec.of(Renamed.class)))
                            .value())
                    .containsExactly(new Renamed(0), new Renamed(1));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTimeOfAnyTypeIsNoRenamedFlag(Flavour flavour) {
        assertThat(read(flavour.of(Times.class), "{'before':true}")).isEqualTo(read(flavour.of(Times.class), "{}"));
    }

    @Test
    void theMapperDecidesTheJsonTypeOfATime() {
        Codec<Box<Instant>> codec = JsonCodec.of(
                new GenericType<Box<Instant>>() {}, new ObjectMapper().registerModule(new JavaTimeModule()));

        assertRefused(codec, "{'before':981173106.0}");
        assertThat(read(codec, "{'before':'text'}")).isEqualTo(read(codec, "{}"));
    }

    @Test
    void namesFromBeforeAChangeOfTheMapperAreNoRename() {
        ObjectMapper mapper = new ObjectMapper();
        Codec<Named> codec = JsonCodec.of(Named.class, mapper);
        mapper.setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

        assertThat(read(codec, "{'firstName':'Ann','max':1,'added':2}")).isEqualTo(new Named("Ann", 1));
    }
}
