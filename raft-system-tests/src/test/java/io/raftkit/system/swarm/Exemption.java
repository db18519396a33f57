package io.raftkit.system.swarm;

/**
 * Each case in which a run passes although a replica is wrong, an alarm is false, or a promise is not checked. An
 * exemption must stand for a limitation that the manual documents. {@link Coverage} counts the seeds that use it.
 */
public enum Exemption {
    ALL_WRONG_BY_RELEASE(
            "a release without its guard has made all members wrong alike",
            "guides/VERSIONS.md#what-raftkit-cannot-detect"),
    ALL_WRONG_BY_SPREAD(
            "the correct states were lost, overwritten before a report, or given up for want of a directory for a copy",
            "reference/LIMITATIONS.md#bugs-in-a-state-machine"),
    WRONG_MAJORITY(
            "a correct member is outvoted by a majority that was wrong before the first mismatch",
            "operations/OPERATIONS.md#replicas-differ"),
    COPY_IS_NO_WITNESS(
            "a wrong member is not outvoted, because a voter got a snapshot before the states were compared",
            "operations/OPERATIONS.md#replicas-differ"),
    UNSEEN_DIFFERENCE(
            "states differ without an alarm, because no compared result has shown it",
            "reference/LIMITATIONS.md#bugs-in-a-state-machine"),
    UNDECIDABLE_ALARM(
            "results vary, and the alarm stays because the equal states cannot be compared",
            "operations/OPERATIONS.md#what-a-server-does-until-the-repair"),
    ALARM_DURING_CATCH_UP(
            "results vary, and the alarm lasts longer because a member that catches up cannot hash its state",
            "operations/OPERATIONS.md#what-a-server-does-until-the-repair"),
    DELAYED_ALARM(
            "results vary, so the members compare rarely, and no prompt alarm is required",
            "operations/OPERATIONS.md#what-a-server-does-until-the-repair"),
    UNPROVEN_VARIATION(
            "results vary, no equal states have proven that harmless, and no checkpoint or peer can replace a replay",
            "reference/LIMITATIONS.md#bugs-in-a-state-machine"),
    DISCARDED_STATE(
            "after corruption, a member falls back to a state that a rebuild had discarded, and reports it",
            "operations/OPERATIONS.md#what-a-server-does-until-the-repair"),
    NO_INTACT_COPY(
            "only a backup helps: it is restored on new servers, and the run continues with the files repaired",
            "operations/STORAGE.md#damaged-snapshots-and-states"),
    REPLAY_WITHOUT_CHECKPOINT(
            "a release without its guard replays old commands, on a member with an alarm or no snapshots",
            "guides/VERSIONS.md#checkpoints"),
    PEERS_IN_MINORITY(
            "a member stops at a removed command, because its peers report differing results and give no snapshot",
            "guides/VERSIONS.md#removed-commands"),
    REMOVED_COMMAND_AFTER_ALARM(
            "a member with an alarm saves no checkpoint, and stops at a removed command if it can get no snapshot",
            "guides/VERSIONS.md#removed-commands"),
    ROLLOUT_WITHOUT_WITNESS(
            "a release without its guard is not outvoted, because a voter got a snapshot during another member's alarm",
            "guides/VERSIONS.md#what-raftkit-cannot-detect"),
    OUTRUN_TRANSFER(
            "with a tiny transferLogBytes, new snapshots displace the one being sent, so the clients pause",
            "guides/SNAPSHOTS.md#transfer-to-another-server"),
    SATURATED_LINK(
            "with tiny batches, the clients keep a replica from catching up, so they pause",
            "reference/LIMITATIONS.md#disks-and-load");

    final String reason;

    /** The section that documents the limitation, relative to {@code docs}. */
    final String limitation;

    Exemption(String reason, String limitation) {
        this.reason = reason;
        this.limitation = limitation;
    }
}
