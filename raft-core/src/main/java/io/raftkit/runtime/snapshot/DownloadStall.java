package io.raftkit.runtime.snapshot;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures for how long this node's store has kept a download from progressing, by hanging or by failing again and
 * again. Only the receiver can tell: to the leader, that looks like a slow link, a wait for the host's permit or a long
 * restore, and none of these is a stall. Sets no timer. From any thread.
 */
final class DownloadStall {
    private static final long NEVER = Long.MAX_VALUE;

    /** A call of the store hangs once it is slower than 1 MB/s. It may have to check or sync a whole snapshot. */
    private static final long NANOS_PER_BYTE = 1_000;

    private static final int FAILURES_UNTIL_STALLED = 3;

    /** An attempt that has failed when the store had this many bytes; 0 if the attempt stored no piece. */
    private record Failure(long at, long bytes) {}

    /** The latest failures. A store that is too small may begin again each time, and get about equally far. */
    private final Deque<Failure> failures = new ArrayDeque<>();

    /** From when on the running call of the store counts as hung. */
    private long hangsFrom = NEVER;

    /** The bytes in the store; 0 until the present attempt has stored a piece. */
    private long received;

    private boolean waitsForPermit;
    private long commitIndex;

    /** Forgets the failures if this node has got further since, by a snapshot or through the log of another leader. */
    synchronized void offered(long committed) {
        if (committed != commitIndex) {
            commitIndex = committed;
            failures.clear();
        }
    }

    synchronized void waitsForPermit() {
        waitsForPermit = true;
    }

    synchronized void callsStore(long bytes, long now) {
        waitsForPermit = false;
        hangsFrom = now + bytes * NANOS_PER_BYTE;
    }

    synchronized void storeReturned() {
        hangsFrom = NEVER;
    }

    /** Records that the store now has this many bytes of the snapshot. */
    synchronized void stored(long bytes) {
        received = bytes;
    }

    synchronized void failed(long now) {
        failures.addLast(new Failure(now, received));
        received = 0;
        if (failures.size() > FAILURES_UNTIL_STALLED) {
            failures.removeFirst();
        }
    }

    synchronized void completed() {
        failures.clear();
        received = 0;
    }

    /** The duration of the present stall; 0 if there is none. */
    synchronized long nanos(long now) {
        boolean keepsFailing = failures.size() == FAILURES_UNTIL_STALLED
                && !waitsForPermit
                && failures.stream().allMatch(failure -> received <= failure.bytes());
        long since = keepsFailing ? failures.getFirst().at() : hangsFrom;
        return since < now ? now - since : 0;
    }
}
