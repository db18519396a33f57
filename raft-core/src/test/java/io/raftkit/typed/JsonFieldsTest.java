package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.ApplyScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Each field of a command, query or result is mapped, transient, or omitted by an annotation. */
@ParameterizedClass
@EnumSource(Flavour.class)
@SuppressWarnings({"UnusedVariable", "serial"}) // the codec reads the fields by reflection
class JsonFieldsTest {
    private final Flavour flavour;

    JsonFieldsTest(Flavour flavour) {
        this.flavour = flavour;
    }

    static class Account {
        public String account = "alice";
    }

    static class Limit extends Account {
        private long cacheSize;
    }

    static class Block extends Account {
        boolean isBlocked;

        public boolean isBlocked() {
            return isBlocked;
        }
    }

    private static <T> Protocol<T, String, String> protocol(Codec<T> codec) {
        return new Protocol<>(codec, Codec.TEXT, Codec.TEXT);
    }

    private void assertRefused(Class<?> type, String field) {
        Codec<?> codec = flavour.of(type);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> protocol(codec))
                .withMessageContainingAll(field, "@JsonProperty");
    }

    @Test
    void unmappedFieldRefusesEveryUseThatIsKnown() {
        Codec<Limit> codec = flavour.of(Limit.class);

        assertRefused(Limit.class, "Limit.cacheSize");
        assertThatIllegalArgumentException().isThrownBy(() -> new Protocol<>(Codec.TEXT, codec, Codec.TEXT));
        assertThatIllegalArgumentException().isThrownBy(() -> new Protocol<>(Codec.TEXT, Codec.TEXT, codec));
        assertThatIllegalArgumentException().isThrownBy(() -> new Queries<>(codec, Codec.TEXT));
        assertThatIllegalArgumentException().isThrownBy(() -> new Queries<>(Codec.TEXT, codec));
        assertThat(codec.decode(codec.encode(new Limit())).account).as("a row").isEqualTo("alice");
    }

    sealed interface Command {
        record Batch(Map<String, List<Optional<Limit>>> limits) implements Command {}
    }

    static final class Inheriting extends Limit {}

    record Wrapped(@JsonValue Limit limit) {}

    static final class Flat {
        @JsonUnwrapped
        public Limit limit = new Limit();
    }

    record Tagged(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Limit.class))
            Object value) {}

    static final class Tags extends ArrayList<String> {
        public String owner = "";
    }

    @Test
    void fieldIsFoundAtAnyDepth() {
        for (Class<?> type : List.of(Command.class, Inheriting.class, Wrapped.class, Flat.class, Tagged.class)) {
            assertRefused(type, "Limit.cacheSize");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> protocol(flavour.of(Tags.class)))
                .withMessageContaining("Tags.owner");
    }

    record ByClass(
            @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Account account) {}

    @Test
    void classThatOnlyAValueRevealsIsRefusedWithThatValue() {
        Protocol<ByClass, String, String> protocol = protocol(flavour.of(ByClass.class));

        assertThat(protocol.command(new ByClass(new Account())).toUtf8()).contains("alice");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> protocol.command(new ByClass(new Limit())))
                .withMessageContaining("Limit.cacheSize");
    }

    @Test
    void codecInsideAnotherRefusesAtTheSenderAndTheNode() {
        Codec<Block> json = flavour.of(Block.class);
        Codec<Block> wrapper = Codec.of(json::encode, json::decode);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> protocol(wrapper).command(new Block()))
                .withMessageContaining("Block.isBlocked");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new CommandReader<>(wrapper).check(json.encode(new Block())))
                .withMessageContaining("Block.isBlocked");
    }

    @Test
    void committedCommandsAndCodeInApplyWorkAsBefore() {
        Codec<Block> codec = flavour.of(Block.class);
        Block block = new Block();
        block.isBlocked = true;
        Bytes logged = ApplyScope.run(() -> protocol(codec).command(block));

        assertThat(logged.toUtf8()).isEqualTo("{\"account\":\"alice\",\"blocked\":true}");
        assertThat(Flavour.command(codec, logged).isBlocked()).isFalse();
        assertThat((int) ApplyScope.run(() -> codec.check(logged))).isZero();
    }

    static final class Annotated extends Account {
        @JsonProperty
        private boolean isBlocked;

        public boolean isBlocked() {
            return isBlocked;
        }
    }

    @Test
    void advisedAnnotationKeepsTheValueAndChangesNoCommittedCommand() {
        Codec<Annotated> codec = flavour.of(Annotated.class);
        Annotated command = new Annotated();
        command.isBlocked = true;

        assertThat(Flavour.command(codec, protocol(codec).command(command)).isBlocked())
                .isTrue();
        assertThat(Flavour.command(codec, Bytes.utf8("{\"blocked\":true}")).isBlocked())
                .isFalse();
    }

    /** As Lombok and Kotlin generate it. */
    static final class WithSetter extends Block {
        private final Object $lock = new Object();

        public void setBlocked(boolean value) {
            isBlocked = value;
        }
    }

    static final class Carried {
        private transient long cents;

        public long getAmount() {
            return cents;
        }

        public void setAmount(long amount) {
            cents = amount;
        }
    }

    static final class Created {
        private final long totalCents;

        @JsonCreator
        Created(@JsonProperty("sum") long total) {
            totalCents = total;
        }

        @JsonProperty("sum")
        long totalCents() {
            return totalCents;
        }
    }

    @JsonIgnoreType
    static final class Tracer {}

    @JsonIgnoreProperties("listed")
    static final class Omitting extends Account {
        private int listed;
        private @Nullable Tracer tracer;
        private String password = "";
        private String traceId = "";
        private int pin;

        @JsonIgnore
        private @Nullable Limit ignored;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        private int derived;

        @JsonIgnore
        public String getPassword() {
            return password;
        }

        @JsonIgnore
        public String traceId() {
            return traceId;
        }

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public void setPin(int value) {
            pin = value;
        }
    }

    @JsonAutoDetect(fieldVisibility = Visibility.NONE, getterVisibility = Visibility.NONE)
    static final class OptIn {
        @JsonProperty
        private int sent;

        private int local;
    }

    @JsonIncludeProperties("account")
    static final class Including extends Limit {}

    static final class Extensible extends Account {
        private final Map<String, Object> rest = new LinkedHashMap<>();

        @JsonAnyGetter
        Map<String, Object> any() {
            return rest;
        }

        @JsonAnySetter
        void put(String name, Object value) {
            rest.put(name, value);
        }
    }

    static final class Id {
        private final String prefix;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Id(String text) {
            prefix = text;
        }

        @JsonValue
        String text() {
            return prefix;
        }
    }

    @Test
    void fieldsThatAreMappedOrOmittedOnPurposeAreAccepted() {
        for (Class<?> type : List.of(
                WithSetter.class,
                Carried.class,
                Created.class,
                Omitting.class,
                OptIn.class,
                Including.class,
                Extensible.class,
                Id.class)) {
            assertThatNoException().as(type.getName()).isThrownBy(() -> protocol(flavour.of(type)));
        }
    }

    abstract static class WithoutCache {
        @JsonIgnore
        private long cacheSize;
    }

    @Test
    void mixInOmitsAFieldOfAForeignClass() {
        ObjectMapper mapper = new ObjectMapper();
        Codec<Limit> codec = JsonCodec.of(Limit.class, mapper);
        mapper.addMixIn(Limit.class, WithoutCache.class);

        assertThat(protocol(codec).command(new Limit()).toUtf8()).isEqualTo("{\"account\":\"alice\"}");
    }
}
