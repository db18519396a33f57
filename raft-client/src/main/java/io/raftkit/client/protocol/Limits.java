package io.raftkit.client.protocol;

import java.time.Duration;

/** The limits on which both ends of a connection rely. */
public final class Limits {
    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);
    public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);
    public static final int MAX_FRAME_BYTES = 64 << 20;

    /** The server's memory for one group's unanswered requests. Each counts with its length and an overhead. */
    public static final long MAX_LOAD = 16 << 20;

    private Limits() {}
}
