package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftkit.typed.Since;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.Version;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.ToStringSerializerBase;

/** Installs {@link Additions} in Jackson 3. */
@SuppressWarnings("serial") // never serialized
final class Jackson3Module extends SimpleModule {
    private final Additions additions;
    private final AnnotationIntrospector annotations;

    Jackson3Module(Additions additions, MapperConfig<?> original) {
        super("raftkit", Version.unknownVersion());
        this.additions = additions;
        this.annotations = original.getAnnotationIntrospector();
        additions.values().forEach(this::addValues);
        additions.keys().forEach(this::addKeys);
        additions.types().unwritableKeys().forEach(this::refuseKeys);
        if (additions.values().equals(Scalar.ALL)) {
            addValues(Scalar.MONTH);
        }
        setSerializerModifier(new FieldNamedType());
        if (additions.types().hasBitSets()) {
            addBitSets();
        }
        setDeserializerModifier(new VersionedTypes());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addSerializerModifier(new NewFields());
        context.insertAnnotationIntrospector(new Rules());
        if (additions.isStrict()) {
            context.addHandler(new UnknownFields());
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
        addKeySerializer(scalar.type(), new ValueSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator out, SerializationContext context) {
                out.writeName(scalar.write(key));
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
        addSerializer(BitSet.class, new ValueSerializer<BitSet>() {
            @Override
            public void serialize(BitSet bits, JsonGenerator out, SerializationContext context) {
                context.writeValue(out, BitSets.write(bits));
            }
        });
        addDeserializer(BitSet.class, new ValueDeserializer<BitSet>() {
            @Override
            public BitSet deserialize(JsonParser in, DeserializationContext context) {
                return BitSets.read(context.readValue(in, Object.class));
            }
        });
    }

    private void refuseKeys(Class<?> type) {
        addKeySerializer(type, new ValueSerializer<Object>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializationContext context) {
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
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            return annotated instanceof AnnotatedClass
                            && additions.types().untagged().contains(annotated.getRawType())
                    ? JsonTypeInfo.Value.from(Mapper.Named.class.getAnnotation(JsonTypeInfo.class))
                    : null;
        }

        /**
         * Gives an omitted method such as {@code getName()} a property name of its own. Otherwise Jackson would group
         * it with the record component {@code name}, and omit that too.
         */
        @Override
        public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
            return hasIgnoreMarker(config, member) ? member.getName() : null;
        }

        @Override
        public boolean hasIgnoreMarker(MapperConfig<?> config, AnnotatedMember member) {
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
                    ? config.getTypeFactory().constructSpecializedType(type, Additions.ordered(type.getRawClass()))
                    : type;
        }

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
            return since(annotated) > 0 ? Versions.ALWAYS : JsonInclude.Value.empty();
        }

        @Override
        public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated annotated) {
            if (!(annotated instanceof AnnotatedMember member) || since(member) == 0) {
                return null;
            }
            if (annotations.findDeserializer(config, member) != null
                    || annotations.findDeserializationConverter(config, member) != null
                    || annotations.findUnwrappingNameTransformer(config, member) != null) {
                throw Versions.unsupported(member.getMember());
            }
            return new VersionedField(Versions.fixed(since(member)));
        }
    }

    /**
     * Allows a record field named {@code type}. The key then appears twice: first as the subtype tag, then as the
     * field. Both Jackson versions can read that, but Jackson 3.2 and later refuse to write it.
     */
    private static final class FieldNamedType extends ValueSerializerModifier {
        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription.Supplier type, List<BeanPropertyWriter> fields) {
            fields.replaceAll(field -> field.getName().equals("type") && field.getClass() == BeanPropertyWriter.class
                    ? new BeanPropertyWriter(field) {
                        @Override
                        public boolean wouldConflictWithName(PropertyName name) {
                            return false;
                        }
                    }
                    : field);
            return fields;
        }
    }

    /** Lets {@link OmittedFields} decide whether to write each field that has {@code Since}. */
    private static final class NewFields extends ValueSerializerModifier {
        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription.Supplier type, List<BeanPropertyWriter> fields) {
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
        public void serializeAsProperty(Object owner, JsonGenerator out, SerializationContext context)
                throws Exception {
            if (!field.isLeftOut(get(owner))) {
                super.serializeAsProperty(owner, out, context);
            }
        }

        @Override
        public void serializeAsElement(Object owner, JsonGenerator out, SerializationContext context) throws Exception {
            if (field.isLeftOut(get(owner))) {
                serializeAsOmittedElement(owner, out, context);
            } else {
                super.serializeAsElement(owner, out, context);
            }
        }

        /** See {@link FieldNamedType}. */
        @Override
        public boolean wouldConflictWithName(PropertyName name) {
            return !getName().equals("type") && super.wouldConflictWithName(name);
        }
    }

    private static final class UnknownFields extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, ValueDeserializer<?> reader, Object owner, String name) {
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
    private static final class VersionedTypes extends ValueDeserializerModifier {
        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier type, ValueDeserializer<?> reader) {
            Versions versions = Versions.of(type.getBeanClass());
            return versions.isEmpty() ? reader : new Versioned(reader, versions, false);
        }

        @Override
        public ValueDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config,
                JavaType declared,
                BeanDescription.Supplier type,
                ValueDeserializer<?> reader) {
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
                        public Object deserializeKey(String key, DeserializationContext context) {
                            return versions.note(reader.deserializeKey(key, context));
                        }
                    };
        }
    }

    /** A placeholder deserializer for a field with {@code Since}, replaced once Jackson supplies the field's type. */
    private static final class VersionedField extends ValueDeserializer<Object> {
        private final Versions versions;

        VersionedField(Versions versions) {
            this.versions = versions;
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty field) {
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

        Versioned(ValueDeserializer<?> reader, Versions versions, boolean isField) {
            super(reader);
            this.versions = versions;
            this.isField = isField;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Versioned(reader, versions, isField);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            return versions.note(super.deserialize(in, context));
        }

        @Override
        public Object deserializeWithType(JsonParser in, DeserializationContext context, TypeDeserializer tags) {
            return versions.note(super.deserializeWithType(in, context, tags));
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            Object value = super.getNullValue(context);
            return isField ? versions.note(value) : value;
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return _delegatee.getAbsentValue(context);
        }
    }
}
