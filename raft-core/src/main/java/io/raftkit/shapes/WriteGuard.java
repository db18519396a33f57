package io.raftkit.shapes;

import org.jspecify.annotations.Nullable;

/**
 * Lets only a running node change its state, in the callbacks that every member runs. Any other change would reach one
 * replica only. A state that belongs to no running node, as in a constructor or a test, is not restricted.
 *
 * <p>The application's wrappers can hide a state from its node. So {@code ApplicationState} sets a scope while the node
 * starts, and calls {@code position()}, which every wrapper delegates. In that call, {@code MapDbState} and
 * {@code RocksDbState} read the scope by {@link #joinStartingNode}.
 */
public final class WriteGuard {
    private static final ScopedValue<Owner> STARTING = ScopedValue.newInstance();

    private volatile @Nullable Owner owner;

    /** The node's side of the guards of its states. */
    public static final class Owner {
        private volatile boolean isRunning;

        /** Not volatile: a thread only asks whether this is itself, and always sees its own writes. */
        private @Nullable Thread writer;

        /** Guards the states that join during {@code call}, until {@link #stop}. */
        public void start(Runnable call) {
            ScopedValue.where(STARTING, this).run(call);
            isRunning = true;
        }

        public void stop() {
            isRunning = false;
        }

        /** Runs a callback that may change the states, on this thread only. Calls must not nest or overlap. */
        public <T, E extends Exception> T change(SnapshotScope.Work<T, E> callback) throws E {
            writer = Thread.currentThread();
            try {
                return callback.run();
            } finally {
                writer = null;
            }
        }
    }

    /** Gives the state to the node that this thread is starting, if there is one. */
    public void joinStartingNode() {
        if (STARTING.isBound()) {
            owner = STARTING.get();
        }
    }

    /** Whether this thread may change the state now. */
    public boolean allows() {
        Owner node = owner;
        return node == null || Thread.currentThread().equals(node.writer) || !node.isRunning;
    }

    /**
     * Throws {@link IllegalStateException} unless this thread may change the state now.
     *
     * @param change the subject of the message, such as "setState"
     */
    public void require(String change) {
        if (!allows()) {
            throw new IllegalStateException(change + " is refused on the thread '"
                    + Thread.currentThread().getName()
                    + "', because only this replica would change, as in a query."
                    + " Propose a command, and change the state on the thread that calls apply,"
                    + " sessionEnded or restore");
        }
    }
}
