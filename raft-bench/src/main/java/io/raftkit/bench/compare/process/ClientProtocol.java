package io.raftkit.bench.compare.process;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The requests and responses of a key-value server on one connection, with one request at a time. */
interface ClientProtocol {
    /** Writes what a client sends before its first request. */
    default void greet(ByteBuffer target) {}

    /** Writes a request that sets a key. */
    void put(String key, byte[] value, ByteBuffer target);

    /** Writes a request that reads a key linearizably. */
    void get(String key, ByteBuffer target);

    /**
     * Consumes what the server has sent, except an incomplete part at its end.
     *
     * @param reply gets what the client has to send before its next request
     * @return whether the response is complete
     * @throws IOException if the server has refused the request
     */
    boolean receive(ByteBuffer received, ByteBuffer reply) throws IOException;
}
