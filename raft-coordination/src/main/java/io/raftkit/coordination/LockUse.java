package io.raftkit.coordination;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A holder of a lock, or a request that waits for it. See {@link Locks#list}.
 *
 * @param lock the kind and the name: {@code lock/billing}, {@code semaphore/exports}, {@code leadership/scheduler},
 *     {@code read-write/prices} or {@code lease/report}
 * @param token the fencing token; 0 for a waiter
 * @param since when it got the lock or began to wait, by the timestamp of the log entry. Null for a request that was
 *     queued below feature level 2
 * @param process the process id and the host, for instance {@code 4711@host1}. Empty if the request was made below
 *     feature level 2, or by a release without that level
 * @param label the label of a candidate for a leadership; {@code read} or {@code write} for a read-write lock;
 *     otherwise empty
 * @param session the session that has made the request; 0 for a lease whose session has ended
 */
public record LockUse(
        String lock, State state, long token, @Nullable Instant since, String process, String label, long session) {
    /** How the lock is used. */
    public enum State {
        /** Holds the lock. */
        HOLDS,
        /** Waits in the queue. */
        WAITS,
        /** The lock was revoked, but its holder has not confirmed that yet. Others still wait. */
        REVOKED,
        /** The holder has released a {@link Lease}, whose minimum time is not over yet. */
        RELEASED
    }
}
