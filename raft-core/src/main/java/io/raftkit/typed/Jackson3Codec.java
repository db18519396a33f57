package io.raftkit.typed;

import io.raftkit.typed.json.Jackson3Mapper;
import io.raftkit.typed.json.MappedCodec;
import tools.jackson.databind.ObjectMapper;

/**
 * Creates codecs like {@link JsonCodec} with your own mapper of Jackson 3, such as that of Spring Boot 4. Without a
 * mapper, use {@link JsonCodec#of(Class)}.
 */
public final class Jackson3Codec {
    private Jackson3Codec() {}

    /**
     * A codec for a record, a sealed interface of records, or a simple type such as {@code Long}. The codec uses a copy
     * of the mapper, and extends that copy for types that the mapper does not support.
     *
     * @throws IllegalArgumentException if values of the type could never be read; the message names the field
     */
    public static <T> Codec<T> of(Class<T> type, ObjectMapper mapper) {
        return MappedCodec.custom(type, Jackson3Mapper.of(mapper));
    }

    /** Like {@link #of(Class, ObjectMapper)}, for a type such as {@code List<Transfer>}. */
    public static <T> Codec<T> of(GenericType<T> type, ObjectMapper mapper) {
        return MappedCodec.custom(type.type(), Jackson3Mapper.of(mapper));
    }
}
