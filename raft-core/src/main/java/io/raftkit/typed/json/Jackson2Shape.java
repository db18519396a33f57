package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How a mapper of Jackson 2 treats a type. */
record Jackson2Shape(ObjectMapper json, JavaType type) implements Shape {
    @Override
    public Class<?> raw() {
        return type.getRawClass();
    }

    @Override
    public String name() {
        return type.toCanonical();
    }

    @Override
    public Kind kind() throws JsonFailure {
        JsonDeserializer<?> reader = reader();
        if (reader instanceof BeanDeserializerBase bean) {
            return kind(bean);
        }
        if (type.isContainerType() || type.isReferenceType() || raw() == Optional.class) {
            return Kind.CONTAINER;
        }
        if (reader instanceof AbstractDeserializer) {
            return Kind.ABSTRACT;
        }
        return reader instanceof UnsupportedTypeDeserializer ? Kind.OPAQUE : Kind.OTHER;
    }

    private Kind kind(BeanDeserializerBase bean) throws JsonFailure {
        ValueInstantiator creator = bean.getValueInstantiator();
        if (raw().isRecord() || creator.canCreateUsingDefault() || creator.canCreateFromObjectWith()) {
            return bean.properties().hasNext() || isWritable() ? Kind.FIELDS : Kind.OPAQUE;
        }
        // It is made of a single value, or by the instance of its outer class.
        return creator.canInstantiate()
                        || creator.canCreateFromBigDecimal()
                        || creator.canCreateFromBigInteger()
                        || (raw().isMemberClass() && !Modifier.isStatic(raw().getModifiers()))
                ? Kind.OTHER
                : Kind.OPAQUE;
    }

    private JsonDeserializer<?> reader() throws JsonFailure {
        try {
            JsonDeserializer<?> reader = ((DefaultDeserializationContext) json.getDeserializationContext())
                    .createDummyInstance(json.getDeserializationConfig())
                    .findContextualValueDeserializer(type, null);
            while (reader.getDelegatee() != null
                    && reader.handledType() == reader.getDelegatee().handledType()) {
                reader = reader.getDelegatee();
            }
            return reader;
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    private boolean isWritable() throws JsonFailure {
        try {
            return !(json.getSerializerProviderInstance().findValueSerializer(type) instanceof UnknownSerializer)
                    || (raw().getDeclaredFields().length == 0
                            && !json.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS));
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    @Override
    public boolean isTagged() throws JsonFailure {
        return tags() != null;
    }

    @Override
    public @Nullable String tag(Class<?> subtype) throws JsonFailure {
        TypeSerializer tags = tags();
        return tags == null || tags.getTypeIdResolver() == null
                ? null
                : tags.getTypeIdResolver().idFromValueAndType(null, subtype);
    }

    private @Nullable TypeSerializer tags() throws JsonFailure {
        try {
            return json.getSerializerProviderInstance().findTypeSerializer(type);
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    @Override
    public List<Class<?>> subtypes() {
        var config = json.getSerializationConfig();
        return config
                .getSubtypeResolver()
                .collectAndResolveSubtypesByClass(config, AnnotatedClassResolver.resolve(config, type, config))
                .stream()
                .<Class<?>>map(NamedType::getType)
                .toList();
    }

    @Override
    public Shape subtype(Class<?> subtype) {
        return new Jackson2Shape(json, json.getTypeFactory().constructSpecializedType(type, subtype, true));
    }

    @Override
    public Shape content() {
        return new Jackson2Shape(
                json, type.getContentType() == null ? type.containedTypeOrUnknown(0) : type.getContentType());
    }

    @Override
    public @Nullable Class<?> keysByToString() throws JsonFailure {
        JavaType key = type.getKeyType();
        try {
            return key != null
                            && !key.isJavaLangObject()
                            && (json.getSerializerProviderInstance().findKeySerializer(key, null)
                                    instanceof StdKeySerializers.Default)
                    ? key.getRawClass()
                    : null;
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    @Override
    public Map<String, Shape> fields() throws JsonFailure {
        Map<String, Shape> fields = new LinkedHashMap<>();
        Set<String> ignored = ignoredNames();
        ((BeanDeserializerBase) reader()).properties().forEachRemaining(field -> {
            JsonDeserialize own = field.getAnnotation(JsonDeserialize.class);
            if ((own == null || own.as() != Void.class || own.contentAs() != Void.class)
                    && field.getAnnotation(JsonTypeInfo.class) == null
                    && field.getAnnotation(JsonSubTypes.class) == null
                    && !ignored.contains(field.getName())
                    && field.getInjectableValueId() == null) {
                fields.put(field.getName(), new Jackson2Shape(json, field.getType()));
            }
        });
        return fields;
    }

    /** A record's constructor has parameters also for the components that Jackson ignores. */
    private Set<String> ignoredNames() {
        BeanDescription bean = json.getDeserializationConfig().introspect(type);
        var unused = bean.findProperties(); // collects the ignored names
        Set<String> names = new HashSet<>(bean.getIgnoredPropertyNames());
        JsonIgnoreProperties.Value listed =
                json.getDeserializationConfig().getDefaultPropertyIgnorals(raw(), bean.getClassInfo());
        if (listed != null) {
            names.addAll(listed.findIgnoredForDeserialization());
        }
        return names;
    }

    @Override
    public Set<String> writtenNames() {
        return json.getSerializationConfig().introspect(type).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .map(BeanPropertyDefinition::getName)
                .collect(Collectors.toSet());
    }
}
