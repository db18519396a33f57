package io.raftkit.snapshot;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Lets a {@link MapNode} search strings, longs or integers without visiting them, which costs a cache miss or two for
 * each. One array has a <i>header</i> that describes the range of the node's keys, and then a <i>head</i> for each key:
 * its place in that range. Heads ascend with their keys. Only keys with equal heads must be compared.
 *
 * <pre>
 *   keys                                   header                 heads
 *   account1299  account13  account130     the prefix account1    "299"  "3"  "30"
 *   5000         5010       5600           from 5000, step 8      1      2    76
 * </pre>
 *
 * <p>These types compare only with themselves, so all keys of a node have the same one. The header stays until the
 * node is split or merged. Keys outside its range get the lowest or the highest head.
 */
final class KeyHeads {
    // The first byte of the header is the type of the keys.
    private static final byte OTHER = 0;
    private static final byte STRING = 1;
    private static final byte LONG = 2;
    private static final byte INTEGER = 3;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private KeyHeads() {}

    /** The array for ascending keys; null if it would not tell them apart, or they have another type. */
    static byte @Nullable [] of(Object[] keys) {
        byte type = typeOf(keys[0]);
        return type == OTHER ? null : type == STRING ? Strings.of(keys) : Numbers.of(type, keys);
    }

    /** Replaces the heads from {@code from} until before {@code to} by those of other keys. */
    static byte @Nullable [] spliced(byte @Nullable [] heads, int from, int to, Object... added) {
        if (heads == null) {
            return null;
        }
        int rest = heads.length - offset(heads, to);
        byte[] copy = new byte[offset(heads, from + added.length) + rest];
        System.arraycopy(heads, 0, copy, 0, offset(heads, from));
        System.arraycopy(heads, heads.length - rest, copy, copy.length - rest, rest);
        for (int i = 0; i < added.length; i++) {
            set(copy, from + i, added[i]);
        }
        return copy;
    }

    static boolean covers(byte[] heads, Object key) {
        return typeOf(key) == heads[0];
    }

    /** Like {@link MapNode#search}, for a key that the heads {@linkplain #covers cover}. */
    static <K extends Comparable<? super K>> int search(byte[] heads, Object[] keys, int width, K key) {
        int head = headOf(heads, key);
        int from = heads[0] == STRING ? Strings.countBelow(heads, head) : Numbers.countBelow(heads, head);
        int to = from;
        while (to < width && get(heads, to) == head) {
            to++;
        }
        boolean isUnique = heads[0] == STRING ? Strings.isUnique(head) : Numbers.isUnique(heads, head);
        return isUnique && to > from ? from : MapNode.search(keys, from, to, key);
    }

    private static byte typeOf(Object key) {
        return key instanceof String ? STRING : key instanceof Long ? LONG : key instanceof Integer ? INTEGER : OTHER;
    }

    private static int headOf(byte[] heads, Object key) {
        return key instanceof String text ? Strings.headOf(heads, text) : Numbers.headOf(heads, Numbers.valueOf(key));
    }

    private static int offset(byte[] heads, int slot) {
        return heads[0] == STRING ? Strings.PREFIX_AT + heads[1] + slot * Integer.BYTES : Numbers.HEADS_AT + slot;
    }

    private static int get(byte[] heads, int slot) {
        int at = offset(heads, slot);
        return heads[0] == STRING ? (int) INTS.get(heads, at) : Byte.toUnsignedInt(heads[at]);
    }

    private static void set(byte[] heads, int slot, Object key) {
        if (heads[0] == STRING) {
            INTS.set(heads, offset(heads, slot), headOf(heads, key));
        } else {
            heads[offset(heads, slot)] = (byte) headOf(heads, key);
        }
    }

    /**
     * The header has the length of the keys' common prefix, and that prefix. A head is an int: seven bits for each of
     * the next four characters, and three for how many characters follow the prefix. If a character needs more than
     * seven bits, all bits from there on are set.
     */
    private static final class Strings {
        static final int PREFIX_AT = 2;

        /** A longer prefix would take more time and heap than the heads save. */
        private static final int MAX_PREFIX = 32;

        private static final int CHARS = 4;
        private static final int CHAR_BITS = 7;
        private static final int LENGTH_BITS = 3;
        private static final int MAX_CHAR = (1 << CHAR_BITS) - 1;

        static byte @Nullable [] of(Object[] keys) {
            String first = (String) keys[0];
            String last = (String) keys[keys.length - 1];
            int most = Math.min(MAX_PREFIX, first.length());
            int prefix = 0;
            while (prefix < most && first.charAt(prefix) == last.charAt(prefix) && first.charAt(prefix) < MAX_CHAR) {
                prefix++;
            }
            if (headAfter(prefix, first) == headAfter(prefix, last)) {
                return null;
            }
            byte[] heads = new byte[PREFIX_AT + prefix + keys.length * Integer.BYTES];
            heads[0] = STRING;
            heads[1] = (byte) prefix;
            for (int i = 0; i < prefix; i++) {
                heads[PREFIX_AT + i] = (byte) first.charAt(i);
            }
            for (int slot = 0; slot < keys.length; slot++) {
                INTS.set(heads, PREFIX_AT + prefix + slot * Integer.BYTES, headAfter(prefix, (String) keys[slot]));
            }
            return heads;
        }

        static int headOf(byte[] heads, String key) {
            int prefix = heads[1];
            int common = Math.min(prefix, key.length());
            for (int i = 0; i < common; i++) {
                if (key.charAt(i) != heads[PREFIX_AT + i]) {
                    return key.charAt(i) < heads[PREFIX_AT + i] ? -1 : Integer.MAX_VALUE;
                }
            }
            return common < prefix ? -1 : headAfter(prefix, key);
        }

        private static int headAfter(int prefix, String key) {
            int head = 0;
            for (int i = 0; i < CHARS; i++) {
                int next = prefix + i < key.length() ? key.charAt(prefix + i) : 0;
                if (next >= MAX_CHAR) {
                    return ((head + 1) << (CHAR_BITS * (CHARS - i) + LENGTH_BITS)) - 1;
                }
                head = (head << CHAR_BITS) | next;
            }
            return (head << LENGTH_BITS) | Math.min(key.length() - prefix, CHARS + 1);
        }

        static int countBelow(byte[] heads, int head) {
            int first = PREFIX_AT + heads[1];
            int at = first;
            while (at < heads.length && (int) INTS.get(heads, at) < head) {
                at += Integer.BYTES;
            }
            return (at - first) / Integer.BYTES;
        }

        /** Whether no other key can have this head. */
        static boolean isUnique(int head) {
            return (head & ((1 << LENGTH_BITS) - 1)) <= CHARS;
        }
    }

    /**
     * The header has the logarithm of a step, and the first key. A head is one byte, because numbers take little heap:
     * 1 plus the steps from the first key.
     */
    private static final class Numbers {
        private static final int FIRST_AT = 2;
        static final int HEADS_AT = FIRST_AT + Long.BYTES;
        private static final int HIGHEST = 255;

        /** The keys take up to half of the heads, which leaves room for ascending keys. */
        private static final int USED_BITS = 7;

        static byte[] of(byte type, Object[] keys) {
            long first = valueOf(keys[0]);
            long range = valueOf(keys[keys.length - 1]) - first;
            int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(range) - USED_BITS);
            byte[] heads = new byte[HEADS_AT + keys.length];
            heads[0] = type;
            heads[1] = (byte) shift;
            LONGS.set(heads, FIRST_AT, first);
            for (int slot = 0; slot < keys.length; slot++) {
                heads[HEADS_AT + slot] = (byte) (1 + ((valueOf(keys[slot]) - first) >>> shift));
            }
            return heads;
        }

        static long valueOf(Object key) {
            return key instanceof Long number ? number : (long) (Integer) key;
        }

        static int headOf(byte[] heads, long key) {
            long first = (long) LONGS.get(heads, FIRST_AT);
            if (key < first) {
                return 0;
            }
            long steps = (key - first) >>> heads[1];
            return Long.compareUnsigned(steps, HIGHEST) < 0 ? 1 + (int) steps : HIGHEST;
        }

        static int countBelow(byte[] heads, int head) {
            int at = HEADS_AT;
            while (at < heads.length && Byte.toUnsignedInt(heads[at]) < head) {
                at++;
            }
            return at - HEADS_AT;
        }

        /** Whether no other key can have this head. */
        static boolean isUnique(byte[] heads, int head) {
            return heads[1] == 0 && head > 0 && head < HIGHEST;
        }
    }
}
