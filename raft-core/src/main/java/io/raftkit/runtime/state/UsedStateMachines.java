package io.raftkit.runtime.state;

import io.raftkit.spi.StateMachine;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machines in this process that belong to a running node, or hold the state of one. Another node would apply
 * its log on top of that state, and count everything twice.
 */
final class UsedStateMachines {
    // Static, because the nodes of a process do not know each other.
    private static final Set<Identity> USED = ConcurrentHashMap.newKeySet();
    private static final Set<Identity> CLAIMED = ConcurrentHashMap.newKeySet();
    private static final ReferenceQueue<StateMachine> COLLECTED = new ReferenceQueue<>();

    /** Compares state machines by identity, and does not keep them alive. */
    private static final class Identity extends WeakReference<StateMachine> {
        private final int hash;

        Identity(StateMachine machine) {
            super(machine, COLLECTED);
            hash = System.identityHashCode(machine);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            StateMachine machine = get();
            return this == other || (machine != null && other instanceof Identity that && that.refersTo(machine));
        }
    }

    private UsedStateMachines() {}

    static void add(StateMachine machine) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            USED.remove(gone);
            CLAIMED.remove(gone);
        }
        USED.add(new Identity(machine));
    }

    /** Reserves a state machine for a node that starts. Returns false if another node has it. */
    static boolean claim(StateMachine machine) {
        return CLAIMED.add(new Identity(machine));
    }

    /** Releases a {@link #claim}, after which another node may start with the state machine. */
    static void release(StateMachine machine) {
        CLAIMED.remove(new Identity(machine));
    }

    static boolean contains(StateMachine machine) {
        return USED.contains(new Identity(machine));
    }
}
