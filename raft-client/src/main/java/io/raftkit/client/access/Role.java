package io.raftkit.client.access;

import java.util.Locale;

/** What the holder of a token may do. */
public enum Role {
    /** Status and metrics, but no data. */
    MONITOR,
    /** Also queries and events. */
    READ,
    /** Also commands. */
    WRITE,
    /** Only to become a member. */
    JOIN,
    /** Everything. */
    ADMINISTER;

    public boolean includes(Role needed) {
        return this == JOIN ? needed == JOIN : compareTo(needed) >= 0;
    }

    /** Its name in messages. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
