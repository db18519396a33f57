package io.raftkit.typed.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.raftkit.model.Bytes;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Since;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain records are parsed once, with the same outcome as after a check of their syntax and depth. */
class SinglePassTest {
    private static final String LONG = "x".repeat(1200);

    private final AtomicInteger parsers = new AtomicInteger();

    enum Side {
        BUY
    }

    sealed interface Command {}

    record Put(String value) implements Command {
        Put {
            if ("error".equals(value)) {
                throw new AssertionError(value);
            }
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // compared as JSON
    record Order(
            byte[] id,
            Side side,
            Map<String, List<Double>> sums,
            Instant at,
            @Since(2) long n,
            Command next) implements Command {}

    record Raw(@JsonRawValue String json) {}

    record Custom(@JsonDeserialize String text) {}

    record Outer(List<Custom> all) {}

    record Untyped(Object any) {}

    record Settable(int count) {
        public void setOther(Custom other) {}
    }

    @SuppressWarnings("serial") // never serialized
    private final class Counting extends JsonFactory {
        @Override
        public JsonFactory copy() {
            return new Counting();
        }

        @Override
        public JsonParser createParser(InputStream in) throws IOException {
            parsers.incrementAndGet();
            return super.createParser(in);
        }
    }

    private int parsersOf(Runnable use) {
        use.run();
        parsers.set(0);
        use.run();
        return parsers.get();
    }

    @Test
    void recordIsNotReadBackWhenItIsEncoded() {
        Codec<Put> codec = JsonCodec.of(Put.class, new ObjectMapper(new Counting()));
        assertThat(parsersOf(() -> codec.encode(new Put("short")))).isZero();
    }

    @Test
    void onlyTheStandardMapperParsesALongRecordOnce() {
        Mapper mapper = Jackson2Mapper.of(new ObjectMapper(new Counting()));
        Codec<Put> standard = MappedCodec.standard(Put.class, mapper);
        Codec<Put> custom = MappedCodec.custom(Put.class, mapper);
        Bytes encoded = standard.encode(new Put(LONG));
        assertThat(parsersOf(() -> standard.encode(new Put(LONG)))).isZero();
        assertThat(parsersOf(() -> standard.check(encoded))).isOne();
        assertThat(parsersOf(() -> standard.decode(encoded))).isOne();
        assertThat(parsersOf(() -> custom.decode(encoded))).isEqualTo(2);
    }

    @Test
    void commandWithDecimalsAndManyObjectsIsCheckedInOnePass() {
        record Line(int count, BigDecimal price) {}
        record Priced(List<Line> lines) {}
        Codec<Priced> codec = MappedCodec.standard(Priced.class, Jackson2Mapper.of(new ObjectMapper(new Counting())));
        Bytes encoded = codec.encode(new Priced(Collections.nCopies(200, new Line(1, new BigDecimal("19.90")))));
        assertThat(parsersOf(() -> codec.check(encoded))).isOne();
        assertThat(parsersOf(() -> codec.decode(encoded))).isOne();
    }

    @Test
    void typesThatMayReachCodeOfTheApplicationAreNotPlain() {
        assertThat(List.<Type>of(Outer.class, Untyped.class, Settable.class)).noneMatch(PlainTypes::isReadPlainly);
        assertThat(PlainTypes.isReadPlainly(Command.class)).isTrue();
        assertThat(PlainTypes.isWrittenPlainly(Command.class)).isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(Raw.class).encode(new Raw(LONG)));
    }

    @Test
    void loweredLimitsOfJacksonStillRefuseAValue() {
        JsonFactory limited = JsonFactory.builder()
                .streamReadConstraints(
                        StreamReadConstraints.builder().maxNameLength(4).build())
                .build();
        Codec<Put> codec = MappedCodec.standard(Put.class, Jackson2Mapper.of(new ObjectMapper(limited)));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(new Put(LONG)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("full")
    void damagedCommandsHaveTheSameOutcomeInOnePassAsInTwo(int jackson) {
        Mapper mapper = jackson == 2 ? Jackson2Mapper.standard(Command.class) : Jackson3Mapper.standard(Command.class);
        Format<Command> once = new Format<>(Command.class, mapper, Additions.ALL, true);
        Format<Command> twice = new Format<>(Command.class, mapper, Additions.ALL, false);
        String valid = """
            {"type":"Order","id":"AAAA AA==","side":"BUY","sums":{"é":[1.5,-2e3,null]}, "n": 10,"old":[true],\
            "at":"2020-01-01T00:00:00Z","next":{"value":"€😀\\n\\u0041","type":"Put"}}""";
        assertThat(outcome(once, Bytes.utf8(valid))).startsWith("2 {");
        for (String text : List.of(
                valid.replace("A A", "A\nA"),
                valid.replace("true", "[".repeat(99) + "]".repeat(99)),
                valid.replace("true", "[".repeat(99) + "]".repeat(99)).replace("u0041", "ud83d"),
                "{\"type\":\"Put\",\"value\":\"error\"}" + LONG)) {
            assertThat(outcome(once, Bytes.utf8(text))).startsWith("not a").isEqualTo(outcome(twice, Bytes.utf8(text)));
        }
        Random random = new Random(1);
        String syntax = "{}[]\",:\\ +-.0e/'";
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = Bytes.utf8(valid).toByteArray();
            for (int changes = 0; changes <= i % 2; changes++) {
                bytes[random.nextInt(bytes.length)] = (byte)
                        (random.nextBoolean() ? random.nextInt() : syntax.charAt(random.nextInt(syntax.length())));
            }
            Bytes damaged = Bytes.wrap(bytes);
            assertThat(outcome(once, damaged)).as(damaged::toUtf8).isEqualTo(outcome(twice, damaged));
        }
    }

    private static String outcome(Format<Command> format, Bytes encoded) {
        try {
            Format.Read<Command> read = format.read(encoded, true);
            return read.version() + " " + format.encode(read.value()).toUtf8();
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
