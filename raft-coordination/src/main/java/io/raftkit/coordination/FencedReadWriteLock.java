package io.raftkit.coordination;

import io.raftkit.coordination.PermitRequest.Side;

/**
 * A lock that any number of readers share, or one writer holds.
 *
 * <pre>{@code
 * try (Held lock = coordination.readWriteLock("prices").readLock().acquire(Duration.ofSeconds(5))) {
 *     storage.read(lock.token());
 * }
 * }</pre>
 *
 * <p>Readers and writers wait in one queue. A reader that arrives after a waiting writer waits too, so readers cannot
 * starve a writer. For the same reason, a holder must not wait for either side again: there is no upgrade or downgrade.
 *
 * <p>Each holder, also a reader, has a fencing token that is greater than all before it. The protected resource should
 * refuse a write whose token is below that of any earlier read or write, and a read whose token is below that of an
 * earlier write.
 *
 * <p>Below feature level 2, requests fail with {@link io.raftkit.error.InvalidRequestException}.
 */
public final class FencedReadWriteLock {
    private final FencedLock read;
    private final FencedLock write;

    FencedReadWriteLock(Coordination coordination, String name) {
        this.read = new FencedLock(coordination, name, Integer.MAX_VALUE, "read", Side.READ);
        this.write = new FencedLock(coordination, name, 1, "write", Side.WRITE);
    }

    /** The side that readers share. */
    public FencedLock readLock() {
        return read;
    }

    /** The side that excludes all other holders. */
    public FencedLock writeLock() {
        return write;
    }
}
