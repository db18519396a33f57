package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.FencedLock;
import io.raftkit.coordination.ReentrantFencedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The cluster's locks for Spring Integration 6.5 and 7. It keeps nothing for a key that is not locked, so nothing has
 * to expire. See {@link ReentrantFencedLock} for what happens when a lock is lost while it is held.
 */
@SuppressWarnings("rawtypes") // Version 6 has no type parameter, and reflection fails on a class that passes one.
public final class CoordinationLockRegistry implements LockRegistry {
    private final Coordination coordination;

    public CoordinationLockRegistry(Coordination coordination) {
        this.coordination = coordination;
    }

    /**
     * Returns the lock that {@link Coordination#lock} provides for the name {@code key.toString()}.
     *
     * @param key its text has 1 to 1,000 characters, and must be the same in all processes
     */
    @Override
    public ReentrantFencedLock obtain(Object key) {
        FencedLock lock = coordination.lock(key.toString());
        if (lock == null) {
            throw new IllegalStateException("the Coordination is a mock without the lock " + key + ": stub it, or set "
                    + SetupException.property("in-memory") + "=true instead of mocking");
        }
        return lock.asLock();
    }
}
