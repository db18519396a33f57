package io.raftkit.bench.micro;

import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Counts the leader changes in a JMH iteration. During an election, a cluster completes nothing. */
@State(Scope.Thread)
@AuxCounters(AuxCounters.Type.EVENTS)
public class LeaderChanges {
    /** The count, which JMH reads and resets for each iteration. */
    public long leaderChanges;
}
