package io.raftkit.runtime.checksum;

import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A named member asks the voters for its differing run, to learn whether a majority outvotes it.
 *
 * <p>The leader's verdict is not enough: those of two leaders may cross. A named member gives no checksums, and asks
 * only after it was named. So the last one to be outvoted has found a majority without any of the others, and at most
 * a minority is ever marked.
 *
 * <p>Voters that began with less data do not count: a rebuild from them could destroy the only copy of the rest.
 */
final class Poll {

    private final RunChecksums own;
    private final Map<NodeId, Long> answers = new TreeMap<>();

    /** Whether a member began with less data than this one. Its first answer holds: a snapshot voids its digest. */
    private final Map<NodeId, Boolean> beganWithLess = new TreeMap<>();

    private final @Nullable StateDigest firstState;

    /** The last entry that is compared. */
    private long index;

    Poll(RunChecksums own, ReplicaDifference difference, @Nullable StateDigest firstState) {
        this.firstState = firstState;
        this.own = own;
        this.index = difference.lastIndex();
    }

    /** The next request. Once the run is complete, it asks for all of it: members keep that checksum for longer. */
    RequestChecksums request() {
        long end = RunChecksums.startOfRun(index) + RunChecksums.RUN - 1;
        if (index < end && own.lastApplied() >= end) {
            index = end;
            answers.clear();
        }
        return new RequestChecksums(index, index, null);
    }

    /** Whether this response is to a request of a poll, and not of a leader. */
    boolean isAnsweredBy(ChecksumsResponse response) {
        return response.firstIndex() == index && response.lastIndex() == index;
    }

    /** Whether the member's checksum counts only after {@link #addFirstState}. */
    boolean needsFirstStateOf(NodeId member) {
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

    /** Notes a member's checksum, which may be unknown. */
    void add(NodeId member, long checksum) {
        if (!needsFirstStateOf(member)) {
            answers.put(member, checksum);
        }
    }

    /** Whether the member need not be asked again. */
    boolean hasAnswerOf(NodeId member) {
        return answers.getOrDefault(member, UNKNOWN) != UNKNOWN;
    }

    /** The members that agree against this one, if they are a majority of the voters, and of the outgoing ones. */
    Optional<List<NodeId>> majority(Configuration configuration) {
        long ours = own.at(index);
        return answers.values().stream()
                .filter(theirs -> theirs != ours && theirs != UNKNOWN && ours != UNKNOWN)
                .map(theirs -> answers.keySet().stream()
                        .filter(id -> theirs.equals(answers.get(id)) && !beganWithLess.getOrDefault(id, false))
                        .toList())
                .filter(group -> isMajority(group, configuration.voters()))
                .filter(group -> !configuration.isJoint() || isMajority(group, configuration.outgoingVoters()))
                .findFirst();
    }

    private static boolean isMajority(List<NodeId> group, Set<NodeId> voters) {
        return 2 * group.stream().filter(voters::contains).count() > voters.size();
    }
}
