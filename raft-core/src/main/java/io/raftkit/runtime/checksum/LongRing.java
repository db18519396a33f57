package io.raftkit.runtime.checksum;

/** The latest values of a numbered sequence. Grows with their number, because most groups of a host are small. */
final class LongRing {
    private static final int INITIAL_CAPACITY = 8;

    private final int maxCapacity;
    private long[] values = new long[INITIAL_CAPACITY];

    /** The number of the first value since {@link #clear}; -1 if there is none. */
    private long first = -1;

    /** Creates a ring that keeps up to {@code maxCapacity} values, a power of two. */
    LongRing(int maxCapacity) {
        this.maxCapacity = maxCapacity;
    }

    /** Adds the value that follows the last one. */
    void put(long number, long value) {
        if (first < 0) {
            first = number;
        }
        if (number - first >= values.length && values.length < maxCapacity) {
            long[] larger = new long[2 * values.length];
            for (long each = first; each < number; each++) {
                larger[(int) (each & (larger.length - 1))] = get(each);
            }
            values = larger;
        }
        values[(int) (number & (values.length - 1))] = value;
    }

    /** The value with this number, which must still be in the ring. */
    long get(long number) {
        return values[(int) (number & (values.length - 1))];
    }

    /** Empties the ring. The next value may have any number. */
    void clear() {
        first = -1;
    }
}
