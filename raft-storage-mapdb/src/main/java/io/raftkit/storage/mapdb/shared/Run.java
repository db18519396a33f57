package io.raftkit.storage.mapdb.shared;

/**
 * Consecutive entries of a replica in one segment: a single record, or at most {@value #MAX_BYTES} bytes with whatever
 * lies between the records. The bytes may begin and end with records that the replica has dropped.
 *
 * @param first index of the first entry
 * @param count number of entries
 * @param recordBytes their size; an estimate if some of the run's records were dropped
 * @param isLandmark whether the first entry may begin a term or be a configuration. Such an entry always starts a new
 *     run
 */
record Run(long first, int count, long segment, int offset, int length, int recordBytes, boolean isLandmark) {
    static final int MAX_BYTES = 4096;

    long last() {
        return first + count - 1;
    }

    int end() {
        return offset + length;
    }

    /** The entries from {@code from} to {@code to} of this run. */
    Run part(long from, long to) {
        int left = (int) (to - from + 1);
        return new Run(from, left, segment, offset, length, recordBytes * left / count, isLandmark);
    }
}
