package io.raftkit.coordination;

/**
 * A request for one permit of a lock, semaphore or leadership.
 *
 * @param name the kind and the name, for instance {@code lock/billing}
 * @param limit how many may hold it at a time
 * @param waits whether to queue the request if no permit is free
 * @param label identifies the holder to other processes
 */
record PermitRequest(String name, int limit, boolean waits, String label, Side side) {
    /** The side of a read-write lock; {@code NONE} for other locks. Snapshots store the names of these constants. */
    enum Side {
        NONE,
        READ,
        WRITE
    }

    PermitRequest(String name, int limit, boolean waits, String label) {
        this(name, limit, waits, label, Side.NONE);
    }
}
