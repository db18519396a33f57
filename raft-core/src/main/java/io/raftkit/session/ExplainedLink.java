package io.raftkit.session;

/** A link that can tell its sessions why it has stopped. */
public interface ExplainedLink {
    String stopReason();
}
