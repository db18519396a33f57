package io.raftkit.runtime.node;

/** When a node with empty stores may begin a new cluster. */
public enum Bootstrap {
    /** The node waits for an existing cluster. */
    NEVER,

    /** A cluster on durable stores with members on other machines waits for {@code RaftNode.init}; others do not. */
    AFTER_INIT,

    /** As soon as all initial members agree. */
    UNATTENDED
}
