package io.raftkit.testkit.simulation.host;

/** Counters for the report of a run of hosts, in addition to the {@code Counters} that single clusters have too. */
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
