package io.raftkit.runtime.admission;

/** The times of a node's admission, in percent of {@code requestTimeout}. With its default, 10 means 1 s. */
enum AdmissionTime {
    /** The unit of all short waits. */
    TICK(5),
    /** Work before the state machine, in a burst. The rest of the timeout allows for errors of the estimate. */
    COMMAND_BURST(50),
    /** The same for queries, which can still be refused if the estimate was wrong. */
    QUERY_BURST(75),
    /** The first measurement of commands. It is short, because a command in the log cannot be refused. */
    COMMAND_SAMPLE(5),
    /** The first measurement of queries, which can still be refused later. */
    QUERY_SAMPLE(20),
    /** Work before the state machine after a refusal, and before the links and disks of a leader. */
    SHORT_BACKLOG(10),
    /** How long the state machine keeps its short backlog after a refusal. */
    REFUSING(20),
    /** A forwarded command takes twice as long as the leader's, because its answer queues on the link of its entry. */
    FORWARDED_BACKLOG(30),
    /** The work before slow links or disks, whose latency would allow more. */
    LONGEST_BACKLOG(90),
    /** The least delay that counts as queuing for links or disks. */
    QUEUING(1),
    /** How long links or disks count as saturated after a command has queued for them. */
    SATURATION(30),
    /** A pause without a commit that counts as one measurement. */
    STALL(30),
    /** The longest time between two commits that can be a slow sync. A sync of twice that would cause an election. */
    LONGEST_SYNC(15),
    /** How long a disk counts as throttled after a longer sync. */
    THROTTLED(300),
    /** The longest time between two commits that counts as a slow sync on a throttled disk. */
    THROTTLED_SYNC(8),
    /** By how much a command may be younger than one of another server that it overtakes, so that a burst ends. */
    SERVER_LEAD(30),
    /** The same for a command of another group. */
    GROUP_LEAD(20);

    private final int percent;

    AdmissionTime(int percent) {
        this.percent = percent;
    }

    long of(long timeoutNanos) {
        return timeoutNanos / 100 * percent;
    }
}
