package io.raftkit.client.access;

import java.util.Locale;

/** What the holder of a token may do. */
public enum Role {
    /** Status and metrics, but no data. */
    MONITOR,
    /** Queries and events, in addition to what {@link #MONITOR} allows. */
    READ,
    /** Commands, in addition to what {@link #READ} allows. */
    WRITE,
    /** Only a node's request to join a cluster. */
    JOIN,
    /** Everything. */
    ADMINISTER;

    public boolean includes(Role needed) {
        return this == JOIN ? needed == JOIN : compareTo(needed) >= 0;
    }

    /** The role's name in lower case, for messages. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
