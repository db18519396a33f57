package io.raftkit.typed.json;

import java.util.Base64;
import java.util.BitSet;
import java.util.Map;

/**
 * Encodes a {@link BitSet} as {@code {"empty":true}}, or with its bits in Base64 in place of true. Release 0.3.0 writes
 * only the flag and ignores it when reading, so it always decodes an empty set. All releases must decode a command
 * identically, so a {@code BitSet} in a command must be empty.
 */
final class BitSets {
    private static final String FIELD = "empty";

    private BitSets() {}

    static Object write(BitSet bits) {
        if (bits.isEmpty() || EncodingMode.EARLIER_RESULT.isCurrent()) {
            return Map.of(FIELD, bits.isEmpty());
        }
        if (EncodingMode.COMMAND.isCurrent()) {
            throw refusal();
        }
        return Map.of(FIELD, Base64.getEncoder().encodeToString(bits.toByteArray()));
    }

    static BitSet read(Object json) {
        if (!(json instanceof Map<?, ?> fields) || (CommandScope.isCheck() && !fields.equals(Map.of(FIELD, true)))) {
            throw refusal();
        }
        return fields.get(FIELD) instanceof String text && !CommandScope.isEntered()
                ? BitSet.valueOf(Base64.getDecoder().decode(text))
                : new BitSet();
    }

    private static IllegalArgumentException refusal() {
        return new IllegalArgumentException(
                "a BitSet is an object, and must be empty in a command: use a long[] or a Set<Integer> there");
    }
}
