package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one column family between two commits, sorted by key. One thread adds changes; any may read them.
 *
 * <p>Changes are appended to large arrays, and found through a tree of two levels that holds only numbers. So the
 * garbage collector sees a few objects for a thousand changes. The tree has the first eight bytes of each key, which
 * decide most comparisons without a look at the key.
 *
 * <pre>
 *   firsts   the prefix of the first key of each leaf
 *   leaf     up to 64 pairs of prefix and address, sorted by key
 *   chunk    key length | value length, or -1 for a deletion | key | value | key length | ...
 * </pre>
 */
final class Changes {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final int LEAF_ENTRIES = 64;

    /** The array index at which a leaf stores the {@link #generation} in which it was created. */
    private static final int GENERATION = 2 * LEAF_ENTRIES;

    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int FIRST_CHUNK_BYTES = 1 << 10;

    /** Small enough that G1 does not treat a chunk as humongous. */
    private static final int CHUNK_BYTES = 128 << 10;

    /** The heap bytes per entry in a leaf that is two thirds full. */
    private static final int INDEX_BYTES = 24;

    private final List<byte[]> chunks = new ArrayList<>(List.of(new byte[FIRST_CHUNK_BYTES]));
    private int chunkInUse;
    private int usedInChunk;

    private long[][] leaves = {new long[GENERATION + 1]};
    private long[] firsts = new long[1];
    private int[] sizes = new int[1];
    private int leafCount = 1;

    /** Key ranges known to be empty in the family, after these changes and all earlier ones. */
    private final Gaps gaps = new Gaps();

    private long puts;

    /**
     * The number of {@link #copy() copies} made so far. A leaf from an earlier generation is shared with a copy, so it
     * is cloned before it is changed.
     */
    private long generation;

    /** The cached result of {@link #copy()}; null after a change. */
    private @Nullable Changes copy;

    /** A key and its value, which is null if the key was deleted. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the array is not changed
    record Change(byte[] key, @Nullable Bytes value) {}

    /** Receives changes. */
    interface Visitor<E extends Exception> {
        void accept(Bytes key, @Nullable Bytes value) throws E;
    }

    /** Adds a change, and returns about how much heap it takes. */
    synchronized long add(Bytes key, @Nullable Bytes value) {
        byte[] bytes = key.toByteArray();
        long prefix = prefixOf(bytes);
        int length = Math.addExact(HEADER_BYTES + bytes.length, value == null ? 0 : value.length());
        long address = append(bytes, value, length);
        int leaf = leafOf(prefix, bytes);
        int slot = slotOf(leaf, prefix, bytes);
        copy = null;
        if (leaves[leaf][GENERATION] != generation) {
            leaves[leaf] = leaves[leaf].clone();
            leaves[leaf][GENERATION] = generation;
        }
        if (slot >= 0) {
            leaves[leaf][2 * slot + 1] = address;
        } else {
            insert(leaf, ~slot, prefix, address);
        }
        if (value != null) {
            puts++;
            gaps.fill(bytes);
        } else {
            gaps.delete(bytes);
        }
        return (long) length + INDEX_BYTES;
    }

    /** The changes so far, for reading only. Copies just the upper level of the tree. */
    synchronized Changes copy() {
        if (copy == null) {
            generation++;
            copy = new Changes();
            copy.chunks.clear();
            copy.chunks.addAll(chunks);
            copy.leaves = Arrays.copyOf(leaves, leafCount);
            copy.firsts = Arrays.copyOf(firsts, leafCount);
            copy.sizes = Arrays.copyOf(sizes, leafCount);
            copy.leafCount = leafCount;
        }
        return copy;
    }

    private long append(byte[] key, @Nullable Bytes value, int length) {
        int number = chunks.size();
        int offset = 0;
        if (length > CHUNK_BYTES / 8) {
            chunks.add(new byte[length]);
        } else if (length > chunks.get(chunkInUse).length - usedInChunk) {
            chunks.add(new byte[Math.max(length, Math.min(CHUNK_BYTES, 2 * chunks.get(chunkInUse).length))]);
            chunkInUse = number;
            usedInChunk = length;
        } else {
            number = chunkInUse;
            offset = usedInChunk;
            usedInChunk += length;
        }
        byte[] chunk = chunks.get(number);
        INT.set(chunk, offset, key.length);
        INT.set(chunk, offset + Integer.BYTES, value == null ? -1 : value.length());
        System.arraycopy(key, 0, chunk, offset + HEADER_BYTES, key.length);
        if (value != null) {
            value.copyTo(chunk, offset + HEADER_BYTES + key.length);
        }
        return (long) number << Integer.SIZE | offset;
    }

    private void insert(int leaf, int slot, long prefix, long address) {
        long[] pairs = leaves[leaf];
        System.arraycopy(pairs, 2 * slot, pairs, 2 * slot + 2, 2 * (sizes[leaf] - slot));
        pairs[2 * slot] = prefix;
        pairs[2 * slot + 1] = address;
        if (++sizes[leaf] == LEAF_ENTRIES) {
            split(leaf);
        }
    }

    private void split(int leaf) {
        if (leafCount == leaves.length) {
            leaves = Arrays.copyOf(leaves, 2 * leafCount);
            firsts = Arrays.copyOf(firsts, 2 * leafCount);
            sizes = Arrays.copyOf(sizes, 2 * leafCount);
        }
        int next = leaf + 1;
        System.arraycopy(leaves, next, leaves, next + 1, leafCount - next);
        System.arraycopy(firsts, next, firsts, next + 1, leafCount - next);
        System.arraycopy(sizes, next, sizes, next + 1, leafCount - next);
        leafCount++;
        leaves[next] = Arrays.copyOfRange(leaves[leaf], LEAF_ENTRIES, LEAF_ENTRIES + GENERATION + 1);
        leaves[next][GENERATION] = generation;
        firsts[next] = leaves[next][0];
        sizes[leaf] = LEAF_ENTRIES / 2;
        sizes[next] = LEAF_ENTRIES / 2;
    }

    /** The change of a key; null if it has none. */
    synchronized @Nullable Change get(byte[] key) {
        long prefix = prefixOf(key);
        int leaf = leafOf(prefix, key);
        int slot = slotOf(leaf, prefix, key);
        return slot < 0 ? null : new Change(key, copyOf(valueAt(leaves[leaf][2 * slot + 1])));
    }

    /** The first change in a {@link Span}, in the span's direction; null if there is none. */
    synchronized @Nullable Change first(Span span) {
        byte[] bound = span.isDescending() ? span.end() : span.first();
        int leaf = leafCount - 1;
        int slot = sizes[leaf];
        if (bound != null) { // the first key that is not less than the bound
            long prefix = prefixOf(bound);
            leaf = leafOf(prefix, bound);
            int found = slotOf(leaf, prefix, bound);
            slot = found < 0 ? ~found : found;
        }
        if (span.isDescending()) {
            slot--;
            if (slot < 0 && leaf > 0) {
                slot = sizes[--leaf] - 1;
            }
        } else if (slot == sizes[leaf] && leaf + 1 < leafCount) {
            leaf++;
            slot = 0;
        }
        if (slot < 0 || slot == sizes[leaf]) {
            return null;
        }
        long address = leaves[leaf][2 * slot + 1];
        byte[] key = keyAt(address).toByteArray();
        return span.contains(key) ? new Change(key, copyOf(valueAt(address))) : null;
    }

    /** The number of puts so far, for {@link #foundGap}. */
    synchronized long puts() {
        return puts;
    }

    /** Records an empty key range, unless a put since the start of the scan may have filled it. */
    synchronized void foundGap(Span gap, long putsBefore) {
        if (puts == putsBefore) {
            gaps.add(gap);
        }
    }

    /** If {@code span} starts in a key range that is known to be empty, returns the span without that range. */
    synchronized Span afterGap(Span span) {
        return gaps.skip(span);
    }

    /** Visits the last change of each key, in key order. Takes no lock, so call it only after the last {@link #add}. */
    <E extends Exception> void forEach(Visitor<E> visitor) throws E {
        for (int leaf = 0; leaf < leafCount; leaf++) {
            for (int slot = 0; slot < sizes[leaf]; slot++) {
                long address = leaves[leaf][2 * slot + 1];
                visitor.accept(keyAt(address), valueAt(address));
            }
        }
    }

    /** The last leaf whose first key is not greater than this one, or else the first leaf. */
    private int leafOf(long prefix, byte[] key) {
        int low = 0;
        int high = leafCount - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (firsts[middle] < prefix || (firsts[middle] == prefix && compare(leaves[middle][1], key) <= 0)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The position of a key in a leaf; if absent, the bitwise complement of the position at which to insert it. */
    private int slotOf(int leaf, long prefix, byte[] key) {
        long[] pairs = leaves[leaf];
        int low = 0;
        int high = sizes[leaf] - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long other = pairs[2 * middle];
            int order = other == prefix ? compare(pairs[2 * middle + 1], key) : Long.compare(other, prefix);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    private int compare(long address, byte[] key) {
        byte[] chunk = chunkAt(address);
        int from = (int) address + HEADER_BYTES;
        return Arrays.compareUnsigned(chunk, from, from + (int) INT.get(chunk, (int) address), key, 0, key.length);
    }

    /** The first eight bytes of a key, as a number that sorts in key order. Equal prefixes need a full comparison. */
    private static long prefixOf(byte[] key) {
        long prefix = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            prefix = prefix << Byte.SIZE | (i < key.length ? key[i] & 0xFF : 0);
        }
        return prefix ^ Long.MIN_VALUE;
    }

    private byte[] chunkAt(long address) {
        return chunks.get((int) (address >>> Integer.SIZE));
    }

    private Bytes keyAt(long address) {
        byte[] chunk = chunkAt(address);
        return Bytes.wrap(chunk, (int) address + HEADER_BYTES, (int) INT.get(chunk, (int) address));
    }

    private @Nullable Bytes valueAt(long address) {
        byte[] chunk = chunkAt(address);
        int offset = (int) address;
        int length = (int) INT.get(chunk, offset + Integer.BYTES);
        return length < 0 ? null : Bytes.wrap(chunk, offset + HEADER_BYTES + (int) INT.get(chunk, offset), length);
    }

    /** Copies a value, so that an application that retains it does not keep the whole chunk in memory. */
    private static @Nullable Bytes copyOf(@Nullable Bytes value) {
        return value == null ? null : Bytes.wrap(value.toByteArray());
    }
}
