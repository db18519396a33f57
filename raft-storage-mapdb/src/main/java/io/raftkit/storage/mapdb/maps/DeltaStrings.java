package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.Arrays;
import org.mapdb.DataInput2;
import org.mapdb.serializer.SerializerStringDelta2;

/**
 * {@code Serializer.STRING_DELTA2} without its loss of keys. If a node with a letter outside ASCII is split, and one
 * half has no such letter, MapDB writes that half with the high bit set in each byte, and reads other keys.
 */
final class DeltaStrings extends SerializerStringDelta2 {
    private static final int ASCII = 0x7F;

    @Override
    public StringArrayKeys valueArrayCopyOfRange(Object keys, int from, int to) {
        return valueArrayFromArray(Arrays.copyOfRange(valueArrayToArray(keys), from, to));
    }

    /** Mends such a half of an earlier release, unless that release has changed it afterwards. */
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
                Arrays.stream(stored).map(key -> mended((String) key)).toArray());
    }

    private static boolean isGarbled(String key) {
        return key.isEmpty() || key.charAt(0) > ASCII;
    }

    private static String mended(String key) {
        StringBuilder mended = new StringBuilder();
        key.chars().forEach(letter -> mended.append((char) (letter & ASCII)));
        return mended.toString();
    }
}
