package io.raftkit.runtime.limits;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** The bytes that queues of one kind may hold together on a host. {@link Budget} has the rule. Thread-safe. */
public final class SharedBudget {
    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();
    private final AtomicBoolean isReclaiming = new AtomicBoolean();

    /** Guarded by itself. Ordered, so that simulations are deterministic. */
    private final Map<Budget, LongConsumer> caches = new LinkedHashMap<>();

    public SharedBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Creates the budget of one queue. */
    public Budget open() {
        return new Budget(this);
    }

    /** The bytes of all queues, each rounded down to a multiple of {@link Budget#SHARE}. */
    public long used() {
        return used.get();
    }

    long free() {
        return maxBytes - used.get();
    }

    void add(long bytes) {
        used.addAndGet(bytes);
    }

    void addCache(Budget budget, LongConsumer shrinkTo) {
        synchronized (caches) {
            caches.put(budget, shrinkTo);
        }
    }

    void removeCache(Budget budget) {
        synchronized (caches) {
            caches.remove(budget);
        }
    }

    /**
     * If the budget is exceeded, cuts the largest caches to a common size, until a quarter of the budget is free or all
     * are below {@link Budget#SHARE}. An idle group never frees its cache by itself, and would otherwise leave no
     * memory for the caches of other groups.
     */
    void reclaim() {
        if (free() >= 0 || !isReclaiming.compareAndSet(false, true)) {
            return;
        }
        try {
            Map<Budget, LongConsumer> all;
            synchronized (caches) {
                all = new LinkedHashMap<>(caches);
            }
            long size = all.keySet().stream().mapToLong(Budget::used).max().orElse(0);
            while (free() < maxBytes / 4 && size >= Budget.SHARE) {
                size = Math.max(Budget.SHARE - 1, size - size / 4);
                for (Map.Entry<Budget, LongConsumer> cache : all.entrySet()) {
                    if (cache.getKey().used() > size) {
                        cache.getValue().accept(size);
                    }
                }
            }
        } finally {
            isReclaiming.set(false);
        }
    }
}
