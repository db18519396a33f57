/** Clients in processes without a node, and the port that serves them. */
@SuppressWarnings("module")
module io.raftkit.client {
    requires transitive io.raftkit.transport.netty;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.resolver;
    requires io.netty.transport;

    exports io.raftkit.client;
    exports io.raftkit.client.access to
            io.raftkit.server;
    exports io.raftkit.client.admin to
            io.raftkit.cli,
            io.raftkit.server;
    exports io.raftkit.client.backup to
            io.raftkit.server;
    exports io.raftkit.client.jobs to
            io.raftkit.cli,
            io.raftkit.server;
    exports io.raftkit.client.verdict to
            io.raftkit.cli,
            io.raftkit.server;
}
