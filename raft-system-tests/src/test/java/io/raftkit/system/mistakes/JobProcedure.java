package io.raftkit.system.mistakes;

/** The manual's procedures for hosts. {@link JobPlan} lists their steps, and the build runs one seed for each. */
enum JobProcedure {
    CREATE,
    REPLACE,
    FILL,
    CLEAN,
    DRAIN,
    RESTORE,
    RECOVER
}
