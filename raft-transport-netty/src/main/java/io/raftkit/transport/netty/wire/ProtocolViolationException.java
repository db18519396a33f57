package io.raftkit.transport.netty.wire;

/** The other side violated the protocol; its connection is closed. */
public class ProtocolViolationException extends Exception {
    private static final long serialVersionUID = 1;

    public ProtocolViolationException(String message) {
        super(message);
    }
}
