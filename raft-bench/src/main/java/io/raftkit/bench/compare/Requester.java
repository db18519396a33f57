package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.KeyValueMap;

/** Takes requests: the leader in this process, or a client with a connection to it. */
public interface Requester extends AutoCloseable {
    /** Creates any state that requests for this number of keys need, unless it exists. Called on one client only. */
    default void prepare(int keys) {}

    /**
     * Proposes a command.
     *
     * @param command a key and a value in the format of {@link KeyValueMap}; not modified afterwards
     * @param completion called when the command is committed and applied on the leader
     */
    void submit(byte[] command, Completion completion);

    /** Reads the value of a key, at the level in {@link MemberConfig#reads}. */
    void read(long key, Completion completion);

    @Override
    void close();
}
