package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import io.raftkit.typed.Since;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Installs {@link Additions} in Jackson 2. */
@SuppressWarnings("serial") // never serialized
final class Jackson2Module extends SimpleModule {
    private final Additions additions;
    private final AnnotationIntrospector annotations;

    Jackson2Module(Additions additions, MapperConfig<?> original) {
        super("raftkit", Version.unknownVersion());
        this.additions = additions;
        this.annotations = original.getAnnotationIntrospector();
        additions.values().forEach(this::addValues);
        additions.keys().forEach(this::addKeys);
        additions.types().unwritableKeys().forEach(this::refuseKeys);
        if (additions.types().hasBitSets()) {
            addBitSets();
        }
        setDeserializerModifier(new VersionedTypes());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        if (additions.optionals()) {
            Jackson2Optionals.addTo(context);
        }
        context.addBeanSerializerModifier(new NewFields());
        context.insertAnnotationIntrospector(new Rules());
        if (additions.isStrict()) {
            context.addDeserializationProblemHandler(new UnknownFields());
        }
    }

    private <T> void addValues(Scalar<T> scalar) {
        addSerializer(scalar.type(), new ToStringSerializerBase(scalar.type()) {
            @Override
            public String valueToString(Object value) {
                return scalar.write(value);
            }
        });
        addDeserializer(scalar.type(), new FromStringDeserializer<T>(scalar.type()) {
            @Override
            protected T _deserialize(String text, DeserializationContext context) {
                return scalar.read(text);
            }

            @Override
            protected Object _deserializeFromEmptyString(DeserializationContext context) {
                return scalar.read("");
            }
        });
    }

    private <T> void addKeys(Scalar<T> scalar) {
        addKeySerializer(scalar.type(), new JsonSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator out, SerializerProvider context) throws IOException {
                out.writeFieldName(scalar.write(key));
            }
        });
        addKeyDeserializer(scalar.type(), new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return scalar.read(key);
            }
        });
    }

    private void addBitSets() {
        addSerializer(BitSet.class, new JsonSerializer<BitSet>() {
            @Override
            public void serialize(BitSet bits, JsonGenerator out, SerializerProvider context) throws IOException {
                context.defaultSerializeValue(BitSets.write(bits), out);
            }
        });
        addDeserializer(BitSet.class, new JsonDeserializer<BitSet>() {
            @Override
            public BitSet deserialize(JsonParser in, DeserializationContext context) throws IOException {
                return BitSets.read(context.readValue(in, Object.class));
            }
        });
    }

    private void refuseKeys(Class<?> type) {
        addKeySerializer(type, new JsonSerializer<Object>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializerProvider context) {
                throw Findings.unwritable(key);
            }
        });
    }

    /** The {@link Since} version of the field that a getter, field or parameter stands for; 0 if there is none. */
    static int since(Annotated annotated) {
        int parameter = annotated instanceof AnnotatedParameter each ? each.getIndex() : -1;
        return annotated instanceof AnnotatedMember member
                ? Versions.ofField(member.getMember(), parameter, member.getAnnotation(Since.class))
                : 0;
    }

    /** Applies the {@link Additions} by presenting them to Jackson as annotations on the application's types. */
    private final class Rules extends NopAnnotationIntrospector {
        @Override
        public @Nullable TypeResolverBuilder<?> findTypeResolver(
                MapperConfig<?> config, AnnotatedClass annotated, JavaType base) {
            return additions.types().untagged().contains(annotated.getRawType())
                    ? new StdTypeResolverBuilder()
                            .init(JsonTypeInfo.Id.SIMPLE_NAME, null)
                            .inclusion(JsonTypeInfo.As.PROPERTY)
                            .typeProperty("type")
                    : null;
        }

        /**
         * Gives an omitted method such as {@code getName()} a property name of its own. Otherwise Jackson would group
         * it with the record component {@code name}, and omit that too.
         */
        @Override
        public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
            return hasIgnoreMarker(member) ? member.getName() : null;
        }

        @Override
        public boolean hasIgnoreMarker(AnnotatedMember member) {
            return additions.hides(member.getMember(), member::hasAnnotation);
        }

        @Override
        public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
                MapperConfig<?> config, Annotated annotated) {
            return additions.isStrict()
                    ? DecodingContext.withoutIgnoreUnknown(annotations.findPropertyIgnoralByName(config, annotated))
                    : null;
        }

        @Override
        public JavaType refineDeserializationType(MapperConfig<?> config, Annotated annotated, JavaType type) {
            return annotated instanceof AnnotatedClass
                    ? config.constructSpecializedType(type, Additions.ordered(type.getRawClass()))
                    : type;
        }

        @Override
        public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
            return since(annotated) > 0 ? Versions.ALWAYS : JsonInclude.Value.empty();
        }

        @Override
        public @Nullable Object findDeserializer(Annotated annotated) {
            if (!(annotated instanceof AnnotatedMember member) || since(member) == 0) {
                return null;
            }
            if (annotations.findDeserializer(member) != null
                    || annotations.findDeserializationConverter(member) != null
                    || annotations.findUnwrappingNameTransformer(member) != null) {
                throw Versions.unsupported(member.getMember());
            }
            return new VersionedField(Versions.fixed(since(member)));
        }
    }

    /** Lets {@link OmittedFields} decide whether to write each field that has {@code Since}. */
    private static final class NewFields extends BeanSerializerModifier {
        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription type, List<BeanPropertyWriter> fields) {
            fields.replaceAll(field -> {
                int version = since(field.getMember());
                return version == 0
                        ? field
                        : new NewFieldWriter(
                                field,
                                field.getFullName(),
                                OmittedFields.NewField.of(
                                        type.getBeanClass(),
                                        field.getName(),
                                        version,
                                        field.getType().getRawClass()));
            });
            return fields;
        }
    }

    private static final class NewFieldWriter extends BeanPropertyWriter {
        private final OmittedFields.NewField field;

        NewFieldWriter(BeanPropertyWriter original, PropertyName name, OmittedFields.NewField field) {
            super(original, name);
            this.field = field;
        }

        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new NewFieldWriter(this, name, field);
        }

        @Override
        public void serializeAsField(Object owner, JsonGenerator out, SerializerProvider context) throws Exception {
            if (!field.isLeftOut(get(owner))) {
                super.serializeAsField(owner, out, context);
            }
        }

        @Override
        public void serializeAsElement(Object owner, JsonGenerator out, SerializerProvider context) throws Exception {
            if (field.isLeftOut(get(owner))) {
                serializeAsPlaceholder(owner, out, context);
            } else {
                super.serializeAsElement(owner, out, context);
            }
        }
    }

    private static final class UnknownFields extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, JsonDeserializer<?> reader, Object owner, String name)
                throws IOException {
            DecodingContext reading = DecodingContext.current();
            if (reading == null) {
                return false;
            }
            reading.unknown(owner, name, in.hasToken(JsonToken.VALUE_NULL));
            in.skipChildren();
            return true;
        }
    }

    /** Records the {@code Since} versions of the types and enum constants that are decoded. */
    private static final class VersionedTypes extends BeanDeserializerModifier {
        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription type, JsonDeserializer<?> reader) {
            Versions versions = Versions.of(type.getBeanClass());
            return versions.isEmpty() ? reader : new Versioned(reader, versions, false);
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config, JavaType declared, BeanDescription type, JsonDeserializer<?> reader) {
            return modifyDeserializer(config, type, reader);
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer reader) {
            Versions versions = Versions.of(type.getRawClass());
            return versions.isEmpty()
                    ? reader
                    : new KeyDeserializer() {
                        @Override
                        public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                            return versions.note(reader.deserializeKey(key, context));
                        }
                    };
        }
    }

    /** A placeholder deserializer for a field with {@code Since}, replaced once Jackson supplies the field's type. */
    private static final class VersionedField extends JsonDeserializer<Object> implements ContextualDeserializer {
        private final Versions versions;

        VersionedField(Versions versions) {
            this.versions = versions;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty field)
                throws JsonMappingException {
            return new Versioned(context.findContextualValueDeserializer(field.getType(), field), versions, true);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            throw new IllegalStateException("Jackson has not called createContextual");
        }
    }

    /**
     * Records the application version that each decoded value needs. A field with {@code Since} counts even if it is
     * null.
     */
    private static final class Versioned extends DelegatingDeserializer {
        private final Versions versions;
        private final boolean isField;

        Versioned(JsonDeserializer<?> reader, Versions versions, boolean isField) {
            super(reader);
            this.versions = versions;
            this.isField = isField;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Versioned(reader, versions, isField);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return versions.note(super.deserialize(in, context));
        }

        @Override
        public Object deserializeWithType(JsonParser in, DeserializationContext context, TypeDeserializer tags)
                throws IOException {
            return versions.note(super.deserializeWithType(in, context, tags));
        }

        @Override
        public Object getNullValue(DeserializationContext context) throws JsonMappingException {
            Object value = super.getNullValue(context);
            return isField ? versions.note(value) : value;
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
            return _delegatee.getAbsentValue(context);
        }
    }
}
