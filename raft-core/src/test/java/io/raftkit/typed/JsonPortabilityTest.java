package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.raftkit.model.Bytes;
import io.raftkit.typed.json.Jackson3Mapper;
import io.raftkit.typed.json.MappedCodec;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Month;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The default mappers of both Jacksons read what the other has written, or the type is refused. */
class JsonPortabilityTest {
    record OnComponent(
            @JsonSerialize(using = ToStringSerializer.class) long cents) {}

    static final class OnParameter {
        public final List<String> names;

        @JsonCreator
        OnParameter(@JsonProperty("names") @JsonDeserialize(as = ArrayList.class) List<String> names) {
            this.names = names;
        }
    }

    interface Priced {
        @JsonSerialize(using = ToStringSerializer.class)
        long cents();
    }

    record OnInterface(long cents) implements Priced {}

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonSerialize(using = ToStringSerializer.class)
    @interface AsText {}

    record InBundle(@AsText long cents) {}

    sealed interface Nested {
        record Order(Optional<List<OnComponent>> prices) implements Nested {}
    }

    record WithTree(JsonNode tree) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record OnlySecond(String firstName) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @tools.jackson.databind.annotation.JsonNaming(
            tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    record ForBoth(String firstName) {}

    static final class Capitals {
        private String address = "a";

        public String getURL() {
            return address;
        }

        public void setURL(String value) {
            address = value;
        }
    }

    static final class SmallLetter {
        public int y;
        private int xCoord;

        public int getxCoord() {
            return xCoord;
        }

        public void setxCoord(int value) {
            xCoord = value;
        }
    }

    static final class Cured {
        private String address = "";
        private int xCoord;

        @JsonProperty("url")
        public String getURL() {
            return address;
        }

        @JsonProperty("url")
        public void setURL(String value) {
            address = value;
        }

        @JsonProperty("xCoord")
        public int getxCoord() {
            return xCoord;
        }

        @JsonProperty("xCoord")
        public void setxCoord(int value) {
            xCoord = value;
        }
    }

    /** Jackson 2 takes {@code settle} for a setter, which no stored value has used. */
    static final class Ordinary {
        public int x;
        private long debt;

        public long getDebt() {
            return debt;
        }

        public void setDebt(long value) {
            debt = value;
        }

        public void settle(long amount) {
            debt -= amount;
        }
    }

    record Components(String URL, int xCoord, boolean isolated, Month month) {}

    record Language(Locale locale, Map<Locale, Integer> counts) {}

    private static <T> Codec<T> third(Class<T> type) {
        return MappedCodec.standard(type, Jackson3Mapper.standard(type));
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                OnComponent.class,
                OnParameter.class,
                OnInterface.class,
                InBundle.class,
                Nested.class,
                WithTree.class
            })
    void jackson2RefusesWhatOnlyJackson3Knows(Class<?> type) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(type))
                .withMessageContainingAll("tools.jackson.databind.", "selects Jackson 2");

        assertThat(third(type)).isNotNull();
        assertThat(Jackson3Codec.of(type, new JsonMapper())).isNotNull();
    }

    @Test
    void jackson3RefusesAnAnnotationOfJackson2() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> third(OnlySecond.class))
                .withMessageContainingAll("OnlySecond has @com.fasterxml.jackson.databind.annotation.JsonNaming");
    }

    @Test
    void bothRefuseAccessorsThatTheyNameDifferently() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(Capitals.class))
                .withMessageContainingAll("[url] with Jackson 2, but [URL] with Jackson 3", "@JsonProperty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> third(Capitals.class))
                .withMessageContaining("[URL] with Jackson 3, but [url] with Jackson 2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(SmallLetter.class))
                .withMessageContaining("[xCoord] with Jackson 2, but [] with Jackson 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> third(SmallLetter.class))
                .withMessageContaining("[] with Jackson 3, but [xCoord] with Jackson 2");
    }

    static final class Derived {
        public String host = "a";

        public String getURL() {
            return "http://" + host;
        }
    }

    record Wrapped(@JsonValue Capitals link) {}

    record Flat(@JsonUnwrapped Capitals link) {}

    record Tagged(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Capitals.class))
            Object link) {}

    @ParameterizedTest
    @ValueSource(classes = {Derived.class, Wrapped.class, Flat.class, Tagged.class})
    void namesAreComparedWhereverTheyAreWritten(Class<?> type) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.of(type))
                .withMessageContaining("[url");
        assertThatIllegalArgumentException().isThrownBy(() -> third(type)).withMessageContaining("[URL");
    }

    static final class AsValue {
        private String address = "a";

        @JsonValue
        public String getURL() {
            return address;
        }

        public void setURL(String value) {
            address = value;
        }

        @JsonCreator
        static AsValue of(String text) {
            AsValue value = new AsValue();
            value.setURL(text);
            return value;
        }
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    static final class AsArray {
        private String address = "a";

        public String getURL() {
            return address;
        }

        public void setURL(String value) {
            address = value;
        }
    }

    /** As Lombok generates it. */
    @JsonDeserialize(builder = Built.Builder.class)
    @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
    static final class Built {
        public final String name;

        private Built(Builder builder) {
            name = builder.name;
        }

        @tools.jackson.databind.annotation.JsonPOJOBuilder(withPrefix = "")
        @com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder(withPrefix = "")
        static final class Builder {
            private String name = "";

            public Builder name(String value) {
                name = value;
                return this;
            }

            public Built build() {
                return new Built(this);
            }
        }
    }

    record Ignoring(
            int sent,

            @JsonIgnore @JsonDeserialize(as = Long.class) long local) {}

    record EmptyLocale(@JsonSetter(nulls = Nulls.AS_EMPTY) Locale locale) {}

    @Test
    void theEmptyLocaleIsTheRoot() {
        assertThat(List.of(JsonCodec.of(EmptyLocale.class), third(EmptyLocale.class)))
                .extracting(
                        codec -> codec.decode(Bytes.utf8("{\"locale\":null}")).locale())
                .containsOnly(Locale.ROOT);
    }

    @Test
    void aMapperOfTheApplicationKeepsItsNames() {
        assertThat(JsonCodec.of(Capitals.class, new ObjectMapper()).encode(new Capitals()))
                .isEqualTo(Bytes.utf8("{\"url\":\"a\"}"));
        assertThat(Jackson3Codec.of(Capitals.class, new JsonMapper()).encode(new Capitals()))
                .isEqualTo(Bytes.utf8("{\"URL\":\"a\"}"));
    }

    static Stream<Object> portable() {
        Cured cured = new Cured();
        cured.setURL("a");
        cured.setxCoord(3);
        Ordinary ordinary = new Ordinary();
        ordinary.settle(5);
        Stream<Language> languages = Stream.of(
                        "",
                        "de",
                        "en-US",
                        "und-US",
                        "sr-Latn",
                        "zh-Hant-TW",
                        "de-DE-POSIX",
                        "de-DE-u-co-phonebk",
                        "zh-Hant-TW-u-ca-roc",
                        "ja-JP-u-ca-japanese-x-lvariant-JP")
                .map(Locale::forLanguageTag)
                .map(locale -> new Language(locale, Map.of(locale, 1)));
        return Stream.concat(
                Stream.of(
                        cured,
                        ordinary,
                        AsValue.of("b"),
                        new AsArray(),
                        new Built.Builder().name("a").build(),
                        new Ignoring(1, 0),
                        new ForBoth("a"),
                        new Components("a", 1, true, Month.MAY)),
                languages);
    }

    @ParameterizedTest
    @MethodSource("portable")
    void eachJacksonReadsWhatTheOtherHasWritten(Object value) {
        assertPortable(value.getClass(), value);
    }

    private static <T> void assertPortable(Class<T> type, Object value) {
        List<Codec<T>> codecs = List.of(JsonCodec.of(type), third(type));
        for (Codec<T> writer : codecs) {
            Bytes stored = writer.encode(type.cast(value));
            for (Codec<T> reader : codecs) {
                assertThat(List.of(reader.decode(stored), reader.decodeEarlier(stored)))
                        .as(stored::toUtf8)
                        .allSatisfy(read ->
                                assertThat(read).usingRecursiveComparison().isEqualTo(value));
            }
        }
    }
}
