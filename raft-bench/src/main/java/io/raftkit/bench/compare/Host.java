package io.raftkit.bench.compare;

/** One running server for members of several groups, all on one port. */
public interface Host extends AutoCloseable {
    /** Starts this server's member of a group that all servers have. Called by several threads at once. */
    Member start(String group) throws Exception;

    /** Stops this server's members of all groups, and releases the port and threads that they share. */
    @Override
    void close();
}
