package io.raftkit.storage.mapdb;

import org.jspecify.annotations.Nullable;
import org.mapdb.Atomic;

/** A single value in a {@link MapDbState}. */
public final class StateVariable<V> {
    private final Atomic.Var<V> stored;

    StateVariable(Atomic.Var<V> stored) {
        this.stored = stored;
    }

    /** A copy of the value; null if there is none. */
    public @Nullable V get() {
        return stored.get();
    }

    /** Replaces the value. Null removes it. */
    public void set(@Nullable V value) {
        stored.set(value);
    }
}
