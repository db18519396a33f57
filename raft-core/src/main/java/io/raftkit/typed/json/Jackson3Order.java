package io.raftkit.typed.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.StaticListSerializerBase;
import tools.jackson.databind.ser.std.StdContainerSerializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/** Applies {@link FixedOrder} in Jackson 3. */
@SuppressWarnings("serial") // never serialized
final class Jackson3Order extends ValueSerializerModifier {
    private Jackson3Order() {}

    /** Installs this modifier to run after the application's modifiers, which may expect Jackson's own serializers. */
    static void addTo(MapperBuilder<?, ?> mapper) {
        mapper.serializerFactory(mapper.serializerFactory().withSerializerModifier(new Jackson3Order()));
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription.Supplier description, ValueSerializer<?> writer) {
        return sorting(type, writer);
    }

    @Override
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription.Supplier description,
            ValueSerializer<?> writer) {
        return sorting(type, writer);
    }

    private static ValueSerializer<?> sorting(JavaType type, ValueSerializer<?> writer) {
        boolean isStandard = writer.getClass().getName().startsWith(ValueSerializer.class.getPackageName())
                && (writer instanceof StdContainerSerializer || writer instanceof StaticListSerializerBase);
        return isStandard && FixedOrder.mayApplyTo(type.getRawClass()) ? new Sorting(type, writer) : writer;
    }

    private static final class Sorting extends StdContainerSerializer<Object> {
        private final JavaType type;
        private final ValueSerializer<Object> writer;

        @SuppressWarnings("unchecked") // Jackson's serializers accept any map or collection
        Sorting(JavaType type, ValueSerializer<?> writer) {
            super(type, null);
            this.type = type;
            this.writer = (ValueSerializer<Object>) writer;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            writer.serialize(FixedOrder.of(value), out, context);
        }

        /** Does not sort a value with a type tag, because the tag would name the class of the sorted copy. */
        @Override
        public void serializeWithType(
                Object value, JsonGenerator out, SerializationContext context, TypeSerializer tags) {
            writer.serializeWithType(value, out, context, tags);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty field) {
            return sorting(type, context.handlePrimaryContextualization(writer, field));
        }

        @Override
        protected StdContainerSerializer<?> _withValueTypeSerializer(TypeSerializer tags) {
            return writer instanceof StdContainerSerializer<?> container
                    ? new Sorting(type, container.withValueTypeSerializer(tags))
                    : this;
        }

        @Override
        public boolean isEmpty(SerializationContext context, Object value) {
            return writer.isEmpty(context, value);
        }

        @Override
        public boolean hasSingleElement(Object value) {
            return writer instanceof StdContainerSerializer<Object> container && container.hasSingleElement(value);
        }

        @Override
        public JavaType getContentType() {
            return type.getContentType();
        }

        @Override
        public @Nullable ValueSerializer<?> getContentSerializer() {
            return writer instanceof StdContainerSerializer<?> container ? container.getContentSerializer() : null;
        }
    }
}
