package io.raftkit.client.protocol;

import java.time.Duration;

/** The limits on which both ends of a connection rely. */
public final class Limits {
    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);
    public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);
    public static final int MAX_FRAME_BYTES = 64 << 20;

    /**
     * The bytes of unanswered requests above which a server stops reading from a connection for one group. The limits
     * for connections that groups share derive from it. Each request counts with its length and an overhead.
     */
    public static final long MAX_LOAD = 16 << 20;

    private Limits() {}
}
