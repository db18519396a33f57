package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.raftkit.model.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The {@link Mapper} that wraps an {@code ObjectMapper} of Jackson 2. */
public final class Jackson2Mapper extends Mapper {
    private final ObjectMapper json;
    private final Map<Type, ObjectReader> wholeReaders = new ConcurrentHashMap<>();
    private final boolean isUnlimited;

    private Jackson2Mapper(ObjectMapper json, boolean isUnlimited) {
        this.isUnlimited = isUnlimited;
        this.json = json;
    }

    /** Wraps the application's mapper, which RaftKit never modifies. */
    public static Mapper of(ObjectMapper json) {
        return new Jackson2Mapper(json, false);
    }

    /**
     * The default mapper. Its settings must not change, because it reads, without {@link Additions}, the commands that
     * were appended below feature level 2.
     */
    public static Mapper standard(Type type) {
        JsonMapper.Builder builder = JsonMapper.builder().addModule(Jackson2Locales.module());
        Class<?> raw = TypeFactory.rawClass(type);
        if (raw.isSealed()) {
            builder.addMixIn(raw, Named.class).registerSubtypes(raw.getPermittedSubclasses());
        }
        return new Jackson2Mapper(builder.build(), false);
    }

    /** Copies a mapper. {@code ObjectMapper.copy()} cannot be used: it refuses subclasses that do not override it. */
    private static final class Copy extends ObjectMapper {
        private static final long serialVersionUID = 1;

        Copy(ObjectMapper original) {
            super(original);
        }
    }

    @Override
    boolean isMutable() {
        return true;
    }

    @Override
    Mapper copy() {
        return new Jackson2Mapper(new Copy(json), isUnlimited);
    }

    @Override
    @SuppressWarnings("deprecation") // the alternative, rebuilding the factory, works only for JSON factories
    Mapper unlimited() {
        ObjectMapper copy = new Copy(json);
        JsonFactory parsers = copy.getFactory();
        parsers.setStreamReadConstraints(parsers.streamReadConstraints()
                .rebuild()
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .maxNumberLength(Integer.MAX_VALUE)
                .build());
        parsers.disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW);
        return new Jackson2Mapper(copy, true);
    }

    @Override
    @SuppressWarnings("deprecation") // as in unlimited()
    Mapper shallow(int maxDepth) {
        ObjectMapper copy = new Copy(json);
        JsonFactory parsers = copy.getFactory();
        parsers.setStreamReadConstraints(parsers.streamReadConstraints()
                .rebuild()
                .maxNestingDepth(maxDepth)
                .build());
        return new Jackson2Mapper(copy, isUnlimited);
    }

    @Override
    Mapper with(Additions additions) {
        ObjectMapper copy =
                new Copy(json).registerModule(new Jackson2Module(additions, json.getDeserializationConfig()));
        Jackson2Order.addTo(copy);
        if (additions.isStrict()) {
            copy.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                    .disable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                    .disable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
        }
        copy.registerSubtypes(additions.types().subtypes());
        if (additions.types().hasNewFields()) {
            copy.disable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .disable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
        }
        if (additions.zones()) {
            copy.disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                    .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                    .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID);
            for (Scalar<?> zoned : List.of(Scalar.ZONED, Scalar.OFFSET)) {
                MutableConfigOverride override = copy.configOverride(zoned.type());
                if (override.getFormat() == null) {
                    override.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
                }
            }
        }
        return new Jackson2Mapper(copy, isUnlimited);
    }

    @Override
    Mapper namingLikeOtherJackson() {
        ObjectMapper copy = new Copy(json).setAccessorNaming(new Jackson3Naming());
        copy.setConfig(copy.getSerializationConfig().with(MapperFeature.USE_STD_BEAN_NAMING));
        copy.setConfig(copy.getDeserializationConfig().with(MapperFeature.USE_STD_BEAN_NAMING));
        return new Jackson2Mapper(copy, isUnlimited);
    }

    /** Jackson 3 needs a capital after the prefix of an accessor. The methods of a builder may have no prefix. */
    private static final class Jackson3Naming extends DefaultAccessorNamingStrategy.Provider {
        private static final long serialVersionUID = 1;

        @Override
        public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
            return withFirstCharAcceptance(false, false).forPOJO(config, type);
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
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Writes a value as if it were a field. At the root, Jackson loses type arguments or the fields of subtypes. */
    record Declared(JavaType type, Object value) implements JsonSerializable {
        @Override
        public void serialize(JsonGenerator out, SerializerProvider context) throws IOException {
            TypeSerializer tags = context.findTypeSerializer(type);
            JavaType actual = type.isContainerType() || type.isPrimitive()
                    ? type
                    : context.constructSpecializedType(type, value.getClass());
            if (tags == null) {
                context.findValueSerializer(actual, null).serialize(value, out, context);
            } else {
                context.findValueSerializer(actual, null).serializeWithType(value, out, context, tags);
            }
        }

        @Override
        public void serializeWithType(JsonGenerator out, SerializerProvider context, TypeSerializer tags)
                throws IOException {
            serialize(out, context);
        }
    }

    @Override
    @Nullable
    Object read(Type type, Bytes encoded) throws JsonFailure {
        try {
            return json.readValue(encoded.asInputStream(), json.constructType(type));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    @Nullable
    Object readWhole(Type type, Bytes encoded) throws JsonFailure {
        try {
            ObjectReader reader = wholeReader(type);
            return isText(encoded) ? reader.readValue(text(encoded)) : reader.readValue(encoded.asInputStream());
        } catch (IOException | RuntimeException e) {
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
                    in.getText();
                }
            }
            return depth > limit;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    Tree parse(Bytes encoded, Tree.Builder builder) throws JsonFailure {
        try (JsonParser in = parser(encoded)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                Tree whole = builder.add(token.name(), in.getText());
                if (whole != null) {
                    return whole;
                }
            }
            throw failure(new EOFException("no value"));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private JsonParser parser(Bytes encoded) throws IOException {
        return isText(encoded) ? json.createParser(text(encoded)) : json.createParser(encoded.asInputStream());
    }

    private String text(Bytes encoded) {
        return isUnlimited ? withPlainSurrogates(encoded) : encoded.toUtf8();
    }

    private boolean isText(Bytes encoded) {
        return !json.getFactory().canHandleBinaryNatively() && ByteScans.hasEscapedSurrogate(encoded);
    }

    @Override
    Shape shape(Type type) {
        return new Jackson2Shape(json, json.constructType(type));
    }

    static JsonFailure failure(Exception e) {
        String field = "";
        int depth = 0;
        if (e instanceof JsonMappingException mapping) {
            for (JsonMappingException.Reference step : mapping.getPath()) {
                depth++;
                field = JsonFailure.field(field, step.getFrom(), step.getFieldName());
            }
        }
        return new JsonFailure(
                field, depth, e instanceof JsonProcessingException own ? own.getOriginalMessage() : e.getMessage(), e);
    }
}
