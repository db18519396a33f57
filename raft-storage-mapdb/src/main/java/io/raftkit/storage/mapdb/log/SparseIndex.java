package io.raftkit.storage.mapdb.log;

import java.util.Arrays;

/**
 * Finds the entries of a segment. The index has one element for each run: consecutive records, including the ends and
 * headers of batches between them. A run is a single record, or has at most {@value #RUN_BYTES} bytes: a reader skips
 * only few records, and the index is small compared to the log. Not thread-safe.
 *
 * <pre>
 *   segment   header 1 2 end header 3 end header 4 5 6 end header 7 ...
 *   runs             '--------------------------------' '-----------
 * </pre>
 */
final class SparseIndex {
    /** Maximum length of a run with more than one record. */
    static final int RUN_BYTES = 4096;

    private static final int FIELDS = 4;
    private static final int OFFSET = 1;
    private static final int LENGTH = 2;
    private static final int RECORD_BYTES = 3;

    /** For each run: number of its first entry, offset, length, and total length of its records. */
    private int[] runs = new int[8 * FIELDS];

    private int used;
    private int size;

    /** Whether a truncation has ended the last run: the next entry will not follow that run on disk. */
    private boolean isLastCut;

    /**
     * A run.
     *
     * @param first number of its first entry, counted from 0 in the segment
     * @param next number of the first entry after it
     * @param offset of its first record in the segment
     * @param length up to the end of its last record, even if that was removed
     * @param recordBytes total length of its records; 0, for unknown, if some were removed
     */
    record Run(int first, int next, int offset, int length, int recordBytes) {
        int end() {
            return offset + length;
        }

        boolean isSingle() {
            return next == first + 1;
        }
    }

    /** Adds the next entry. Only batch trailers and headers may lie between its record and the previous one. */
    void add(int offset, int length) {
        int end = offset + length;
        if (used > 0 && !isLastCut && end - runs[used - FIELDS + OFFSET] <= RUN_BYTES) {
            runs[used - FIELDS + LENGTH] = end - runs[used - FIELDS + OFFSET];
            runs[used - FIELDS + RECORD_BYTES] += length;
        } else {
            begin(offset, length);
        }
        size++;
    }

    private void begin(int offset, int length) {
        if (used == runs.length) {
            runs = Arrays.copyOf(runs, used + (used / FIELDS / 2) * FIELDS);
        }
        runs[used] = size;
        runs[used + OFFSET] = offset;
        runs[used + LENGTH] = length;
        runs[used + RECORD_BYTES] = length;
        used += FIELDS;
        isLastCut = false;
    }

    /** Removes all but the first {@code count} entries. */
    void truncate(int count) {
        if (count >= size) {
            return;
        }
        int next = size;
        while (used > 0 && runs[used - FIELDS] >= count) {
            used -= FIELDS;
            next = runs[used];
        }
        size = count;
        isLastCut = true;
        if (next > count && used > 0) {
            runs[used - FIELDS + RECORD_BYTES] = 0;
        }
    }

    /** Frees unused memory, once no more entries are expected. */
    void trim() {
        runs = Arrays.copyOf(runs, Math.max(used, 2 * FIELDS));
    }

    /** Number of entries. */
    int size() {
        return size;
    }

    /** Number of the run that holds entry number {@code entry}, which must exist; both count from 0. */
    int runWith(int entry) {
        int low = 0;
        int high = used / FIELDS - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (runs[middle * FIELDS] <= entry) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns run number {@code run}. */
    Run run(int run) {
        int at = run * FIELDS;
        int next = at + FIELDS < used ? runs[at + FIELDS] : size;
        return new Run(runs[at], next, runs[at + OFFSET], runs[at + LENGTH], runs[at + RECORD_BYTES]);
    }
}
