package io.raftkit;

/** Keeps a cluster at a feature level that only stored data can have, and that the builder therefore refuses. */
public final class OldLevels {
    private OldLevels() {}

    /** Lets the node support no feature level above {@code features}. */
    public static RaftNodeBuilder upTo(int features, RaftNodeBuilder node) {
        return node.anyFeatures(features);
    }

    /** Like {@link #upTo(int, RaftNodeBuilder)}, for a host's replica. */
    public static GroupBuilder upTo(int features, GroupBuilder group) {
        upTo(features, group.node);
        return group;
    }
}
