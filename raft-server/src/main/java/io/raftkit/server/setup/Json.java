package io.raftkit.server.setup;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/**
 * JSON as maps, lists, strings, numbers and booleans. Uses only Jackson's parser and generator, because frameworks
 * change their behaviour when they find its data binding on the class path.
 */
public final class Json {
    private static final JsonFactory FACTORY = JsonFactory.builderWithJackson2Defaults()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** The text is not valid JSON. */
    public static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1;

        private final String place;

        private MalformedException(JacksonException cause) {
            // Drop Jackson's suffix "(start marker at ...)", which has a placeholder instead of the text's name.
            super(
                    cause.getOriginalMessage()
                            .lines()
                            .findFirst()
                            .orElse("malformed")
                            .replaceAll(" \\(start marker at .*", ""),
                    cause);
            TokenStreamLocation where = cause.getLocation();
            place = where == null || where.getLineNr() < 1
                    ? ""
                    : " line " + where.getLineNr() + " column " + where.getColumnNr();
        }

        /** The line and column, to append to the text's name; empty if they are unknown. */
        String place() {
            return place;
        }
    }

    private Json() {}

    /** Parses a JSON object; empty if the text is blank, or a JSON value other than an object. */
    public static Optional<Map<String, @Nullable Object>> readObject(byte[] text) throws MalformedException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return Optional.empty();
            }
            Map<String, @Nullable Object> object = object(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "more text follows the object");
            }
            return Optional.of(object);
        } catch (JacksonException e) {
            throw new MalformedException(e);
        }
    }

    private static Map<String, @Nullable Object> object(JsonParser parser) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.getString();
            parser.nextToken();
            fields.put(name, value(parser));
        }
        return fields;
    }

    private static @Nullable Object value(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> {
                List<@Nullable Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value(parser));
                }
                yield items;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> parser.getString();
        };
    }

    /** Writes a value. */
    public static byte[] write(@Nullable Object value) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(generator, value);
        }
        return text.toByteArray();
    }

    /** Writes a value as text, for a message. */
    public static String text(@Nullable Object value) {
        return new String(write(value), StandardCharsets.UTF_8);
    }

    private static void write(JsonGenerator generator, @Nullable Object value) {
        switch (value) {
            case null -> generator.writeNull();
            case String text -> generator.writeString(text);
            case Boolean flag -> generator.writeBoolean(flag);
            case Double number -> generator.writeNumber(number); // as a text if it is not finite
            case Number number -> generator.writeNumber(number.toString());
            case double[] numbers -> generator.writeArray(numbers, 0, numbers.length);
            case Map<?, ?> fields -> {
                generator.writeStartObject();
                fields.forEach((name, field) -> write(generator.writeName(String.valueOf(name)), field));
                generator.writeEndObject();
            }
            case Collection<?> items -> {
                generator.writeStartArray();
                items.forEach(item -> write(generator, item));
                generator.writeEndArray();
            }
            default ->
                throw new IllegalArgumentException("a " + value.getClass().getName() + " is no JSON value");
        }
    }
}
