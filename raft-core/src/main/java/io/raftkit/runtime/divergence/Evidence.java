package io.raftkit.runtime.divergence;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.state.Divergence;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the hashes of one {@link StateSurvey} prove about this node.
 *
 * <p>A member is a witness unless it got its state from another member at or after the first mismatch: a copy of a
 * wrong state agrees with its source, and proves nothing.
 *
 * @param reports of this node and at least one other member, all with a hash of the same entry
 */
record Evidence(NodeId self, Configuration members, Map<NodeId, HashReport> reports) {
    StateHash own() {
        return hashOf(self);
    }

    StateHash hashOf(NodeId member) {
        return Objects.requireNonNull(reportOf(member).hash());
    }

    private HashReport reportOf(NodeId member) {
        return Objects.requireNonNull(reports.get(member));
    }

    /**
     * Whether this node's state equals that of all reporting members, all voters among them, or that of a majority of
     * voters that are witnesses (did not copy their state since the first mismatch).
     */
    boolean provesEqual() {
        List<NodeId> equal = reports.keySet().stream()
                .filter(id -> own().matches(hashOf(id)))
                .toList();
        boolean isUnanimous = equal.size() == reports.size() && equal.containsAll(members.voters());
        return isUnanimous
                || (equal.size() > 1
                        && isMajority(equal.stream().filter(this::isWitness).toList(), members));
    }

    /** Whether the capture of one of these members is not the same as this node's. */
    boolean hasMismatchAmong(Collection<NodeId> some) {
        return some.stream().filter(reports::containsKey).anyMatch(id -> !own().matches(hashOf(id)));
    }

    /** Whether this node's hash differs in the given way from that of any member. */
    boolean differsFromAny(BiPredicate<StateHash, StateHash> differs) {
        return reports.keySet().stream().anyMatch(id -> differs.test(own(), hashOf(id)));
    }

    /** Whether a member that runs this node's application version has another declared state. */
    boolean differsExactlyWithinVersion() {
        return reports.keySet().stream()
                .anyMatch(id ->
                        reportOf(id).version() == reportOf(self).version() && own().differsExactlyFrom(hashOf(id)));
    }

    boolean hasAllVoters() {
        return reports.keySet().containsAll(members.voters());
    }

    /** Like {@link #againstDeclaredState(int, Predicate)}, for this node's own application version. */
    List<NodeId> againstDeclaredState(Predicate<NodeId> counts) {
        return againstDeclaredState(reportOf(self).version(), counts);
    }

    /**
     * A majority of members that run {@code version} and share a declared state other than this node's; empty if there
     * is none. Only members that pass {@code counts} and {@link #isWitness} count.
     */
    List<NodeId> againstDeclaredState(int version, Predicate<NodeId> counts) {
        return majority(
                version, counts.and(id -> own().differsExactlyFrom(hashOf(id))), StateHash::hasSameDeclaredStates);
    }

    /** Whether a member that runs this application version has the same declared state, as far as its hashes show. */
    boolean confirmsDeclaredState(int version) {
        return reports.keySet().stream()
                .anyMatch(id -> reportOf(id).version() == version && !own().differsExactlyFrom(hashOf(id)));
    }

    /**
     * A majority of members whose state captures agree with each other but differ from this node's; empty if there is
     * none. Only members that pass {@code counts} and {@link #isWitness} count. This proves a divergence only if one
     * state always yields the same captured content.
     */
    List<NodeId> againstCapture(Predicate<NodeId> counts) {
        return majority(
                reportOf(self).version(),
                counts.and(id -> own().differsInContentFrom(hashOf(id))),
                (one, other) -> one.unordered().equals(other.unordered()));
    }

    private List<NodeId> majority(int version, Predicate<NodeId> differs, BiPredicate<StateHash, StateHash> agree) {
        return groups(
                        differs.and(this::isWitness)
                                .and(this::mayAccuse)
                                .and(id -> reportOf(id).version() == version),
                        agree)
                .stream()
                .filter(group -> isMajority(group, members))
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Whether a member's hash may count against this node. A member with an earlier, unresolved difference is excluded,
     * so that at most a minority is ever marked as diverged.
     */
    private boolean mayAccuse(NodeId member) {
        ReplicaDifference ours = reportOf(self).difference();
        ReplicaDifference theirs = reportOf(member).difference();
        return theirs == null
                || !Divergence.isReported(theirs)
                || (ours != null && theirs.lastIndex() >= ours.lastIndex());
    }

    private List<List<NodeId>> groups(Predicate<NodeId> isIncluded, BiPredicate<StateHash, StateHash> agree) {
        List<NodeId> included = reports.keySet().stream().filter(isIncluded).toList();
        return included.stream()
                .map(one -> included.stream()
                        .filter(other -> one.equals(other) || agree.test(hashOf(one), hashOf(other)))
                        .toList())
                .distinct()
                .toList();
    }

    private boolean isWitness(NodeId member) {
        return reports.values().stream()
                .allMatch(any -> any.difference() == null
                        || reportOf(member).copiedAt() < any.difference().firstIndex());
    }

    /** Whether the group has a majority of the voters, and in a joint configuration also of the outgoing voters. */
    static boolean isMajority(Collection<NodeId> group, Configuration members) {
        return isMajorityOf(group, members.voters())
                && (!members.isJoint() || isMajorityOf(group, members.outgoingVoters()));
    }

    /** Whether the members that report this application version are a majority. */
    static boolean isMajority(Map<NodeId, HashReport> reports, int version, Configuration members) {
        return isMajority(
                reports.entrySet().stream()
                        .filter(each -> each.getValue().version() == version)
                        .map(Map.Entry::getKey)
                        .toList(),
                members);
    }

    private static boolean isMajorityOf(Collection<NodeId> group, Set<NodeId> voters) {
        return 2 * group.stream().filter(voters::contains).count() > voters.size();
    }

    /** Describes which members have equal states, which have copied theirs, and which voters have sent no hash. */
    String describe() {
        if (own().strict() == StateHash.NONE) {
            return "The states cannot be compared, because a capture is empty";
        }
        List<NodeId> copies =
                reports.keySet().stream().filter(id -> !isWitness(id)).toList();
        List<NodeId> absent = members.voters().stream()
                .filter(id -> !reports.containsKey(id))
                .sorted()
                .toList();
        return "Members with equal captures of the state at entry " + own().index() + ": "
                + groups(any -> true, StateHash::matches).stream()
                        .map(List::toString)
                        .collect(Collectors.joining(" against "))
                + (copies.isEmpty()
                        ? ""
                        : "; " + Mismatch.list(copies)
                                + " got a peer's snapshot or an acceptance, and cannot confirm a state")
                + (absent.isEmpty() ? "" : "; no hash came from " + Mismatch.list(absent));
    }
}
