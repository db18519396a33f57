package io.raftkit.client.admin;

/** Every operation of monitoring and administration. Commands, queries and events are the application's. */
public enum Operation {
    /** The role, log, health and members of a node or replica. */
    STATUS,
    /** Only over HTTP, which Prometheus speaks. */
    METRICS,
    /** The replicas of a host, or one of them. */
    LIST_GROUPS,

    /** Replaces the whole configuration. Available only over the client port, for {@code Administration} in Java. */
    CHANGE_MEMBERS,
    ADD_MEMBER,
    REMOVE_MEMBER,
    READMIT_MEMBER,
    REBUILD_STATE,
    ACCEPT_STATE,
    CONFIRM_VERSION,
    TRANSFER_LEADERSHIP,
    TAKE_SNAPSHOT,
    BACKUP,

    CREATE_GROUP,
    JOIN_GROUP,
    START_GROUP,
    REMOVE_GROUP,
    MOVE_GROUP,
    DRAIN,
    /** One piece of the backup for {@link #RESTORE_GROUP}. */
    UPLOAD_BACKUP,
    RESTORE_GROUP,
    /** One step of a job. */
    RUN_STEP;

    /** Whether it changes something or reveals the state, and so needs an administrator. The others only monitor. */
    public boolean isAdministrative() {
        return this != STATUS && this != METRICS && this != LIST_GROUPS;
    }
}
