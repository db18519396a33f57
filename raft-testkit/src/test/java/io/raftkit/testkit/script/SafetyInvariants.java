package io.raftkit.testkit.script;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks the safety properties of Raft (Figure 3) after every step of every server. A script that violates one fails,
 * even when its transcript is being rewritten.
 */
final class SafetyInvariants {
    private record Ballot(NodeId voter, Incarnation incarnation, long term) {}

    /** An entry with the id of the one before it. */
    private record Link(LogEntry entry, LogId previous) {}

    /** A committed entry, and the term in which it was first committed. */
    private record Committed(LogEntry entry, long term) {}

    /** The values on which the checks of a server's log depend. Most steps change none of them. */
    private record Checked(long diskVersion, NodeStatus status, int committed) {}

    private final QuorumInvariants majorities = new QuorumInvariants();
    private final NavigableMap<Long, NodeId> leaders = new TreeMap<>();
    private final Map<Ballot, NodeId> votes = new HashMap<>();
    private final Map<NodeId, Long> spoken = new HashMap<>();
    private final Map<LogId, Link> entries = new HashMap<>();
    private final NavigableMap<Long, Committed> committed = new TreeMap<>();
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();
    private final Map<NodeId, Checked> checked = new HashMap<>();

    /** Checks a server after a step. */
    void stepped(NodeStatus status, ScriptedDisk disk) {
        NodeId id = status.id();
        require(
                status.term() >= spoken.getOrDefault(id, 0L),
                () -> id + " is in term " + status.term() + " after it has sent a message of term " + spoken.get(id));
        Checked now = new Checked(disk.version(), status, committed.size());
        Checked before = checked.put(id, now);
        if (now.equals(before)) {
            return;
        }
        if (before == null || before.diskVersion() != now.diskVersion()) {
            logsMatch(id, disk);
        }
        committedPrefixesAgree(status, disk);
        ConfigurationInvariants.check(status, disk, this::isCommitted);
        majorities.stepped(status, disk);
        NodeId leader = status.leader();
        if (leader != null) {
            NodeId other = leaders.putIfAbsent(status.term(), leader);
            require(
                    other == null || other.equals(leader),
                    () -> other + " and " + leader + " are both leaders of term " + status.term());
        }
        if (status.isLeader()) {
            leaderIsComplete(status, disk);
        }
    }

    /** The last entry that any server has committed; {@link LogId#ZERO} if none has. */
    LogId lastCommitted() {
        return committed.isEmpty() ? LogId.ZERO : idAt(committed.lastKey());
    }

    /** The committed entry with this index. */
    LogId idAt(long index) {
        return Objects.requireNonNull(committed.get(index)).entry().id();
    }

    /** The committed configurations by their index. */
    NavigableMap<Long, Configuration> configurations() {
        return configurations;
    }

    /** Whether a server has led a term after this one. */
    boolean hasLeaderAfter(long term) {
        return leaders.higherKey(term) != null;
    }

    private boolean isCommitted(LogEntry entry) {
        Committed one = committed.get(entry.index());
        return one != null && one.entry().equals(entry);
    }

    /** A server has an empty or an old disk, so its term may now be lower than in the messages that it has sent. */
    void forgot(NodeId id, long lastVoteKept) {
        spoken.remove(id);
        votes.keySet().removeIf(ballot -> ballot.voter().equals(id) && ballot.term() > lastVoteKept);
    }

    /** Log Matching: two logs that contain the same entry contain the same entries before it. */
    private void logsMatch(NodeId id, ScriptedDisk disk) {
        LogId previous = disk.base();
        for (LogEntry entry : disk.log()) {
            Link link = new Link(entry, previous);
            Link other = entries.putIfAbsent(entry.id(), link);
            require(
                    other == null || other.equals(link),
                    () -> id + " holds " + entry + " after " + link.previous() + ", another server " + other);
            previous = entry.id();
        }
    }

    /** State Machine Safety: two servers never commit different entries at the same index. */
    private void committedPrefixesAgree(NodeStatus status, ScriptedDisk disk) {
        for (LogEntry entry : disk.log()) {
            if (entry.index() <= status.commitIndex()) {
                Committed first = committed.putIfAbsent(entry.index(), new Committed(entry, status.term()));
                require(
                        first == null || first.entry().equals(entry),
                        () -> status.id() + " commits " + entry + " where another server committed " + first);
                if (first == null && entry.type() == EntryType.CONFIGURATION) {
                    configurations.put(entry.index(), disk.decode(entry));
                }
            }
        }
    }

    /** Leader Completeness: a committed entry is in the log of every leader of a later term. */
    private void leaderIsComplete(NodeStatus status, ScriptedDisk disk) {
        for (Committed one : committed.values()) {
            boolean isKnown = one.entry().index() <= disk.base().index()
                    || disk.has(one.entry().id());
            require(
                    isKnown || one.term() >= status.term(),
                    () -> status.id() + " leads term " + status.term() + " without " + one);
        }
    }

    /** Records a message that the script has forged. */
    void forged(NodeId from, NodeId to, Message message) {
        majorities.said(from, to, message);
    }

    /** Checks a message that a server sends. */
    void said(NodeId from, NodeId to, Message message, ScriptedDisk disk) {
        majorities.said(from, to, message);
        if (message instanceof Message.RequestVote request) {
            voted(from, from, request.term(), disk);
        } else if (message instanceof Message.VoteResponse response && response.granted()) {
            voted(from, to, response.term(), disk);
        } else if (message instanceof Message.AppendEntriesResponse response && response.success()) {
            boolean isPast = disk.durableState().term() > response.term();
            require(
                    isPast || disk.keeps(response.match()),
                    () -> from + " acknowledges " + response.match() + ", which is not durable");
        }
        if (message instanceof Message.OfTerm ofTerm && !isAboutALaterTerm(ofTerm)) {
            require(
                    ofTerm.term() <= disk.durableState().term(),
                    () -> from + " sends a message of term " + ofTerm.term() + ", which is not durable");
            spoken.merge(from, ofTerm.term(), Math::max);
        }
    }

    /** A pre-vote names the term that the candidate would start, which no server has entered. */
    private static boolean isAboutALaterTerm(Message.OfTerm message) {
        return message instanceof Message.RequestPreVote
                || (message instanceof Message.PreVoteResponse response && response.granted());
    }

    private void voted(NodeId voter, NodeId candidate, long term, ScriptedDisk disk) {
        NodeId other = votes.putIfAbsent(new Ballot(voter, disk.incarnation(), term), candidate);
        require(
                other == null || other.equals(candidate),
                () -> voter + " votes for " + other + " and for " + candidate + " in term " + term);
        HardState durable = disk.durableState();
        require(
                durable.term() > term || durable.equals(new HardState(term, candidate)),
                () -> voter + " votes for " + candidate + " in term " + term + ", and the vote is not durable");
    }

    static void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise.get());
        }
    }
}
