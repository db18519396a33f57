/** TCP and TLS between nodes. */
@SuppressWarnings("module")
module io.raftkit.transport.netty {
    requires transitive io.raftkit.core;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.resolver;
    requires io.netty.transport;
    requires static io.netty.transport.classes.epoll;
    requires static io.netty.transport.classes.io_uring;

    exports io.raftkit.transport.netty;

    // Only ConnectionSecurity is API.
    exports io.raftkit.transport.netty.tls;
    exports io.raftkit.transport.netty.wire to
            io.raftkit.cli,
            io.raftkit.client,
            io.raftkit.server;
}
