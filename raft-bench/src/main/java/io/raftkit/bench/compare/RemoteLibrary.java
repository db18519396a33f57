package io.raftkit.bench.compare;

/** A library whose servers take requests from clients over TCP, for {@code --clients}. */
public interface RemoteLibrary extends RaftLibrary {
    /**
     * The name of the contender that only echoes commands. It replicates nothing, and shows the upper limit of
     * throughput.
     */
    String ECHO = "echo";

    /** Starts one server, which listens for clients at {@code clientPort}. */
    RunningServer serve(MemberConfig config, int clientPort) throws Exception;

    /** Opens a client with a connection of its own to a running server. It may have many requests in flight. */
    Requester connect(MemberConfig server, int clientPort) throws Exception;

    /** Whether all callers use one client, instead of one each. */
    default boolean sharesOneClient() {
        return false;
    }

    @Override
    default boolean worksWith(int clients) {
        return clients > 0;
    }

    @Override
    default Member start(MemberConfig config) throws Exception {
        throw new UsageException(name() + " takes requests only from clients: use compare or latency with --clients");
    }
}
