package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeStatus;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Silent;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * A leader ends a session only after its timeout has passed since the last request of its client was committed, and
 * since the leader was elected. Clock jumps, outages and the time under earlier leaders do not count.
 */
final class SessionsOutliveSilence implements Observer {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final CommittedLog committedLog;
    private final double drift;
    private final LongSupplier now;
    private final Map<Long, Long> elections = new HashMap<>();

    /** The time at which each observed commit index was first seen. */
    private final TreeMap<Long, Long> commits = new TreeMap<>();

    /**
     * Creates the oracle.
     *
     * @param drift the largest relative error of a clock
     * @param now the virtual time in nanoseconds
     */
    SessionsOutliveSilence(CommittedLog committedLog, double drift, LongSupplier now) {
        this.committedLog = committedLog;
        this.drift = drift;
        this.now = now;
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (after.isLeader()) {
            elections.putIfAbsent(after.term(), now.getAsLong());
        }
        if (commits.isEmpty() || commits.lastKey() < after.commitIndex()) {
            commits.put(after.commitIndex(), now.getAsLong());
        }
    }

    @Override
    public void written(NodeView node, long from) {
        for (long index = Math.max(from, node.log().base().index() + 1);
                index <= node.log().last().index();
                index++) {
            LogEntry entry = node.log().entry(index);
            if (entry.type() == EntryType.SESSION && SessionRequest.of(entry) instanceof SessionRequest.Expire expire) {
                expire.sessions().forEach(silent -> check(entry, silent));
            }
        }
    }

    private void check(LogEntry entry, Silent silent) {
        long elected = elections.getOrDefault(entry.term(), now.getAsLong());
        Map.Entry<Long, Long> heard = commits.ceilingEntry(silent.since());
        long silentSince = Math.max(elected, heard == null ? now.getAsLong() : heard.getValue());
        long measured = (long) ((now.getAsLong() - silentSince) * (1 + drift));
        if (measured < timeoutMillis(silent.session()) * NANOS_PER_MILLI) {
            throw new Violation(
                    "Sessions Outlive Silence",
                    "the leader of term " + entry.term() + " ends session " + silent.session() + ", which has a timeout"
                            + " of " + timeoutMillis(silent.session()) + " ms, after at most "
                            + measured / NANOS_PER_MILLI + " ms");
        }
    }

    private long timeoutMillis(long session) {
        return SessionRequest.decode(committedLog.entry(session).payload()) instanceof SessionRequest.Open open
                ? open.timeoutMillis()
                : Long.MAX_VALUE / NANOS_PER_MILLI;
    }
}
