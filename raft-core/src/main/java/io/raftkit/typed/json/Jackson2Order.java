package io.raftkit.typed.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.SerializerFactoryConfig;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.StaticListSerializerBase;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Applies {@link FixedOrder} in Jackson 2. */
@SuppressWarnings("serial") // never serialized
final class Jackson2Order extends BeanSerializerModifier {
    private Jackson2Order() {}

    /** Installs this modifier to run after the application's modifiers, which may expect Jackson's own serializers. */
    static void addTo(ObjectMapper mapper) {
        if (mapper.getSerializerFactory() instanceof BasicSerializerFactory factory) {
            // Jackson can only prepend a modifier. To put this one last, rebuild the configuration in reverse order.
            SerializerFactoryConfig original = factory.getFactoryConfig();
            SerializerFactoryConfig config = new SerializerFactoryConfig().withSerializerModifier(new Jackson2Order());
            for (BeanSerializerModifier each : reversed(original.serializerModifiers())) {
                config = config.withSerializerModifier(each);
            }
            for (Serializers each : reversed(original.serializers())) {
                config = config.withAdditionalSerializers(each);
            }
            for (Serializers each : reversed(original.keySerializers())) {
                config = config.withAdditionalKeySerializers(each);
            }
            mapper.setSerializerFactory(factory.withConfig(config));
        }
    }

    private static <T> Deque<T> reversed(Iterable<T> elements) {
        Deque<T> reversed = new ArrayDeque<>();
        elements.forEach(reversed::addFirst);
        return reversed;
    }

    @Override
    public JsonSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription description, JsonSerializer<?> writer) {
        return sorting(type, writer);
    }

    @Override
    public JsonSerializer<?> modifyCollectionSerializer(
            SerializationConfig config, CollectionType type, BeanDescription description, JsonSerializer<?> writer) {
        return sorting(type, writer);
    }

    private static JsonSerializer<?> sorting(JavaType type, JsonSerializer<?> writer) {
        boolean isStandard = writer.getClass().getName().startsWith(JsonSerializer.class.getPackageName())
                && (writer instanceof ContainerSerializer || writer instanceof StaticListSerializerBase);
        return isStandard && FixedOrder.mayApplyTo(type.getRawClass()) ? new Sorting(type, writer) : writer;
    }

    private static final class Sorting extends ContainerSerializer<Object> implements ContextualSerializer {
        private final JavaType type;
        private final JsonSerializer<Object> writer;

        @SuppressWarnings("unchecked") // Jackson's serializers accept any map or collection
        Sorting(JavaType type, JsonSerializer<?> writer) {
            super(type);
            this.type = type;
            this.writer = (JsonSerializer<Object>) writer;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider context) throws IOException {
            writer.serialize(FixedOrder.of(value), out, context);
        }

        /** Does not sort a value with a type tag, because the tag would name the class of the sorted copy. */
        @Override
        public void serializeWithType(Object value, JsonGenerator out, SerializerProvider context, TypeSerializer tags)
                throws IOException {
            writer.serializeWithType(value, out, context, tags);
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider context, BeanProperty field)
                throws JsonMappingException {
            return sorting(type, context.handlePrimaryContextualization(writer, field));
        }

        @Override
        protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer tags) {
            return writer instanceof ContainerSerializer<?> container
                    ? new Sorting(type, container.withValueTypeSerializer(tags))
                    : this;
        }

        @Override
        public boolean isEmpty(SerializerProvider context, Object value) {
            return writer.isEmpty(context, value);
        }

        @Override
        public boolean hasSingleElement(Object value) {
            return writer instanceof ContainerSerializer<Object> container && container.hasSingleElement(value);
        }

        @Override
        public JavaType getContentType() {
            return type.getContentType();
        }

        @Override
        public @Nullable JsonSerializer<?> getContentSerializer() {
            return writer instanceof ContainerSerializer<?> container ? container.getContentSerializer() : null;
        }
    }
}
