package io.raftkit.storage.mapdb.maps;

import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The lock of a segment of a hash map. A thread may write while it reads, as {@code replaceAll} does inside {@code
 * forEach}; with MapDB's lock, it would wait for itself. Only one thread changes a state, so nothing changes between
 * the release of the read lock and the grant of the write lock.
 */
@SuppressWarnings("serial") // never serialized
final class UpgradableLock extends ReentrantReadWriteLock {
    private final WriteLock upgrading = new WriteLock(this) {
        @Override
        public void lock() {
            int holds = getReadHoldCount();
            for (int i = 0; i < holds; i++) {
                readLock().unlock();
            }
            super.lock();
            for (int i = 0; i < holds; i++) {
                readLock().lock();
            }
        }
    };

    @Override
    public WriteLock writeLock() {
        return upgrading;
    }
}
