package io.raftkit.storage.rocksdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The keys from {@code first} up to but excluding {@code end}, which is null for no limit, in one direction. */
@SuppressWarnings("ArrayRecordComponent") // never compared, and the arrays are not changed
record Span(byte[] first, byte @Nullable [] end, boolean isDescending) {
    boolean isEmpty() {
        return end != null && Arrays.compareUnsigned(first, end) >= 0;
    }

    boolean contains(byte[] key) {
        return Arrays.compareUnsigned(key, first) >= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
    }

    /** The part of this span that follows {@code key} in the span's direction, without that key. */
    Span after(byte[] key) {
        return isDescending ? new Span(first, key, true) : new Span(Arrays.copyOf(key, key.length + 1), end, false);
    }

    /** The part of this span that precedes {@code key} in the span's direction, without that key. */
    Span before(byte[] key) {
        return isDescending ? new Span(Arrays.copyOf(key, key.length + 1), end, true) : new Span(first, key, false);
    }

    /** Negative if {@code one} comes first in this direction. */
    int compare(byte[] one, byte[] other) {
        return isDescending ? Arrays.compareUnsigned(other, one) : Arrays.compareUnsigned(one, other);
    }
}
