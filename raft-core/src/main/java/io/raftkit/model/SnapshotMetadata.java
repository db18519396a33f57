package io.raftkit.model;

/**
 * The position of a snapshot in the log, and the cluster's configuration there (§7).
 *
 * @param lastIncluded the last entry that the snapshot covers
 * @param configurationIndex the entry that holds the configuration in effect there
 * @param configuration the configuration in effect at the snapshot's last entry
 * @param timestamp the timestamp of {@code lastIncluded}; later entries have no earlier one
 */
public record SnapshotMetadata(
        LogId lastIncluded, long configurationIndex, Configuration configuration, long timestamp) {}
