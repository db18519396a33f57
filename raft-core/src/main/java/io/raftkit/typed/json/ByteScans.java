package io.raftkit.typed.json;

import io.raftkit.model.Bytes;

/** Searches in JSON that cost much less than parsing it. They only decide which checks can be skipped. */
final class ByteScans {
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private ByteScans() {}

    /**
     * Whether the JSON may have an escaped surrogate, as Jackson writes for an emoji. Some Jackson versions reject any
     * such escape in a key when they parse bytes, but reject only unpaired surrogates when they parse a string.
     */
    static boolean hasEscapedSurrogate(Bytes json) {
        for (int i = find(json, 0, 0xff, '\\'); i + 2 < json.length(); i = find(json, i + 1, 0xff, '\\')) {
            if (json.at(i + 1) == 'u' && (json.at(i + 2) | 0x20) == 'd') {
                return true;
            }
        }
        return false;
    }

    static boolean hasControlCharacter(Bytes json) {
        return find(json, 0, 0xe0, 0) < json.length();
    }

    /** Whether the JSON has more than {@code limit} opening brackets and braces, including those in strings. */
    static boolean hasMoreBrackets(Bytes json, int limit) {
        int at = -1;
        for (int count = 0; count <= limit && at < json.length(); count++) {
            at = find(json, at + 1, 0xdf, '['); // the mask makes '{' equal to '['
        }
        return at < json.length();
    }

    /** Whether the JSON has a decimal point or a negative exponent outside its strings. */
    static boolean mayHaveFraction(Bytes json) {
        for (int i = 0; i < json.length(); i++) {
            byte each = json.at(i);
            if (each == '"') {
                do {
                    i = find(json, i + 1, 0xff, '"');
                } while (i < json.length() && isEscaped(json, i));
            } else if (each == '\\') {
                i++;
            } else if (each == '.' || (each == '-' && i > 0 && (json.at(i - 1) | 0x20) == 'e')) {
                return true;
            }
        }
        return false;
    }

    /** Whether an odd number of backslashes precedes a character of a string. */
    private static boolean isEscaped(Bytes json, int at) {
        int start = at;
        while (json.at(start - 1) == '\\') {
            start--;
        }
        return (at - start) % 2 == 1;
    }

    /** The index of the first byte from {@code from} on with {@code (byte & mask) == wanted}; else the length. */
    private static int find(Bytes json, int from, int mask, int wanted) {
        int i = from;
        for (; i <= json.length() - Long.BYTES; i += Long.BYTES) {
            long differences = (Long.reverseBytes(json.longAt(i)) & (mask * LOW_BITS)) ^ (wanted * LOW_BITS);
            long zeros = (differences - LOW_BITS) & ~differences & HIGH_BITS; // exact up to the lowest zero byte
            if (zeros != 0) {
                return i + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
            }
        }
        while (i < json.length() && (json.at(i) & mask) != wanted) {
            i++;
        }
        return i;
    }
}
