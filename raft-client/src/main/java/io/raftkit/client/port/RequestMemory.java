package io.raftkit.client.port;

/**
 * Limits the heap for the long requests that are arriving from all clients of a port. Thread-safe.
 *
 * <p>A request takes its memory in steps as its bytes arrive. A step is granted while the <i>other</i> requests hold less
 * than three quarters of the limit, so the total exceeds the limit by one request at most. Each refusal halves the part
 * that is closed to that connection, until one of its long requests has arrived. So the connections that were refused
 * most often come first, and a steady load starves none.
 */
public final class RequestMemory {
    private static final int MAX_REFUSALS = 20;

    private final long limit;
    private long used;

    /** Requests may take an eighth of the heap. */
    public RequestMemory(long heapBytes) {
        this.limit = heapBytes / 8;
    }

    /** The share of one connection. */
    Share open() {
        return new Share();
    }

    /** The memory of the request that is arriving on one connection. */
    final class Share {
        private int bytes;
        private int refusals;

        /** Returns whether the request may hold {@code total} bytes. If not, it holds none afterwards. */
        boolean growTo(int total) {
            synchronized (RequestMemory.this) {
                boolean fits = used - bytes < limit - (limit >> (2 + refusals));
                refusals = fits ? refusals : Math.min(refusals + 1, MAX_REFUSALS);
                hold(fits ? total : 0);
                return fits;
            }
        }

        /** Frees the memory of a request that has arrived, or whose connection is closed. */
        void release() {
            synchronized (RequestMemory.this) {
                refusals = bytes > 0 ? 0 : refusals;
                hold(0);
            }
        }

        private void hold(int total) {
            used += total - bytes;
            bytes = total;
        }
    }
}
