package io.raftkit.runtime.snapshot;

/**
 * Measures for how long this node's store has kept a download from progressing, by hanging or by failing. Only the
 * receiver can tell: to the leader, that looks like a slow link, a wait for the host's permit or a long restore, and
 * none of these is a stall. Sets no timer. From any thread.
 */
final class DownloadStall {
    private static final long NEVER = Long.MAX_VALUE;

    /** A call of the store hangs once it is slower than 1 MB/s. It may have to check or sync a whole snapshot. */
    private static final long NANOS_PER_BYTE = 1_000;

    /** From when on the running call of the store counts as hung. */
    private long hangsFrom = NEVER;

    /** The first failure since the download last progressed. */
    private long failsSince = NEVER;

    private boolean hasFailed;
    private long received;

    /**
     * The bytes that the download must exceed to progress. A store that is too small deletes what it has received, so
     * each attempt gets about as far as the one before. The first failure does not count: it may not recur.
     */
    private long failsAtBytes;

    private long commitIndex;

    /** Forgets earlier failures if this node has got further since, for example through the log of another leader. */
    synchronized void offered(long committed) {
        if (committed != commitIndex) {
            commitIndex = committed;
            forget();
        }
    }

    synchronized void callsStore(long bytes, long now) {
        hangsFrom = now + bytes * NANOS_PER_BYTE;
    }

    synchronized void storeReturned() {
        hangsFrom = NEVER;
    }

    /** Records that the store now has this many bytes of the snapshot. */
    synchronized void stored(long bytes) {
        received = bytes;
        if (bytes > failsAtBytes) {
            failsSince = NEVER;
        }
    }

    synchronized void failed(long now) {
        failsSince = Math.min(failsSince, now);
        failsAtBytes = hasFailed ? Math.max(failsAtBytes, received) : 0;
        hasFailed = true;
    }

    synchronized void forget() {
        failsSince = NEVER;
        failsAtBytes = 0;
        hasFailed = false;
    }

    /** The duration of the present stall; 0 if there is none. */
    synchronized long nanos(long now) {
        long since = Math.min(hangsFrom, failsSince);
        return since < now ? now - since : 0;
    }
}
