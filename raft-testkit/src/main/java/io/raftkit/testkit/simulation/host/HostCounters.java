package io.raftkit.testkit.simulation.host;

/** Counters for the report of a run of hosts, beside those of a cluster. */
public final class HostCounters {
    public long removals;
    public long recreations;
    public long moves;
    public long drains;
    public long wakeUps;

    public long diskFailures;
    public long fullDisks;
    public long stateCommits;
}
