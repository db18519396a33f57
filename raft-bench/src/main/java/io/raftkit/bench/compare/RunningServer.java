package io.raftkit.bench.compare;

/** One server of a cluster, as the benchmark watches it. */
public interface RunningServer extends AutoCloseable {
    /** Whether this server believes that it is the leader, and is ready for requests. */
    boolean isLeader();

    /** Throws if this server is known to have failed. A measurement of the remaining servers would be invalid. */
    default void requireNoFailure() {}

    /** Stops the server. */
    @Override
    void close();
}
