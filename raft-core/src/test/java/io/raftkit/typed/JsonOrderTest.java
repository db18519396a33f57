package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.MapType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The JDK's randomly ordered collections give the same bytes in every JVM. */
class JsonOrderTest {
    private static final List<String> NAMES = List.of("alice", "bob", "carol", "dave", "erin", "frank", "grace");
    private static final Map<String, Integer> SCORES =
            NAMES.stream().collect(Collectors.toUnmodifiableMap(name -> name, String::length));

    sealed interface Member {
        record Team(Set<String> names) implements Member {}
    }

    record Report(Map<String, Integer> scores, List<Set<String>> groups, Object any) {}

    record Annotated(
            @JsonIgnoreProperties("b") Map<String, Integer> some,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> none) {}

    @ParameterizedTest
    @EnumSource
    void randomlyOrderedCollectionsAreSortedAtAnyDepth(Flavour flavour) {
        Codec<Report> reports = flavour.of(Report.class);
        Codec<Map<String, Integer>> maps = flavour.of(new GenericType<Map<String, Integer>>() {});
        Map<String, Integer> sorted = new TreeMap<>(SCORES);

        assertThat(maps.encode(SCORES)).isEqualTo(maps.encode(sorted));
        assertThat(reports.encode(new Report(SCORES, List.of(Set.copyOf(NAMES)), SCORES.entrySet())))
                .isEqualTo(reports.encode(new Report(sorted, List.of(new TreeSet<>(NAMES)), sorted.entrySet())));
    }

    @ParameterizedTest
    @EnumSource
    void recordsAreSortedByTheirContentAndKeepTheirTypeNames(Flavour flavour) {
        Codec<Set<Member>> codec = flavour.of(new GenericType<Set<Member>>() {});
        Member middle = new Member.Team(Set.of("m"));
        Set<Member> one = Set.of(new Member.Team(Set.of("a", "z")), middle);
        Set<Member> other = Set.of(middle, new Member.Team(Set.of("z", "a")));

        assertThat(codec.encode(one)).isEqualTo(codec.encode(other));
        assertThat(codec.decode(codec.encode(one))).isEqualTo(one);
    }

    @ParameterizedTest
    @EnumSource
    void otherCollectionsAndCommandsKeepTheirOrder(Flavour flavour) {
        Codec<Set<String>> codec = flavour.of(new GenericType<Set<String>>() {});
        Set<String> random = Set.copyOf(NAMES);

        assertThat(codec.decode(codec.encode(new LinkedHashSet<>(List.of("b", "a")))))
                .containsExactly("b", "a");
        assertThat(codec.decode(new Protocol<>(codec, codec, codec).command(random)))
                .containsExactlyElementsOf(random);
    }

    @ParameterizedTest
    @EnumSource
    void annotationsStillApply(Flavour flavour) {
        Annotated value = new Annotated(Map.of("c", 3, "b", 2, "a", 1), Set.of());

        assertThat(flavour.of(Annotated.class).encode(value).toUtf8()).isEqualTo("{\"some\":{\"a\":1,\"c\":3}}");
    }

    @Test
    @SuppressWarnings("serial") // never serialized
    void modifierOfTheApplicationStillGetsJacksonsSerializer() {
        List<Object> seen = new ArrayList<>();
        SimpleModule module = new SimpleModule().setSerializerModifier(new BeanSerializerModifier() {
            @Override
            public JsonSerializer<?> modifyMapSerializer(
                    SerializationConfig config, MapType type, BeanDescription description, JsonSerializer<?> writer) {
                seen.add(writer);
                return writer;
            }
        });
        var codec = JsonCodec.of(new GenericType<Map<String, Integer>>() {}, new ObjectMapper().registerModule(module));

        assertThat(codec.decode(codec.encode(SCORES)).keySet()).containsExactlyElementsOf(NAMES);
        assertThat(seen).isNotEmpty().hasOnlyElementsOfType(MapSerializer.class);
    }
}
