package io.raftkit.coordination;

import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;

/** The threads that acquire or hold leases. */
final class LeaseHolders {
    /** Weak, because a lease need not be released. */
    private final Map<Lease, Thread> threads = new WeakHashMap<>();

    synchronized void add(Lease lease) {
        threads.put(lease, Thread.currentThread());
    }

    synchronized void remove(Lease lease) {
        threads.remove(lease);
    }

    synchronized Set<Thread> alive() {
        return threads.values().stream().filter(Thread::isAlive).collect(Collectors.toUnmodifiableSet());
    }
}
