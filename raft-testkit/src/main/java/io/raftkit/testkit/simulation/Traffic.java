package io.raftkit.testkit.simulation;

/** Unused; kept only because {@link Passage} is a public type of the released jar. */
interface Traffic {
    /** Replaced by {@code io.raftkit.testkit.simulation.environment.NetworkObserver}. */
    interface Passage {
        /** The message has arrived. */
        default void arrived() {}

        /** The message will not arrive. */
        default void lost() {}
    }
}
