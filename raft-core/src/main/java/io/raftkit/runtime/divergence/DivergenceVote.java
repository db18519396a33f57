package io.raftkit.runtime.divergence;

import static io.raftkit.runtime.checksum.RunChecksums.RUN;
import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;
import static io.raftkit.runtime.checksum.RunChecksums.startOfRun;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.node.Peers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lets a member that is suspected of divergence poll the others for their checksums of the first mismatching run of
 * entries (see {@link RunChecksums}), until a majority of voters agrees or disagrees with it. A member that skipped the
 * run by a snapshot has no checksum, and therefore no vote.
 *
 * <p>A disagreeing majority must confirm its answer in a second poll. A member that awaits or has received such a
 * confirmation gives none to others. So at most a minority is marked as diverged, even if two leaders reach conflicting
 * verdicts.
 */
final class DivergenceVote {
    private static final int MAX_ROUNDS_OF_CONFIRMATION = 10;

    private final RunChecksums own;
    private final Peers peers;
    private final ReplicaDifference difference;
    private final Map<NodeId, Long> answers = new TreeMap<>();

    private long index;
    private long ours = UNKNOWN;

    /** How many more calls of {@link #round} wait for the confirming poll; 0 if no such poll is open. */
    private int roundsToConfirm;

    DivergenceVote(RunChecksums own, Peers peers, ReplicaDifference difference) {
        this.own = own;
        this.peers = peers;
        this.difference = difference;
    }

    /** Whether the request belongs to the second, confirming poll, which is marked by a range of a single entry. */
    static boolean asksToConfirm(RequestChecksums request) {
        return request.firstIndex() == request.lastIndex();
    }

    boolean isConfirming() {
        return roundsToConfirm > 0;
    }

    /** Asks the members whose answers are missing. */
    void round() {
        roundsToConfirm = Math.max(0, roundsToConfirm - 1);
        // Prefer the end of the run: members keep the checksums of complete runs longer than those of entries.
        long endOfRun = startOfRun(difference.lastIndex()) + RUN - 1;
        long wanted = own.lastApplied() >= endOfRun ? endOfRun : difference.lastIndex();
        if (!isConfirming() && (wanted != index || ours == UNKNOWN)) {
            index = wanted;
            ours = own.at(index);
            answers.clear();
        }
        ask();
    }

    private void ask() {
        if (ours != UNKNOWN && index > 1 && peers.features() >= Levels.REVISED_RULES) {
            peers.members().stream()
                    .filter(member -> !answers.containsKey(member))
                    .forEach(member -> peers.send(member, new RequestChecksums(firstIndex(), index, null)));
        }
    }

    private long firstIndex() {
        return isConfirming() ? index : index - 1;
    }

    /** Counts a response, and returns the majority against this member once that is confirmed; otherwise no members. */
    List<NodeId> count(NodeId from, ChecksumsResponse response, long checksum) {
        ReplicaDifference ofSender = response.difference();
        boolean isInDoubt = ofSender != null && (checksum == ours || ofSender.firstIndex() < difference.firstIndex());
        if (ours == UNKNOWN
                || checksum == UNKNOWN
                || isInDoubt
                || !peers.isMember(difference.node()) // an outdated configuration: see StateSurvey
                || response.firstIndex() != firstIndex()
                || response.lastIndex() != index) {
            return List.of();
        }
        answers.put(from, checksum);
        List<NodeId> agreeing = membersWith(checksum).toList();
        if (checksum == ours || !Evidence.isMajority(agreeing, peers.configuration())) {
            return List.of();
        }
        if (isConfirming()) {
            return agreeing;
        }
        answers.clear();
        roundsToConfirm = MAX_ROUNDS_OF_CONFIRMATION;
        ask();
        return List.of();
    }

    /**
     * Whether the poll clears this member: the leader's verdict found no majority, but now a majority of voters has
     * this member's checksum, and some other member has a different one.
     */
    boolean acquits() {
        List<NodeId> agreeing =
                Stream.concat(Stream.of(difference.node()), membersWith(ours)).toList();
        return Mismatch.isUndecided(difference)
                && agreeing.size() <= answers.size()
                && Evidence.isMajority(agreeing, peers.configuration());
    }

    private Stream<NodeId> membersWith(long checksum) {
        return answers.entrySet().stream()
                .filter(each -> each.getValue() == checksum)
                .map(Map.Entry::getKey);
    }
}
