package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.Arrays;
import org.mapdb.DataInput2;
import org.mapdb.serializer.SerializerStringDelta2;

/**
 * Fixes a bug in {@code Serializer.STRING_DELTA2} that loses keys. If a tree node with a non-ASCII character is split,
 * and one half is pure ASCII, MapDB writes that half with the high bit set in each byte, which corrupts its keys.
 */
final class DeltaStrings extends SerializerStringDelta2 {
    private static final int ASCII = 0x7F;

    @Override
    public StringArrayKeys valueArrayCopyOfRange(Object keys, int from, int to) {
        return valueArrayFromArray(Arrays.copyOfRange(valueArrayToArray(keys), from, to));
    }

    /** Repairs a node that an earlier release corrupted in a split, unless that release changed the node afterwards. */
    @Override
    public StringArrayKeys valueArrayDeserialize(DataInput2 input, int size) throws IOException {
        StringArrayKeys keys = super.valueArrayDeserialize(input, size);
        if (keys instanceof CharArrayKeys || !isGarbled(keys.getKeyString(size - 1))) {
            return keys;
        }
        Object[] stored = valueArrayToArray(keys);
        if (!Arrays.stream(stored).allMatch(key -> isGarbled((String) key))) {
            return keys;
        }
        return valueArrayFromArray(
                Arrays.stream(stored).map(key -> repaired((String) key)).toArray());
    }

    private static boolean isGarbled(String key) {
        return key.isEmpty() || key.charAt(0) > ASCII;
    }

    private static String repaired(String key) {
        StringBuilder repaired = new StringBuilder();
        key.chars().forEach(letter -> repaired.append((char) (letter & ASCII)));
        return repaired.toString();
    }
}
