package io.raftkit.testkit.script;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks that a leader is elected, and an entry committed, by a majority of the voters; in a joint configuration by a
 * majority of both the old and the new voters (§5.2, §6). A vote or acknowledgement counts only for the incarnation
 * that the configuration names.
 */
final class QuorumInvariants {
    /** A server that voted for a candidate, or acknowledged entries of a leader. */
    private record Supporter(NodeId id, Incarnation incarnation, NodeId leader, long term) {}

    private final Set<Supporter> votes = new HashSet<>();
    private final Map<Supporter, Long> acknowledged = new HashMap<>();
    private final Map<NodeId, NodeStatus> last = new HashMap<>();

    /** Records a message that grants a vote or acknowledges entries. */
    void said(NodeId from, NodeId to, Message message) {
        if (message instanceof Message.VoteResponse vote && vote.granted()) {
            votes.add(new Supporter(from, vote.sender(), to, vote.term()));
        } else if (message instanceof Message.AppendEntriesResponse response && response.success()) {
            acknowledged(from, to, response, response.match().index());
        } else if (message instanceof Message.InstallSnapshotResponse response && response.installed()) {
            acknowledged(from, to, response, response.lastIncluded().index());
        }
    }

    private void acknowledged(NodeId from, NodeId to, Message.Counted response, long index) {
        acknowledged.merge(new Supporter(from, response.sender(), to, response.term()), index, Math::max);
    }

    /**
     * If a server has become leader or, as leader, advanced its commit index since its previous status, checks that it
     * had a majority of the configuration in that status.
     */
    void stepped(NodeStatus status, ScriptedDisk disk) {
        NodeStatus before = last.put(status.id(), status);
        if (before == null || !status.isLeader()) {
            return;
        }
        if (!before.isLeader() || before.term() < status.term()) {
            isElected(before.configuration(), status, disk);
        }
        if (status.commitIndex() > before.commitIndex()) {
            isCommitted(before, status, disk);
        }
    }

    private void isElected(Configuration configuration, NodeStatus status, ScriptedDisk disk) {
        HardState own = new HardState(status.term(), status.id());
        Predicate<Member> hasVoted = voter -> voter.id().equals(status.id())
                ? disk.durableState().equals(own)
                : votes.stream().anyMatch(vote -> isOf(voter, vote, status));
        SafetyInvariants.require(
                holds(configuration, hasVoted),
                () -> status.id() + " leads term " + status.term() + " without a majority of "
                        + ConfigurationSyntax.of(configuration));
    }

    private void isCommitted(NodeStatus before, NodeStatus status, ScriptedDisk disk) {
        Configuration configuration = before.configuration();
        long index = status.commitIndex();
        boolean isOfItsTerm = disk.log().stream()
                .filter(entry -> entry.index() == index)
                .map(LogEntry::term)
                .allMatch(term -> term == status.term());
        SafetyInvariants.require(
                isOfItsTerm, () -> status.id() + " commits " + index + " of an earlier term by counting");
        // One sync can commit the entry that a change waits for, and further entries by the next configuration.
        long awaited = Math.max(before.commitIndex() + 1, before.configurationIndex());
        // The answer that shows a voter's loss of entries revokes its vote first, and then counts by that
        // configuration.
        boolean isRevocation = before.configurationIndex() <= before.commitIndex()
                && revokesOneVote(configuration, status.configuration());
        boolean isByNext = before.configurationIndex() < status.configurationIndex()
                && (isRevocation || holds(configuration, has(awaited, status, disk)))
                && holds(status.configuration(), has(index, status, disk));
        SafetyInvariants.require(
                isByNext || holds(configuration, has(index, status, disk)),
                () -> status.id() + " commits " + index + " without a majority of "
                        + ConfigurationSyntax.of(configuration));
    }

    private static boolean revokesOneVote(Configuration before, Configuration after) {
        return before.voters().size() == after.voters().size() + 1
                && before.members().stream()
                        .anyMatch(each -> each.isVoter()
                                && after.concerns(each.id())
                                && !after.isOf(each.id(), each.incarnation()));
    }

    /** Whether a voter is known to the leader to have this entry. */
    private Predicate<Member> has(long index, NodeStatus leader, ScriptedDisk disk) {
        return voter -> voter.id().equals(leader.id())
                ? disk.keepsUpTo(index)
                : acknowledged.entrySet().stream()
                        .anyMatch(one -> one.getValue() >= index && isOf(voter, one.getKey(), leader));
    }

    private static boolean isOf(Member voter, Supporter supporter, NodeStatus leader) {
        return voter.id().equals(supporter.id())
                && voter.isOf(supporter.incarnation())
                && leader.id().equals(supporter.leader())
                && leader.term() == supporter.term();
    }

    private static boolean holds(Configuration configuration, Predicate<Member> condition) {
        return holds(configuration.members(), condition) && holds(configuration.outgoing(), condition);
    }

    private static boolean holds(List<Member> half, Predicate<Member> condition) {
        List<Member> voters = half.stream().filter(Member::isVoter).toList();
        return voters.isEmpty() || voters.stream().filter(condition).count() > voters.size() / 2;
    }
}
