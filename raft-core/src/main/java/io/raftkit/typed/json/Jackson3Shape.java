package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import java.lang.reflect.Modifier;
import java.time.Month;
import java.util.ArrayList;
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
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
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
        ValueDeserializer<?> reader =
                ask(() -> json._deserializationContext().findContextualValueDeserializer(type, null));
        while (reader.getDelegatee() != null
                && reader.handledType() == reader.getDelegatee().handledType()) {
            reader = reader.getDelegatee();
        }
        return reader;
    }

    private static <T extends @Nullable Object> T ask(Question<T, JacksonException> question) throws JsonFailure {
        try {
            return question.run();
        } catch (JacksonException e) {
            throw Jackson3Mapper.failure(e);
        }
    }

    private boolean isWritable() throws JsonFailure {
        return !(writer() instanceof UnknownSerializer)
                || (raw().getDeclaredFields().length == 0 && !json.isEnabled(SerializationFeature.FAIL_ON_EMPTY_BEANS));
    }

    private Object writer() throws JsonFailure {
        // A serializer that is first requested by its JavaType is never cached for its class, which slows each write.
        var context = json._serializationContext();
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
        BeanDescription bean = json._serializationContext().introspectBeanDescription(type);
        return Stream.concat(
                        bean.findProperties().stream()
                                .filter(BeanPropertyDefinition::couldSerialize)
                                .map(each -> part(each.getName(), each.getAccessor(), each.getField())),
                        Stream.ofNullable(bean.findAnyGetter()).map(each -> part("", each, null)))
                .toList();
    }

    @Override
    public List<Part> value() {
        AnnotatedMember value =
                json._serializationContext().introspectBeanDescription(type).findJsonValueAccessor();
        return value == null ? List.of() : List.of(part("", value, null));
    }

    private Part part(String name, AnnotatedMember accessor, @Nullable AnnotatedMember field) {
        JsonSerialize writer = accessor.getAnnotation(JsonSerialize.class);
        accessor.fixAccess(false);
        return new Part(
                name,
                accessor.getMember(),
                field == null ? null : field.getMember(),
                new Jackson3Shape(json, accessor.getType()),
                accessor::getAnnotation,
                isCustom(accessor.getAnnotation(JsonDeserialize.class))
                        || (writer != null && writer.as() == Void.class && writer.contentAs() == Void.class),
                false,
                accessor::getValue);
    }

    private static boolean isCustom(@Nullable JsonDeserialize reader) {
        return reader != null && reader.as() == Void.class && reader.contentAs() == Void.class;
    }

    @Override
    public Annotations annotations() {
        var config = json.deserializationConfig();
        return AnnotatedClassResolver.resolve(config, type, config)::getAnnotation;
    }

    @Override
    public List<Declared> members() {
        BeanDescription bean = json._deserializationContext().introspectBeanDescription(type);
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
                : tags.getTypeIdResolver().idFromValueAndType(json._serializationContext(), null, subtype);
    }

    private @Nullable TypeSerializer tags() throws JsonFailure {
        return ask(() -> json._serializationContext().findTypeSerializer(type));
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
    public boolean writesKeysByToString() throws JsonFailure {
        return ask(() -> json._serializationContext().findKeySerializer(type.getKeyType(), null))
                instanceof JDKKeySerializers.Default;
    }

    /** The property names that Jackson ignores when reading. A record's constructor still has parameters for them. */
    @Override
    public Set<String> ignoredNames() {
        BeanDescription bean = json._deserializationContext().introspectBeanDescription(type);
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
        return json._serializationContext().introspectBeanDescription(type).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .map(BeanPropertyDefinition::getName)
                .collect(Collectors.toSet());
    }

    @Override
    public JsonIgnoreProperties.@Nullable Value ignorals() {
        var config = json.deserializationConfig();
        return config.getDefaultPropertyIgnorals(raw(), AnnotatedClassResolver.resolve(config, type, config));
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
                            isPlain ? new Jackson3Shape(json, field.getType()) : null,
                            field::getAnnotation,
                            field.getAnnotation(JsonSerialize.class) != null,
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
        return isSimple
                        && Shape.isStandard(
                                ask(() -> json._deserializationContext().findKeyDeserializer(key, null)))
                ? new Jackson3Shape(json, key)
                : null;
    }

    @Override
    public @Nullable String tagging() throws JsonFailure {
        var tags = ask(() -> json._deserializationContext().findTypeDeserializer(type));
        return tags == null
                        || tags.getTypeInclusion() == null
                        || !Shape.isStandard(tags.getTypeIdResolver())
                        || tags.getDefaultImpl() != null
                ? null
                : taggingBy(tags.getTypeIdResolver().getMechanism(), tags.getTypeInclusion(), tags.getPropertyName());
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
