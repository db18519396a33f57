package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import io.raftkit.model.Bytes;
import java.io.EOFException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.TypeFactory;

/** The {@link Mapper} that wraps an {@code ObjectMapper} of Jackson 3. */
public final class Jackson3Mapper extends Mapper {
    private final ObjectMapper json;
    private final Map<Type, ObjectReader> wholeReaders = new ConcurrentHashMap<>();

    /** The mapper without {@link Additions}, from which {@link #with} builds its copies. */
    private final ObjectMapper origin;

    /** A parser factory with other limits, used instead of the mapper's immutable factory; null if not needed. */
    private final @Nullable TokenStreamFactory parsers;

    private final boolean isUnlimited;

    private Jackson3Mapper(
            ObjectMapper json, ObjectMapper origin, @Nullable TokenStreamFactory parsers, boolean isUnlimited) {
        this.isUnlimited = isUnlimited;
        this.parsers = parsers;
        this.json = json;
        this.origin = origin;
    }

    /** Wraps the application's mapper. */
    public static Mapper of(ObjectMapper json) {
        return new Jackson3Mapper(json, json, null, false);
    }

    /**
     * The default mapper. It reads like {@link Jackson2Mapper#standard}, so that replaying a log gives the same state
     * with either Jackson version.
     */
    public static Mapper standard(Type type) {
        SimpleModule unsupported = new SimpleModule();
        Scalar.ALL.forEach(each -> refuse(unsupported, each.type()));
        Versions.OPTIONALS.forEach(each -> refuse(unsupported, each));
        JsonMapper.Builder builder = JsonMapper.builderWithJackson2Defaults()
                .annotationIntrospector(new Unsealed())
                .addModule(Jackson3Locales.module());
        Class<?> raw = TypeFactory.rawClass(type);
        if (raw.isSealed()) {
            builder.addMixIn(raw, Named.class).registerSubtypes(raw.getPermittedSubclasses());
        }
        ObjectMapper full = builder.build();
        return new Jackson3Mapper(full.rebuild().addModule(unsupported).build(), full, null, false);
    }

    private static <T> void refuse(SimpleModule module, Class<T> type) {
        module.addDeserializer(type, new ValueDeserializer<T>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) {
                return context.reportInputMismatch(type, "%s needs feature level 2", type.getSimpleName());
            }
        });
    }

    /** Turns off Jackson 3's discovery of the subtypes of sealed types, which Jackson 2 does not have. */
    private static final class Unsealed extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated annotated) {
            return annotated.hasAnnotation(JsonSubTypes.class) ? super.findSubtypes(config, annotated) : null;
        }
    }

    @Override
    boolean isMutable() {
        return false;
    }

    @Override
    Mapper copy() {
        return this; // immutable
    }

    @Override
    Mapper unlimited() {
        TokenStreamFactory own = json.tokenStreamFactory();
        return new Jackson3Mapper(
                json,
                origin,
                own.rebuild()
                        .streamReadConstraints(own.streamReadConstraints()
                                .rebuild()
                                .maxNameLength(Integer.MAX_VALUE)
                                .maxStringLength(Integer.MAX_VALUE)
                                .maxNumberLength(Integer.MAX_VALUE)
                                .build())
                        .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
                        .build(),
                true);
    }

    @Override
    Mapper shallow(int maxDepth) {
        TokenStreamFactory own = parsers == null ? json.tokenStreamFactory() : parsers;
        TokenStreamFactory limited = own.rebuild()
                .streamReadConstraints(own.streamReadConstraints()
                        .rebuild()
                        .maxNestingDepth(maxDepth)
                        .build())
                .build();
        return new Jackson3Mapper(json, origin, limited, isUnlimited);
    }

    @Override
    Mapper with(Additions additions) {
        MapperBuilder<?, ?> copy = origin.rebuild();
        copy.addModule(new Jackson3Module(additions, origin.deserializationConfig()))
                .registerSubtypes(additions.types().subtypes())
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
        Jackson3Order.addTo(copy);
        if (additions.isStrict()) {
            copy.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                    .disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                    .disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
        }
        if (additions.types().hasNewFields()) {
            copy.disable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .disable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
        }
        if (additions.zones()) {
            copy.disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                    .disable(DateTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID)
                    .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                    .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
            for (Scalar<?> zoned : List.of(Scalar.ZONED, Scalar.OFFSET)) {
                copy.withConfigOverride(zoned.type(), override -> {
                    if (override.getFormat() == null) {
                        override.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
                    }
                });
            }
        }
        ObjectMapper built = copy.build();
        return new Jackson3Mapper(built, built, parsers, isUnlimited);
    }

    @Override
    Mapper namingLikeOtherJackson() {
        ObjectMapper copy = json.rebuild().accessorNaming(new Jackson2Naming()).build();
        return new Jackson3Mapper(copy, copy, parsers, isUnlimited);
    }

    /** Jackson 2 accepts any character after the prefix of an accessor, and lowers all leading capitals. */
    private static final class Jackson2Naming extends DefaultAccessorNamingStrategy.Provider {
        private static final long serialVersionUID = 1;

        @Override
        public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
            return new DefaultAccessorNamingStrategy(config, type, "set", "get", "is", null) {
                @Override
                protected @Nullable String stdManglePropertyName(String accessor, int prefixLength) {
                    char[] name = accessor.substring(prefixLength).toCharArray();
                    for (int i = 0; i < name.length && Character.isUpperCase(name[i]); i++) {
                        name[i] = Character.toLowerCase(name[i]);
                    }
                    return name.length == 0 ? null : new String(name);
                }
            };
        }
    }

    @Override
    Bytes write(Type type, Object value) throws JsonFailure {
        JavaType declared = json.constructType(type);
        try {
            // Write with the declared type. Otherwise Jackson omits the subtype tag.
            return Bytes.wrap(
                    declared.hasGenericTypes()
                            ? json.writeValueAsBytes(new Declared(declared, value))
                            : json.writerFor(declared).writeValueAsBytes(value));
        } catch (JacksonException e) {
            throw failure(e);
        }
    }

    /** Writes a value as if it were a field. At the root, Jackson loses type arguments or the fields of subtypes. */
    private record Declared(JavaType type, Object value) implements JacksonSerializable {
        @Override
        public void serialize(JsonGenerator out, SerializationContext context) {
            TypeSerializer tags = context.findTypeSerializer(type);
            JavaType actual = type.isContainerType() ? type : context.constructSpecializedType(type, value.getClass());
            ValueSerializer<Object> writer = context.findContentValueSerializer(actual, null);
            if (tags == null) {
                writer.serialize(value, out, context);
            } else {
                writer.serializeWithType(value, out, context, tags);
            }
        }

        @Override
        public void serializeWithType(JsonGenerator out, SerializationContext context, TypeSerializer tags) {
            serialize(out, context);
        }
    }

    @Override
    @Nullable
    Object read(Type type, Bytes encoded) throws JsonFailure {
        try {
            ObjectReader reader = json.readerFor(json.constructType(type));
            return isText(encoded) ? reader.readValue(encoded.toUtf8()) : reader.readValue(encoded.asInputStream());
        } catch (JacksonException e) {
            throw failure(e);
        }
    }

    @Override
    @Nullable
    Object readWhole(Type type, Bytes encoded) throws JsonFailure {
        try {
            ObjectReader reader = wholeReader(type);
            if (parsers != null) {
                try (JsonParser in = parser(encoded)) {
                    return reader.readValue(in);
                }
            }
            return isText(encoded) ? reader.readValue(encoded.toUtf8()) : reader.readValue(encoded.asInputStream());
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    private ObjectReader wholeReader(Type type) {
        ObjectReader reader = wholeReaders.get(type);
        if (reader == null) {
            // Set on the reader: on the mapper, this feature would also affect nested reads by custom deserializers.
            reader = json.readerFor(json.constructType(type)).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
            wholeReaders.put(type, reader);
        }
        return reader;
    }

    @Override
    boolean isDeeperThan(int limit, Bytes encoded) throws JsonFailure {
        try (JsonParser in = parser(encoded)) {
            int depth = 0;
            for (JsonToken token = in.nextToken(); token != null && depth <= limit; token = in.nextToken()) {
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                if (token == JsonToken.VALUE_STRING && encoded.length() > LONG_TEXT_BYTES) {
                    in.getString();
                }
            }
            return depth > limit;
        } catch (JacksonException e) {
            throw failure(e);
        }
    }

    @Override
    Tree parse(Bytes encoded, Tree.Builder builder) throws JsonFailure {
        try (JsonParser in = parser(encoded)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                Tree whole = builder.add(token.name(), in.getString());
                if (whole != null) {
                    return whole;
                }
            }
            throw failure(new EOFException("no value"));
        } catch (JacksonException e) {
            throw failure(e);
        }
    }

    private JsonParser parser(Bytes encoded) {
        if (parsers != null) {
            var context = json._deserializationContext();
            return isText(encoded)
                    ? parsers.createParser(context, isUnlimited ? withPlainSurrogates(encoded) : encoded.toUtf8())
                    : parsers.createParser(context, encoded.asInputStream());
        }
        return isText(encoded) ? json.createParser(encoded.toUtf8()) : json.createParser(encoded.asInputStream());
    }

    private boolean isText(Bytes encoded) {
        return !json.tokenStreamFactory().canHandleBinaryNatively() && ByteScans.hasEscapedSurrogate(encoded);
    }

    @Override
    Shape shape(Type type) {
        return new Jackson3Shape(json, json.constructType(type));
    }

    static JsonFailure failure(Exception e) {
        String field = "";
        int depth = 0;
        if (e instanceof JacksonException mapping) {
            for (JacksonException.Reference step : mapping.getPath()) {
                depth++;
                field = JsonFailure.field(field, step.from(), step.getPropertyName());
            }
        }
        return new JsonFailure(
                field, depth, e instanceof JacksonException own ? own.getOriginalMessage() : e.getMessage(), e);
    }
}
