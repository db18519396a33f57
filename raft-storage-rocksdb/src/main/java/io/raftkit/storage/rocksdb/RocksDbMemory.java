package io.raftkit.storage.rocksdb;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;

/**
 * One cache and one write budget for many {@link RocksDbState}s. The states in the directory of a host share 256 MiB of
 * each by default. For other sizes, open them all with one instance:
 *
 * <pre>{@code
 * RocksDbMemory memory = RocksDbMemory.of(4L << 30, 512 << 20);
 * RocksDbState state = RocksDbState.open(directory, RocksDbOptions.defaults(), memory);
 * }</pre>
 *
 * <p>There is nothing to close: the native cache exists only while a state is open. Thread-safe.
 */
public final class RocksDbMemory {
    private final long cacheBytes;
    private final long writeBytes;
    private final AtomicLong pending = new AtomicLong();

    // Changed under the lock of this object.
    private final AtomicInteger states = new AtomicInteger();
    private @Nullable Cache cache;

    private RocksDbMemory(long cacheBytes, long writeBytes) {
        this.cacheBytes = cacheBytes;
        this.writeBytes = writeBytes;
    }

    /**
     * Creates a cache size limit and a write budget for states to share.
     *
     * @param cacheBytes the native memory for blocks, indexes and filters; at least 1 MiB
     * @param writeBytes the heap for changes that are not durable yet, including those of running and failed commits;
     *     at least 1 MiB. States commit earlier to stay within it, but only between batches of commands. A commit
     *     takes about three times its size in native memory while it is written
     */
    public static RocksDbMemory of(long cacheBytes, long writeBytes) {
        if (cacheBytes < 1 << 20 || writeBytes < 1 << 20) {
            throw new IllegalArgumentException("cacheBytes is " + cacheBytes + " and writeBytes is " + writeBytes
                    + ", but each must be at least 1 MiB");
        }
        return new RocksDbMemory(cacheBytes, writeBytes);
    }

    /** Creates unshared memory for a single state. Only {@code commitBytes} limits its pending changes. */
    static RocksDbMemory ownedBy(RocksDbOptions options) {
        return new RocksDbMemory(options.cacheBytes(), Long.MAX_VALUE);
    }

    synchronized long cachedBytes() {
        return cache == null ? 0 : cache.getUsage();
    }

    long pendingBytes() {
        return pending.get();
    }

    /** Registers a state that uses this memory. Close the returned {@link Share} after the state's databases. */
    synchronized Share open() {
        if (cache == null) {
            cache = new LRUCache(cacheBytes, -1, false, 0.5);
        }
        states.incrementAndGet();
        return new Share(cache);
    }

    private synchronized void release() {
        if (states.decrementAndGet() == 0) {
            Objects.requireNonNull(cache).close();
            cache = null;
        }
    }

    /** One state's use of the memory. */
    final class Share implements AutoCloseable {
        private final Cache blocks;
        private long held;
        private boolean isClosed;

        private Share(Cache blocks) {
            this.blocks = blocks;
        }

        Cache cache() {
            return blocks;
        }

        /** Updates this state's pending bytes. Computed under the lock, so a stale count cannot replace a newer one. */
        synchronized void recount(LongSupplier bytes) {
            long now = isClosed ? 0 : bytes.getAsLong();
            pending.addAndGet(now - held);
            held = now;
        }

        /**
         * The size of pending changes at which this state must commit. Half of the write budget is a common pool, and a
         * state may hold as much as is still free in that pool. The other half guarantees each state an equal share for
         * one open and one running commit. So a busy state never waits for an idle state, which keeps its changes until
         * its commit interval ends.
         */
        long allowance() {
            return Math.max(writeBytes / 2 - pending.get(), writeBytes / 4 / Math.max(1, states.get()));
        }

        @Override
        public synchronized void close() {
            if (!isClosed) {
                isClosed = true;
                recount(() -> 0);
                release();
            }
        }
    }
}
