package io.raftkit.runtime.request;

import io.raftkit.model.Bytes;

/**
 * The length of the longest command that this node accepts: a longer one could not be sent to the followers, and would
 * stop all commands after it.
 *
 * @param maxCommandBytes the user's limit
 * @param maxPayloadBytes the limit of the transport
 */
public record CommandLimit(int maxCommandBytes, int maxPayloadBytes) {
    /** Throws an exception if the command is too long. */
    void check(Bytes command) {
        checkLength(command.length());
    }

    void checkLength(int bytes) {
        if (bytes > Math.min(maxCommandBytes, maxPayloadBytes)) {
            throw new IllegalArgumentException("the command has " + bytes + " bytes, and " + this);
        }
    }

    /** Whether the user allows commands that the transport cannot carry. */
    public boolean isContradictory() {
        return maxCommandBytes > maxPayloadBytes;
    }

    /** Names the limits that matter. */
    @Override
    public String toString() {
        String limit = "maxCommandBytes is " + maxCommandBytes;
        return isContradictory()
                ? limit + ", but the transport carries at most " + maxPayloadBytes
                        + ": raise its limit (maxFrameBytes in NettyOptions) on all servers"
                : limit;
    }
}
