package io.raftkit.transport.netty.tls;

import io.raftkit.transport.netty.wire.ProtocolViolationException;

/** One side could not prove its identity, or the connection leaves this host without TLS. No message is sent on it. */
public final class InsecureConnectionException extends ProtocolViolationException {
    private static final long serialVersionUID = 1;

    InsecureConnectionException(String message) {
        super(message);
    }
}
