package io.raftkit.runtime.state;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machines in this process that belong to a running node, or hold the state of one. Another node would apply
 * its log on top of that state, and count everything twice.
 */
public final class UsedStateMachines {
    // Static, because the nodes of a process do not know each other.
    private static final Set<Identity> USED = ConcurrentHashMap.newKeySet();
    private static final Set<Identity> CLAIMED = ConcurrentHashMap.newKeySet();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    /** Compares state machines by identity, and does not keep them alive. */
    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object machine) {
            super(machine, COLLECTED);
            hash = System.identityHashCode(machine);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object machine = get();
            return this == other || (machine != null && other instanceof Identity that && that.refersTo(machine));
        }
    }

    private UsedStateMachines() {}

    static void add(Object machine) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            USED.remove(gone);
            CLAIMED.remove(gone);
        }
        USED.add(new Identity(machine));
    }

    /** Reserves all of these state machines for a node that starts, or none if another node has one of them. */
    static boolean claim(List<Object> machines) {
        for (int i = 0; i < machines.size(); i++) {
            if (!CLAIMED.add(new Identity(machines.get(i)))) {
                machines.subList(0, i).forEach(UsedStateMachines::release);
                return false;
            }
        }
        return true;
    }

    /** Releases a {@link #claim}, after which another node may start with the state machine. */
    static void release(Object machine) {
        CLAIMED.remove(new Identity(machine));
    }

    /** Whether a running node uses this state machine, directly or wrapped in another one. */
    public static boolean isClaimed(Object machine) {
        return CLAIMED.contains(new Identity(machine));
    }

    static boolean contains(Object machine) {
        return USED.contains(new Identity(machine));
    }
}
