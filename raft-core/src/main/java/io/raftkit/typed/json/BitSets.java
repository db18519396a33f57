package io.raftkit.typed.json;

import java.util.Base64;
import java.util.BitSet;
import java.util.Map;

/**
 * A {@link BitSet} as Base64. Jackson writes only whether it is empty, and 0.3.0 reads that as an empty set. Commands
 * must be read alike by all releases, so they cannot have bits.
 */
final class BitSets {
    private static final Map<String, Boolean> EMPTY = Map.of("empty", true);

    private BitSets() {}

    static Object write(BitSet bits) {
        return bits.isEmpty() ? EMPTY : Base64.getEncoder().encodeToString(bits.toByteArray());
    }

    static BitSet read(Object json) {
        if (json instanceof String text && !CommandScope.isEntered()) {
            return BitSet.valueOf(Base64.getDecoder().decode(text));
        }
        if (json instanceof Map<?, ?> && (!CommandScope.isCheck() || json.equals(EMPTY))) {
            return new BitSet();
        }
        throw new IllegalArgumentException(
                "a BitSet is Base64, and must be empty in a command: use a long[] or a Set<Integer> there");
    }
}
