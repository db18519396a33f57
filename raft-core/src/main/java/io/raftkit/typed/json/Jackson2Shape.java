package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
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
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import java.lang.reflect.Modifier;
import java.time.Month;
import java.util.ArrayList;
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
        JsonDeserializer<?> reader = ask(() -> context().findContextualValueDeserializer(type, null));
        while (reader.getDelegatee() != null
                && reader.handledType() == reader.getDelegatee().handledType()) {
            reader = reader.getDelegatee();
        }
        return reader;
    }

    private static <T extends @Nullable Object> T ask(Question<T, JsonMappingException> question) throws JsonFailure {
        try {
            return question.run();
        } catch (JsonMappingException e) {
            throw Jackson2Mapper.failure(e);
        }
    }

    private boolean isWritable() throws JsonFailure {
        return !(writer() instanceof UnknownSerializer)
                || (raw().getDeclaredFields().length == 0 && !json.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS));
    }

    private Object writer() throws JsonFailure {
        // A serializer that is first requested by its JavaType is never cached for its class, which slows each write.
        var context = json.getSerializerProviderInstance();
        return ask(
                () -> type.hasGenericTypes() ? context.findValueSerializer(type) : context.findValueSerializer(raw()));
    }

    @Override
    public boolean isWrittenByFields() throws JsonFailure {
        Object writer = writer();
        return writer instanceof BeanSerializerBase || writer instanceof UnknownSerializer;
    }

    @Override
    public List<Part> parts() {
        BeanDescription bean = json.getSerializationConfig().introspect(type);
        return Stream.concat(
                        bean.findProperties().stream()
                                .filter(BeanPropertyDefinition::couldSerialize)
                                .map(each -> part(each.getName(), each.getAccessor(), each.getField())),
                        Stream.ofNullable(bean.findAnyGetter()).map(each -> part("", each, null)))
                .toList();
    }

    @Override
    public List<Part> value() {
        AnnotatedMember value = json.getSerializationConfig().introspect(type).findJsonValueAccessor();
        return value == null ? List.of() : List.of(part("", value, null));
    }

    private Part part(String name, AnnotatedMember accessor, @Nullable AnnotatedMember field) {
        JsonSerialize writer = accessor.getAnnotation(JsonSerialize.class);
        JsonDeserialize reader = accessor.getAnnotation(JsonDeserialize.class);
        accessor.fixAccess(false);
        return new Part(
                name,
                accessor.getMember(),
                field == null ? null : field.getMember(),
                new Jackson2Shape(json, accessor.getType()),
                accessor::getAnnotation,
                isCustom(reader) || (writer != null && writer.as() == Void.class && writer.contentAs() == Void.class),
                (writer != null && writer.contentUsing() != JsonSerializer.None.class)
                        || (reader != null && reader.contentUsing() != JsonDeserializer.None.class),
                accessor::getValue);
    }

    private static boolean isCustom(@Nullable JsonDeserialize reader) {
        return reader != null && reader.as() == Void.class && reader.contentAs() == Void.class;
    }

    @Override
    public Annotations annotations() {
        var config = json.getDeserializationConfig();
        return AnnotatedClassResolver.resolve(config, type, config)::getAnnotation;
    }

    @Override
    public List<Declared> members() {
        BeanDescription bean = json.getDeserializationConfig().introspect(type);
        List<Declared> members = new ArrayList<>();
        bean.getClassInfo().fields().forEach(each -> members.add(new Declared(each.getName(), each::getAnnotation)));
        bean.getClassInfo()
                .memberMethods()
                .forEach(each -> members.add(new Declared(each.getName(), each::getAnnotation)));
        bean.findProperties().stream()
                .filter(BeanPropertyDefinition::hasConstructorParameter)
                .forEach(each -> members.add(
                        new Declared(each.getInternalName(), each.getConstructorParameter()::getAnnotation)));
        return members;
    }

    @Override
    public @Nullable Class<?> keyClass() {
        return type.getKeyType() == null ? null : type.getKeyType().getRawClass();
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
        return ask(() -> json.getSerializerProviderInstance().findTypeSerializer(type));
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
    public boolean writesKeysByToString() throws JsonFailure {
        return ask(() -> json.getSerializerProviderInstance().findKeySerializer(type.getKeyType(), null))
                instanceof StdKeySerializers.Default;
    }

    /** The property names that Jackson ignores when reading. A record's constructor still has parameters for them. */
    @Override
    public Set<String> ignoredNames() {
        BeanDescription bean = json.getDeserializationConfig().introspect(type);
        var _ = bean.findProperties(); // collects the ignored names
        Set<String> names = new HashSet<>(bean.getIgnoredPropertyNames());
        JsonIgnoreProperties.Value listed = ignorals();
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
    public JsonIgnoreProperties.@Nullable Value ignorals() {
        var config = json.getDeserializationConfig();
        return config.getDefaultPropertyIgnorals(raw(), AnnotatedClassResolver.resolve(config, type, config));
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
        Map<String, Property> all = new LinkedHashMap<>();
        ((BeanDeserializerBase) reader()).properties().forEachRemaining(field -> {
            boolean isPlain =
                    !isCustom(field.getAnnotation(JsonDeserialize.class)) && field.getInjectableValueId() == null;
            boolean isRequired = field instanceof CreatorProperty
                    && field.getInjectableValueId() == null
                    && (field.isRequired()
                            || json.isEnabled(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES));
            all.put(
                    field.getName(),
                    new Property(
                            isPlain ? new Jackson2Shape(json, field.getType()) : null,
                            field::getAnnotation,
                            field.getAnnotation(JsonSerialize.class) != null,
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
                        .anyMatch(each -> each != null && ((Annotations) each::getAnnotation).flatten());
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
        boolean isSimple = key.isEnumType() || ScalarTypes.describe(key.getRawClass()) != null;
        return isSimple && Shape.isStandard(ask(() -> context().findKeyDeserializer(key, null)))
                ? new Jackson2Shape(json, key)
                : null;
    }

    @Override
    public @Nullable String tagging() throws JsonFailure {
        var tags = ask(() -> json.getDeserializationConfig().findTypeDeserializer(type));
        return tags == null
                        || tags.getTypeInclusion() == null
                        || !Shape.isStandard(tags.getTypeIdResolver())
                        || tags.getDefaultImpl() != null
                ? null
                : taggingBy(tags.getTypeIdResolver().getMechanism(), tags.getTypeInclusion(), tags.getPropertyName());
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
