package io.raftkit.typed;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.raftkit.model.Bytes;
import io.raftkit.typed.json.CommandScope;
import io.raftkit.typed.json.Jackson3Mapper;
import io.raftkit.typed.json.MappedCodec;
import tools.jackson.databind.json.JsonMapper;

/** The ways to get a JSON codec. */
enum Flavour {
    JACKSON_2,
    JACKSON_2_PLAIN_MAPPER,
    JACKSON_2_SPRING_MAPPER,
    JACKSON_3,
    JACKSON_3_PLAIN_MAPPER;

    <T> Codec<T> of(Class<T> type) {
        return switch (this) {
            case JACKSON_2 -> JsonCodec.of(type);
            case JACKSON_2_PLAIN_MAPPER -> JsonCodec.of(type, new ObjectMapper());
            case JACKSON_2_SPRING_MAPPER -> JsonCodec.of(type, springMapper());
            case JACKSON_3 -> MappedCodec.standard(type, Jackson3Mapper.standard(type));
            case JACKSON_3_PLAIN_MAPPER -> Jackson3Codec.of(type, new JsonMapper());
        };
    }

    <T> Codec<T> of(GenericType<T> type) {
        return switch (this) {
            case JACKSON_2 -> JsonCodec.of(type);
            case JACKSON_2_PLAIN_MAPPER -> JsonCodec.of(type, new ObjectMapper());
            case JACKSON_2_SPRING_MAPPER -> JsonCodec.of(type, springMapper());
            case JACKSON_3 -> MappedCodec.standard(type.type(), Jackson3Mapper.standard(type.type()));
            case JACKSON_3_PLAIN_MAPPER -> Jackson3Codec.of(type, new JsonMapper());
        };
    }

    /** Decodes as a node decodes a command. */
    static <T> T command(Codec<T> codec, Bytes encoded) {
        return CommandScope.read(() -> codec.decode(encoded));
    }

    static <T> T earlierCommand(Codec<T> codec, Bytes encoded) {
        return CommandScope.read(() -> codec.decodeEarlier(encoded));
    }

    /** Lenient and with the usual modules, as in Spring Boot 3, and with names of its own. */
    static ObjectMapper springMapper() {
        return new ObjectMapper()
                .registerModules(new JavaTimeModule(), new Jdk8Module())
                .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }
}
