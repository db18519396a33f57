package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/** Creates all oracles, which check the properties after every event. */
public final class Oracles {
    private final ElectionSafety electionSafety = new ElectionSafety();
    private final CommittedLog committedLog = new CommittedLog();
    private final HonestHealth honestHealth;
    private final List<Observer> all;

    /**
     * Creates the oracles of one simulation.
     *
     * @param hashes the hash of the log up to each written entry; shared with the log stores
     * @param events returns the number of events so far, which tells whether two observations belong to the same event
     * @param now returns the virtual time in nanoseconds
     * @param config settings of the nodes
     * @param backlog returns the number of waiting tasks and timers of a node
     * @param nodes returns the node with an id; empty if it is down
     */
    public Oracles(
            PrefixHashes hashes,
            LongSupplier events,
            LongSupplier now,
            RaftConfig config,
            ToIntFunction<NodeId> backlog,
            Function<NodeId, Optional<Reporter>> nodes) {
        double drift = config.maxClockDrift();
        honestHealth = new HonestHealth(committedLog, config, now, nodes);
        all = List.of(
                electionSafety,
                new LeaderAppendOnly(),
                new LogMatching(hashes),
                new SnapshotKeepsSuffix(),
                new LeaderCompleteness(committedLog),
                new ElectedByMajority(),
                new NoOldTermCommit(),
                new MatchIndexIsDurable(),
                new CommittedIsDurable(),
                committedLog,
                new ConfigurationSafety(committedLog),
                new TrueRemovalNotices(committedLog, events),
                new RemovedNodesDoNotCampaign(events),
                new Monotonicity(),
                new OneVotePerTerm(),
                new TermNeverDecreases(),
                new DurableBeforeSent(),
                new NoVoteAfterDataLoss(),
                new StateMachineDeterminism(),
                new EqualChecksums(),
                new ExactlyOnce(committedLog),
                new SessionsOutliveSilence(committedLog, drift, now),
                new StateBehindLog(),
                new BoundedMemory(config, backlog),
                honestHealth,
                new NoLeaseOverlap(),
                new FreshReads(committedLog),
                new WeakReads(committedLog, drift, now),
                new Linearizability());
    }

    /** All oracles, in the order in which they are notified. */
    public List<Observer> all() {
        return all;
    }

    /**
     * Records that a message from this multi-group host has arrived. It counts as a message from the host's node,
     * because an idle group relies on the heartbeats between hosts instead of sending its own.
     */
    public void hostWasHeard(NodeId host) {
        honestHealth.heard(host);
    }

    /** Records that a host has sent a notice to this node that its own replica of the group has stopped. */
    public void goneSent(NodeId to) {
        honestHealth.wakeUpSent(to);
    }

    /** The committed log. */
    public CommittedLog committedLog() {
        return committedLog;
    }

    /** The number of terms with a leader. */
    public int elections() {
        return electionSafety.elections();
    }
}
