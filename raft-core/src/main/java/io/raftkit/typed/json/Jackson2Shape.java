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
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.BeanAsArrayDeserializer;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import java.lang.reflect.Modifier;
import java.time.Month;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
        // Jackson can still create the class from a single value, or as an inner class through its outer instance.
        return creator.canInstantiate()
                        || creator.canCreateFromBigDecimal()
                        || creator.canCreateFromBigInteger()
                        || (raw().isMemberClass() && !Modifier.isStatic(raw().getModifiers()))
                ? Kind.OTHER
                : Kind.OPAQUE;
    }

    private JsonDeserializer<?> reader() throws JsonFailure {
        try {
            JsonDeserializer<?> reader = context().findContextualValueDeserializer(type, null);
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

    /** The property names that Jackson ignores when reading. A record's constructor still has parameters for them. */
    @Override
    public Set<String> ignoredNames() {
        BeanDescription bean = json.getDeserializationConfig().introspect(type);
        var _ = bean.findProperties(); // collects the ignored names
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

    @Override
    public Set<String> removedNames() {
        var config = json.getDeserializationConfig();
        JsonIgnoreProperties.Value listed =
                config.getDefaultPropertyIgnorals(raw(), AnnotatedClassResolver.resolve(config, type, config));
        return listed == null || listed.getAllowGetters() ? Set.of() : listed.findIgnoredForDeserialization();
    }

    @Override
    public boolean ignoresUnknown() {
        var config = json.getDeserializationConfig();
        JsonIgnoreProperties.Value listed =
                config.getDefaultPropertyIgnorals(raw(), AnnotatedClassResolver.resolve(config, type, config));
        return listed != null && listed.getIgnoreUnknown();
    }

    @Override
    public JsonInclude.Include inclusion(String field) {
        var config = json.getSerializationConfig();
        BeanDescription bean = config.introspect(type);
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
                            field.findAliases(json.getDeserializationConfig()).stream()
                                    .map(PropertyName::getSimpleName)
                                    .toList(),
                            isRequired,
                            Jackson2Module.since(field.getMember()) > 0));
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
        BeanDescription description = json.getDeserializationConfig().introspect(type);
        return bean instanceof BeanAsArrayDeserializer
                || bean.isCaseInsensitive()
                || bean.getObjectIdReader() != null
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
            return isSimple && Shape.isStandard(context().findKeyDeserializer(key, null))
                    ? new Jackson2Shape(json, key)
                    : null;
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    @Override
    public @Nullable String tagging() throws JsonFailure {
        try {
            var tags = json.getDeserializationConfig().findTypeDeserializer(type);
            if (tags == null
                    || tags.getTypeInclusion() == null
                    || !Shape.isStandard(tags.getTypeIdResolver())
                    || tags.getDefaultImpl() != null) {
                return null;
            }
            return taggingBy(tags.getTypeIdResolver().getMechanism(), tags.getTypeInclusion(), tags.getPropertyName());
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    @Override
    public Map<String, Class<?>> namedSubtypes() {
        var config = json.getDeserializationConfig();
        Map<String, Class<?>> named = new HashMap<>();
        config
                .getSubtypeResolver()
                .collectAndResolveSubtypesByTypeId(config, AnnotatedClassResolver.resolve(config, type, config))
                .stream()
                .filter(NamedType::hasName)
                .forEach(each -> named.put(each.getName(), each.getType()));
        return named;
    }

    private DefaultDeserializationContext context() {
        return ((DefaultDeserializationContext) json.getDeserializationContext())
                .createDummyInstance(json.getDeserializationConfig());
    }
}
