package io.raftkit.examples.quickstart;

import io.raftkit.server.RaftServer;

/** One server of a replicated counter. */
public final class CounterServer {
    private CounterServer() {}

    /** Takes its id, members, directory and ports as flags, and runs until the process is stopped. */
    static void main(String[] flags) throws InterruptedException {
        RaftServer.builder().stateMachine(new Counter()).run(flags);
    }
}
