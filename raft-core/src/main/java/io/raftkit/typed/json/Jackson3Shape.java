package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.Modifier;
import java.time.Month;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanAsArrayDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.introspect.AnnotatedClassResolver;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;

/** How a mapper of Jackson 3 treats a type. */
record Jackson3Shape(ObjectMapper json, JavaType type) implements Shape {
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
        ValueDeserializer<?> reader = reader();
        if (reader instanceof BeanDeserializerBase bean) {
            return kind(bean);
        }
        if (type.isContainerType() || type.isReferenceType()) {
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
        // Jackson can still create the class from a single value, or as an inner class through its outer instance.
        return creator.canInstantiate()
                        || creator.canCreateFromBigDecimal()
                        || creator.canCreateFromBigInteger()
                        || (raw().isMemberClass() && !Modifier.isStatic(raw().getModifiers()))
                ? Kind.OTHER
                : Kind.OPAQUE;
    }

    private ValueDeserializer<?> reader() throws JsonFailure {
        try {
            ValueDeserializer<?> reader = json._deserializationContext().findContextualValueDeserializer(type, null);
            while (reader.getDelegatee() != null
                    && reader.handledType() == reader.getDelegatee().handledType()) {
                reader = reader.getDelegatee();
            }
            return reader;
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
        }
    }

    private boolean isWritable() throws JsonFailure {
        try {
            return !(json._serializationContext().findValueSerializer(type) instanceof UnknownSerializer)
                    || (raw().getDeclaredFields().length == 0
                            && !json.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS));
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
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
                : tags.getTypeIdResolver().idFromValueAndType(json._serializationContext(), null, subtype);
    }

    private @Nullable TypeSerializer tags() throws JsonFailure {
        try {
            return json._serializationContext().findTypeSerializer(type);
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
        }
    }

    @Override
    public List<Class<?>> subtypes() {
        var config = json.serializationConfig();
        return config
                .getSubtypeResolver()
                .collectAndResolveSubtypesByClass(config, AnnotatedClassResolver.resolve(config, type, config))
                .stream()
                .<Class<?>>map(NamedType::getType)
                .toList();
    }

    @Override
    public Shape subtype(Class<?> subtype) {
        return new Jackson3Shape(json, json.getTypeFactory().constructSpecializedType(type, subtype, true));
    }

    @Override
    public Shape content() {
        return new Jackson3Shape(json, type.getContentType());
    }

    @Override
    public @Nullable Class<?> keysByToString() throws JsonFailure {
        JavaType key = type.getKeyType();
        try {
            return key != null
                            && !key.isJavaLangObject()
                            && (json._serializationContext().findKeySerializer(key, null)
                                    instanceof JDKKeySerializers.Default)
                    ? key.getRawClass()
                    : null;
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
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
                fields.put(field.getName(), new Jackson3Shape(json, field.getType()));
            }
        });
        return fields;
    }

    /** The property names that Jackson ignores when reading. A record's constructor still has parameters for them. */
    @Override
    public Set<String> ignoredNames() {
        BeanDescription bean = json._deserializationContext().introspectBeanDescription(type);
        var _ = bean.findProperties(); // collects the ignored names
        Set<String> names = new HashSet<>(bean.getIgnoredPropertyNames());
        JsonIgnoreProperties.Value listed =
                json.deserializationConfig().getDefaultPropertyIgnorals(raw(), bean.getClassInfo());
        if (listed != null) {
            names.addAll(listed.findIgnoredForDeserialization());
        }
        return names;
    }

    @Override
    public Set<String> writtenNames() {
        return json._serializationContext().introspectBeanDescription(type).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .map(BeanPropertyDefinition::getName)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> removedNames() {
        var config = json.deserializationConfig();
        JsonIgnoreProperties.Value listed =
                config.getDefaultPropertyIgnorals(raw(), AnnotatedClassResolver.resolve(config, type, config));
        return listed == null || listed.getAllowGetters() ? Set.of() : listed.findIgnoredForDeserialization();
    }

    @Override
    public boolean ignoresUnknown() {
        var config = json.deserializationConfig();
        JsonIgnoreProperties.Value listed =
                config.getDefaultPropertyIgnorals(raw(), AnnotatedClassResolver.resolve(config, type, config));
        return listed != null && listed.getIgnoreUnknown();
    }

    @Override
    public JsonInclude.Include inclusion(String field) {
        var config = json.serializationConfig();
        BeanDescription bean = json._serializationContext().introspectBeanDescription(type);
        JsonInclude.Value ofClass = bean.findPropertyInclusion(config.getDefaultPropertyInclusion(raw()));
        return bean.findProperties().stream()
                .filter(each -> each.getName().equals(field))
                .map(each -> config.getDefaultInclusion(raw(), each.getRawPrimaryType(), ofClass)
                        .withOverrides(each.findInclusion()))
                .findFirst()
                .orElse(ofClass)
                .getValueInclusion();
    }

    @Override
    public Map<String, Property> properties() throws JsonFailure {
        Map<String, Shape> plain = fields();
        Map<String, Property> all = new HashMap<>();
        ((BeanDeserializerBase) reader()).properties().forEachRemaining(field -> {
            boolean isOwn = Stream.of(
                            JsonSerialize.class,
                            JsonFormat.class,
                            JsonIgnoreProperties.class,
                            JsonIncludeProperties.class,
                            JsonIdentityInfo.class)
                    .anyMatch(each -> field.getAnnotation(each) != null);
            boolean isRequired = field instanceof CreatorProperty
                    && field.getInjectableValueId() == null
                    && (field.isRequired()
                            || json.isEnabled(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES));
            all.put(
                    field.getName(),
                    new Property(
                            isOwn ? null : plain.get(field.getName()),
                            field.findAliases(json.deserializationConfig()).stream()
                                    .map(PropertyName::getSimpleName)
                                    .toList(),
                            isRequired,
                            Jackson3Module.since(field.getMember()) > 0));
        });
        all.keySet().removeAll(ignoredNames());
        return all;
    }

    @Override
    public boolean hasOwnFormat() throws JsonFailure {
        var reader = reader();
        if (!Shape.isStandard(reader) || reader.getDelegatee() != null) {
            return true;
        }
        if (raw().isEnum()) {
            return raw() != Month.class && !(reader instanceof EnumDeserializer);
        }
        if (!(reader instanceof BeanDeserializerBase bean)) {
            return false;
        }
        BeanDescription description = json._deserializationContext().introspectBeanDescription(type);
        return bean instanceof BeanAsArrayDeserializer
                || bean.isCaseInsensitive()
                || bean.getObjectIdReader(json._deserializationContext()) != null
                || bean.getValueInstantiator().canCreateUsingDelegate()
                || bean.getValueInstantiator().canCreateUsingArrayDelegate()
                || description.findJsonValueAccessor() != null
                || description.findAnySetterAccessor() != null
                || description.getClassInfo().hasAnnotation(JsonIncludeProperties.class)
                || description.findProperties().stream()
                        .map(BeanPropertyDefinition::getPrimaryMember)
                        .anyMatch(each -> each != null
                                && (each.hasAnnotation(JsonUnwrapped.class)
                                        || each.hasAnnotation(JsonAnySetter.class)
                                        || (each.hasAnnotation(JsonTypeInfo.class)
                                                && each.getAnnotation(JsonTypeInfo.class)
                                                                .include()
                                                        == JsonTypeInfo.As.EXTERNAL_PROPERTY)));
    }

    @Override
    public boolean readsScalars() throws JsonFailure {
        ValueInstantiator creator = ((BeanDeserializerBase) reader()).getValueInstantiator();
        return creator.canCreateFromString()
                || creator.canCreateFromInt()
                || creator.canCreateFromLong()
                || creator.canCreateFromDouble()
                || creator.canCreateFromBoolean();
    }

    @Override
    public @Nullable Shape key() throws JsonFailure {
        JavaType key = type.getKeyType();
        try {
            boolean isSimple = key.isEnumType() || ScalarTypes.describe(key.getRawClass()) != null;
            return isSimple && Shape.isStandard(json._deserializationContext().findKeyDeserializer(key, null))
                    ? new Jackson3Shape(json, key)
                    : null;
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
        }
    }

    @Override
    public @Nullable String tagging() throws JsonFailure {
        try {
            var tags = json._deserializationContext().findTypeDeserializer(type);
            if (tags == null
                    || tags.getTypeInclusion() == null
                    || !Shape.isStandard(tags.getTypeIdResolver())
                    || tags.getDefaultImpl() != null) {
                return null;
            }
            return taggingBy(tags.getTypeIdResolver().getMechanism(), tags.getTypeInclusion(), tags.getPropertyName());
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
        }
    }

    @Override
    public Map<String, Class<?>> namedSubtypes() {
        var config = json.deserializationConfig();
        Map<String, Class<?>> named = new HashMap<>();
        config
                .getSubtypeResolver()
                .collectAndResolveSubtypesByTypeId(config, AnnotatedClassResolver.resolve(config, type, config))
                .stream()
                .filter(NamedType::hasName)
                .forEach(each -> named.put(each.getName(), each.getType()));
        return named;
    }
}
