package io.raftkit.model;

/**
 * A lasting condition that endangers the data or its availability, although the node may still serve. A risk changes no
 * probe: {@link NodeHealth} has the conditions that do.
 *
 * @param kind the kind, for programs and metrics
 * @param description what is wrong, where, and how to mend it
 */
public record Risk(Kind kind, String description) {

    /** The kinds of risks. Later versions may add more. */
    public enum Kind {
        /** Snapshots cannot be taken, sent or stored. */
        SNAPSHOTS_FAIL,

        /** A stored file is damaged. */
        DAMAGE,

        /** The state machines of members have given different results: see {@link ReplicaDifference}. */
        REPLICAS_DIFFER,

        /** Another cluster takes this server for its member, or has a server that this one lists. */
        OTHER_CLUSTER,

        /** Only the description is known, for example because a server of a later version has reported it. */
        OTHER
    }
}
