package io.raftkit.typed;

import io.raftkit.shapes.Described;
import io.raftkit.typed.json.MappedCodec;
import java.util.Optional;

/** Finds the schemas of the library's own codecs. */
final class Descriptions {
    private Descriptions() {}

    /** A new description; empty if the codec cannot describe itself. */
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
