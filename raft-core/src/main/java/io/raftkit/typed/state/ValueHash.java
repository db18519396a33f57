package io.raftkit.typed.state;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Hashes one declared state, so that equal values have equal hashes. The order of fields, subtypes, constants, sets and
 * maps does not count, but that of lists does. The arithmetic is part of the protocol: see FORMATS.md.
 */
final class ValueHash {
    private static final int STEPS_BETWEEN_PAUSES = 1 << 16;

    private final Nesting nesting = new Nesting();
    private final IntConsumer throttle;
    private int steps;

    ValueHash(IntConsumer throttle) {
        this.throttle = throttle;
    }

    long of(TypeAdapter type, @Nullable Object value) throws IOException {
        if (value == null) {
            return 0;
        }
        return switch (type) {
            case OptionalAdapter optional -> of(optional.content(), OptionalAdapter.unwrap(value));
            // The text of these has changed with JDK 19.
            case TextAdapter simple
            when simple.plain(value) instanceof Number number
                    && (number instanceof Double || number instanceof Float) ->
                pair(1, Double.doubleToLongBits(number.doubleValue()));
            case TextAdapter simple -> ofText(simple.text(value, ReaderSchema.SELF));
            case CollectionAdapter collection -> ofElements(collection, (Collection<?>) value);
            case MapAdapter map -> ofEntries(map, value);
            case SealedAdapter sealed -> {
                int i = sealed.indexOf(value);
                yield named(sealed.labels().get(i), sealed.parts().get(i), value);
            }
            case RecordAdapter record -> (Long) nesting.descend(() -> ofFields(record, value));
        };
    }

    private long ofText(String text) {
        long hash = 1;
        for (int i = 0; i < text.length(); i++) {
            hash = pair(hash, text.charAt(i));
        }
        return hash;
    }

    private long ofElements(CollectionAdapter type, Collection<?> elements) throws IOException {
        long hash = 1;
        for (Object element : elements) {
            long next = of(type.content(), element);
            hash = type.isSet() ? hash + pair(1, next) : pair(hash, next);
        }
        return hash;
    }

    private long ofEntries(MapAdapter type, Object map) throws IOException {
        long hash = 1;
        for (Map.Entry<?, ?> entry : type.kind().entries(map)) {
            hash += pair(of(type.key(), entry.getKey()), of(type.content(), entry.getValue()));
        }
        return hash;
    }

    private long ofFields(RecordAdapter type, Object record) throws IOException {
        long hash = 1;
        for (int i = 0; i < type.labels().size(); i++) {
            hash += named(type.labels().get(i), type.parts().get(i), type.get(record, i));
        }
        return hash;
    }

    private long named(Label label, TypeAdapter type, @Nullable Object value) throws IOException {
        return pair(ofText(label.name()), of(type, value));
    }

    /** Combines two hashes in order, by the finalizer of SplitMix64. Counts as one byte for the throttle. */
    private long pair(long first, long second) {
        if (++steps % STEPS_BETWEEN_PAUSES == 0) {
            throttle.accept(STEPS_BETWEEN_PAUSES);
        }
        long z = (first + 1) * 0x9E37_79B9_7F4A_7C15L + second;
        z = (z ^ (z >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }
}
