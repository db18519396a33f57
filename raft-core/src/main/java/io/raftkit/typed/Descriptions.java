package io.raftkit.typed;

import io.raftkit.shapes.Described;
import io.raftkit.typed.json.MappedCodec;
import java.util.Optional;

/** Finds the schemas of the library's own codecs. */
final class Descriptions {
    private Descriptions() {}

    /** See {@link ProtobufCodec#trustingReserved}; any other codec is returned as it is. */
    @SuppressWarnings("unchecked") // the copy has the same type of messages
    static <C> Codec<C> trustingReserved(Codec<C> codec) {
        return codec instanceof ProtobufCodec<?> protobuf ? (Codec<C>) protobuf.trustingReserved() : codec;
    }

    /** Refuses a JSON codec whose type has a field that is neither mapped nor omitted. */
    static void requireMappedFields(Codec<?> codec) {
        if ((codec instanceof JsonCodec<?> json ? json.mapped() : codec) instanceof MappedCodec<?> mapped) {
            mapped.requireMappedFields();
        }
    }

    /** Computes the schema of a JSON or protobuf codec; empty for other codecs, or if the schema cannot be derived. */
    static Optional<Described> of(Codec<?> codec) {
        if (codec instanceof JsonCodec<?> json) {
            return of(json.mapped());
        }
        if (codec instanceof ProtobufCodec<?> protobuf) {
            return Optional.of(protobuf.describe());
        }
        return codec instanceof MappedCodec<?> mapped ? mapped.describe() : Optional.empty();
    }
}
