package io.raftkit.runtime.checksum;

import static io.raftkit.runtime.checksum.RunChecksums.RUN;
import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;
import static io.raftkit.runtime.checksum.RunChecksums.startOfRun;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.node.Peers;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A named member asks the others until a majority of the voters decides. It asks for the run in which it was named, and
 * for the newest one, because a member that was down or has restarted may lack the first.
 *
 * <p>A majority against it must answer once more. A member that waits for this confirmation, or is outvoted, confirms
 * nothing itself. So the last one to ask has found a majority without any of the others, and at most a minority is ever
 * marked, even if the verdicts of two leaders cross.
 */
final class Poll {

    private static final int MAX_ROUNDS_OF_CONFIRMATION = 10;

    private final RunChecksums own;
    private final Peers peers;
    private final ReplicaDifference difference;
    private final @Nullable StateDigest firstState;

    /** Members that began with less data do not count: this one may have the only copy. */
    private final Map<NodeId, Boolean> beganWithLess = new TreeMap<>();

    /** By the last entry that is compared. */
    private final Map<Long, Tally> tallies = new TreeMap<>();

    private @Nullable Tally confirmation;
    private int roundsOfConfirmation;
    private long appliedAtLastRound;

    /** The end of a poll; {@code majority} is empty if the voters agree with this member. */
    record Verdict(ReplicaDifference difference, List<NodeId> majority) {}

    Poll(RunChecksums own, Peers peers, ReplicaDifference difference, @Nullable StateDigest firstState) {
        this.own = own;
        this.peers = peers;
        this.difference = difference;
        this.firstState = firstState;
    }

    /** A request for a single entry asks for a confirmation. */
    static boolean asksToConfirm(RequestChecksums request) {
        return request.firstIndex() == request.lastIndex();
    }

    boolean isConfirming() {
        return confirmation != null;
    }

    /** Asks the members whose answers are missing. */
    void round() {
        if (confirmation != null && ++roundsOfConfirmation < MAX_ROUNDS_OF_CONFIRMATION) {
            confirmation.ask();
            return;
        }
        confirmation = null;
        List<Long> indexes = Stream.of(difference.lastIndex(), appliedAtLastRound)
                .filter(index -> index > 1)
                .map(this::endOfRunIfApplied)
                .toList();
        appliedAtLastRound = own.lastApplied();
        tallies.values().removeIf(tally -> tally.ours == UNKNOWN || !indexes.contains(tally.index));
        indexes.forEach(index -> tallies.putIfAbsent(index, new Tally(index - 1, index)));
        tallies.values().forEach(Tally::ask);
    }

    /** Members keep the checksum of a complete run for longer. */
    private long endOfRunIfApplied(long index) {
        long end = startOfRun(index) + RUN - 1;
        return own.lastApplied() >= end ? end : index;
    }

    private boolean needsFirstStateOf(NodeId member) {
        return firstState != null && firstState.size() > 0 && !beganWithLess.containsKey(member);
    }

    void addFirstState(NodeId member, @Nullable StateDigest theirs) {
        beganWithLess.putIfAbsent(
                member,
                firstState != null
                        && theirs != null
                        && theirs.size() < firstState.size()
                        && firstState.differsFrom(theirs));
    }

    /** Counts a response, whose checksum may be unknown. */
    Optional<Verdict> count(NodeId from, ChecksumsResponse response, long checksum) {
        Tally tally = confirmation == null ? tallies.get(response.lastIndex()) : confirmation;
        if (tally == null || !tally.isAnsweredBy(response) || checksum == UNKNOWN || needsFirstStateOf(from)) {
            return Optional.empty();
        }
        tally.add(from, checksum, response.difference() == null);
        Optional<List<NodeId>> against = tally.majorityAgainst();
        if (confirmation != null) {
            return against.map(majority -> new Verdict(tally.differenceFrom(majority), majority));
        }
        if (against.isPresent()) {
            tallies.clear();
            roundsOfConfirmation = 0;
            confirmation = new Tally(tally.index, tally.index);
            confirmation.ask();
        }
        return Optional.of(new Verdict(difference, List.of())).filter(any -> tally.acquits());
    }

    private boolean isMajority(Collection<NodeId> group) {
        Configuration members = peers.configuration();
        return isMajority(group, members.voters())
                && (!members.isJoint() || isMajority(group, members.outgoingVoters()));
    }

    private static boolean isMajority(Collection<NodeId> group, Set<NodeId> voters) {
        return 2 * group.stream().filter(voters::contains).count() > voters.size();
    }

    /** The members' checksums of one run up to an entry. */
    private final class Tally {
        private final long firstIndex;
        private final long index;
        private final long ours;
        private final Map<NodeId, Long> answers = new TreeMap<>();

        /** This member, and those that agree with it and were not named themselves. */
        private final Set<NodeId> witnesses = new TreeSet<>(Set.of(difference.node()));

        Tally(long firstIndex, long index) {
            this.firstIndex = firstIndex;
            this.index = index;
            this.ours = own.at(index);
        }

        void ask() {
            for (NodeId member : peers.members()) {
                if (ours != UNKNOWN && peers.features() >= Levels.REVISED_RULES && !answers.containsKey(member)) {
                    if (needsFirstStateOf(member)) {
                        peers.send(member, FirstStateComparison.REQUEST);
                    }
                    peers.send(member, new RequestChecksums(firstIndex, index, null));
                }
            }
        }

        boolean isAnsweredBy(ChecksumsResponse response) {
            return ours != UNKNOWN && response.firstIndex() == firstIndex && response.lastIndex() == index;
        }

        void add(NodeId member, long checksum, boolean isBeyondDoubt) {
            if (checksum != ours || isBeyondDoubt) {
                answers.put(member, checksum);
            }
            if (checksum == ours && isBeyondDoubt) {
                witnesses.add(member);
            }
        }

        Optional<List<NodeId>> majorityAgainst() {
            return answers.values().stream()
                    .filter(theirs -> theirs != ours)
                    .map(theirs -> answers.keySet().stream()
                            .filter(id -> theirs.equals(answers.get(id)) && !beganWithLess.getOrDefault(id, false))
                            .toList())
                    .filter(group -> isMajority(group))
                    .findFirst();
        }

        /** Agreement shows something only in a run in which another member differs. */
        boolean acquits() {
            return Mismatch.isUndecided(difference)
                    && isMajority(witnesses)
                    && answers.values().stream().anyMatch(theirs -> theirs != ours);
        }

        ReplicaDifference differenceFrom(List<NodeId> majority) {
            return Mismatch.isUndecided(difference)
                    ? new Mismatch(index)
                            .against(List.of(difference.node()), majority)
                            .get(0)
                    : difference;
        }
    }
}
