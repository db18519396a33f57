package io.raftkit.typed.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 read and write an optional as its value or null, as Jackson 3 does without an extra library. */
final class Jackson2Optionals {
    private record Kind(Class<?> content, Object empty, Function<Object, Object> wrap, Function<Object, Object> get) {
        JavaType content(MapperConfig<?> config, JavaType type) {
            return content == Object.class ? type.containedTypeOrUnknown(0) : config.constructType(content);
        }
    }

    private static final Map<Class<?>, Kind> KINDS = Map.of(
            Optional.class,
            new Kind(Object.class, Optional.empty(), Optional::ofNullable, each -> ((Optional<?>) each).orElseThrow()),
            OptionalInt.class,
            new Kind(
                    int.class,
                    OptionalInt.empty(),
                    each -> OptionalInt.of((int) each),
                    each -> ((OptionalInt) each).orElseThrow()),
            OptionalLong.class,
            new Kind(
                    long.class,
                    OptionalLong.empty(),
                    each -> OptionalLong.of((long) each),
                    each -> ((OptionalLong) each).orElseThrow()),
            OptionalDouble.class,
            new Kind(
                    double.class,
                    OptionalDouble.empty(),
                    each -> OptionalDouble.of((double) each),
                    each -> ((OptionalDouble) each).orElseThrow()));

    private Jackson2Optionals() {}

    static void addTo(Module.SetupContext context) {
        context.addSerializers(new Serializers.Base() {
            @Override
            public @Nullable JsonSerializer<?> findSerializer(
                    SerializationConfig config, JavaType type, BeanDescription description) {
                Kind kind = KINDS.get(type.getRawClass());
                return kind == null ? null : new Writer(kind, kind.content(config, type));
            }
        });
        context.addDeserializers(new Deserializers.Base() {
            @Override
            public @Nullable JsonDeserializer<?> findBeanDeserializer(
                    JavaType type, DeserializationConfig config, BeanDescription description) {
                Kind kind = KINDS.get(type.getRawClass());
                return kind == null ? null : new Reader(kind, kind.content(config, type));
            }
        });
    }

    private static final class Writer extends JsonSerializer<Object> {
        private final Kind kind;
        private final JavaType content;

        Writer(Kind kind, JavaType content) {
            this.kind = kind;
            this.content = content;
        }

        @Override
        public boolean isEmpty(SerializerProvider context, Object optional) {
            return kind.empty().equals(optional);
        }

        @Override
        public void serialize(Object optional, JsonGenerator out, SerializerProvider context) throws IOException {
            if (isEmpty(context, optional)) {
                out.writeNull();
            } else {
                new Jackson2Mapper.Declared(content, kind.get().apply(optional)).serialize(out, context);
            }
        }

        @Override
        public void serializeWithType(
                Object optional, JsonGenerator out, SerializerProvider context, TypeSerializer tags)
                throws IOException {
            serialize(optional, out, context);
        }
    }

    private static final class Reader extends JsonDeserializer<Object> {
        private final Kind kind;
        private final JavaType content;

        Reader(Kind kind, JavaType content) {
            this.kind = kind;
            this.content = content;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return kind.wrap().apply(context.readValue(in, content));
        }

        @Override
        public Object deserializeWithType(JsonParser in, DeserializationContext context, TypeDeserializer tags)
                throws IOException {
            return deserialize(in, context);
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return kind.empty();
        }
    }
}
