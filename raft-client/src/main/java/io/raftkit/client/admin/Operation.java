package io.raftkit.client.admin;

/** The monitoring and administration operations of a server. Commands, queries and events are not among them. */
public enum Operation {
    /** The role, log, health and members of a node or replica. */
    STATUS,
    /** Reads the metrics. Available only over HTTP, which Prometheus uses. */
    METRICS,
    /** Reports all replicas of a host, or its replica of one group. */
    LIST_GROUPS,

    /** Replaces the whole configuration. Available only over the client port, for {@code Administration} in Java. */
    CHANGE_MEMBERS,
    ADD_MEMBER,
    REMOVE_MEMBER,
    READMIT_MEMBER,
    REBUILD_STATE,
    ACCEPT_STATE,
    CONFIRM_VERSION,
    INIT,
    TRANSFER_LEADERSHIP,
    TAKE_SNAPSHOT,
    BACKUP,

    CREATE_GROUP,
    JOIN_GROUP,
    START_GROUP,
    REMOVE_GROUP,
    MOVE_GROUP,
    DRAIN,
    /** Uploads one chunk of the backup for {@link #RESTORE_GROUP}. */
    UPLOAD_BACKUP,
    RESTORE_GROUP,
    /** Runs one {@code Step} of an administrative job, such as moving a replica, on a host. */
    RUN_STEP;

    /** Whether the operation changes something or reveals application data, and so needs the administrator role. */
    public boolean isAdministrative() {
        return this != STATUS && this != METRICS && this != LIST_GROUPS;
    }
}
