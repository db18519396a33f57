package io.raftkit.session;

/** A {@code SessionLink} that can tell its sessions why it has stopped. */
public interface ExplainedLink {
    String stopReason();
}
