/** A whole server around a state machine. */
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.raftkit.server {
    requires transitive io.raftkit.client;
    requires transitive micrometer.core;
    requires tools.jackson.core;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.raftkit.metrics;
    requires io.raftkit.snapshot;
    requires io.raftkit.storage.mapdb;
    requires java.net.http;
    requires static micrometer.registry.prometheus;

    exports io.raftkit.server;
    exports io.raftkit.server.http;
    exports io.raftkit.server.setup to
            io.raftkit.cli;
}
