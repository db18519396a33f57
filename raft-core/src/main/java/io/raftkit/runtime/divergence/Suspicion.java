package io.raftkit.runtime.divergence;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateDigest;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.runtime.state.Divergence.Verdict;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows when this node's results have differed from those of other members. On the apply loop.
 *
 * <pre>
 *   the states are               the node
 *   proven equal                 is cleared, without a report
 *   proven different             is outvoted
 *   neither                      reports the difference, and hands over if its results were in the minority
 * </pre>
 *
 * <p>Once an operator has accepted its state, no member counts against this node, until the states are equal or all
 * other members have been rebuilt or accepted too. No acceptance ends the report of a proven difference.
 */
@NodeScope
final class Suspicion {
    private static final Log LOG = Log.of(Suspicion.class);

    /**
     * A suspected divergence is reported after this many calls of {@link #step} without progress, and after
     * {@link #MAX_STEPS} at the latest.
     */
    private static final int MAX_IDLE_STEPS = 25;

    private static final int MAX_STEPS = 3_000;

    private final NodeSettings settings;
    private final RunChecksums checksums;
    private final InitialStateComparison firstStates;
    private final StateSurvey survey;
    private final StateHasher hasher;
    private final ConditionTracker condition;
    private final Peers peers;
    private final Inbox inbox;
    private final EventLoop clock;

    /**
     * Whether each member started with less data than this node. Such members do not count in a majority against this
     * node, which may hold the only copy of that data.
     */
    private final Map<NodeId, Boolean> beganWithLess = new TreeMap<>();

    private @Nullable DivergenceVote vote;
    private String evidence = "";

    /** Whether the last survey has left the difference proven; null if none has ended since it was recorded. */
    private @Nullable Boolean isProven;

    private int steps;
    private int idleSteps;

    /** The backoff before the next survey, in nanoseconds. It grows, because harmless differences tend to recur. */
    private long pause;

    private long pausedUntil = Long.MIN_VALUE;

    @Inject
    Suspicion(
            NodeSettings settings,
            RunChecksums checksums,
            InitialStateComparison firstStates,
            StateSurvey survey,
            StateHasher hasher,
            ConditionTracker condition,
            Peers peers,
            Inbox inbox,
            NodeLoops loops) {
        this.settings = settings;
        this.checksums = checksums;
        this.firstStates = firstStates;
        this.survey = survey;
        this.hasher = hasher;
        this.condition = condition;
        this.peers = peers;
        this.inbox = inbox;
        this.clock = loops.apply();
    }

    /** Handles a leader's report that this node differs. Returns false if a divergence is recorded already. */
    boolean begin(ReplicaDifference difference) {
        if (condition.now().divergence() != null) {
            return false;
        }
        vote = null;
        evidence = "";
        isProven = null;
        steps = 0;
        idleSteps = 0;
        beganWithLess.clear();
        survey.restart();
        Verdict verdict = settings.outvoting() == Outvoting.NEVER ? Verdict.UNDECIDED : Verdict.SUSPECTED;
        condition.differs(new Divergence(difference, verdict, List.of(), ""));
        return true;
    }

    /**
     * Whether {@link #step} has work, now or after a pause. That includes a node that is outvoted (proven to differ),
     * because states that turn out equal still clear it. They also end an acceptance.
     */
    boolean isOpen() {
        return (condition.now().divergence() != null || isAccepted()) && settings.outvoting() != Outvoting.NEVER;
    }

    /** The lowest log index at which a {@link StateSurvey} may compare the states; 0 if no survey is needed now. */
    long entryToSurvey() {
        Divergence open = condition.now().divergence();
        if (!isOpen() || !hasher.isSupported() || isPaused()) {
            return 0;
        }
        return open == null ? condition.acceptedAt() : open.difference().lastIndex();
    }

    private boolean isPaused() {
        return clock.nanoTime() < pausedUntil;
    }

    /** Whether this node may confirm the {@link DivergenceVote} of another member. */
    boolean mayConfirm() {
        ReplicaCondition now = condition.now();
        return !isOpen() || (!now.isOutvoted() && now.majority().isEmpty() && (vote == null || !vote.isConfirming()));
    }

    void step() {
        Divergence open = condition.now().divergence();
        if (!isOpen() || isPaused()) {
            return;
        }
        if (isAccepted() && !isProven(open) && survey.areAllReplacedSince(condition.acceptedAt())) {
            endAcceptance(open);
            return;
        }
        if (isAccepted() && !hasher.isSupported()) {
            survey.ask();
        }
        if (open == null) {
            return;
        }
        steps++;
        condition.retrySaving();
        if (peers.features() >= Levels.REVISED_RULES) {
            peers.members().stream()
                    .filter(this::needsFirstStateOf)
                    .forEach(member -> peers.send(member, InitialStateComparison.REQUEST));
        }
        // Once the states were found equal, different results start no vote, and so cause no leadership transfer, until
        // a survey fails to clear this node.
        if (open.majority().isEmpty() && !open.isOutvoted() && (pause == 0 || open.isReported())) {
            vote = vote == null ? new DivergenceVote(checksums, peers, open.difference()) : vote;
            vote.round();
        }
        idleSteps += survey.isWorking() ? 0 : 1;
        if (!hasher.isSupported()) {
            evidence = "States on disk cannot be compared, so only the results are known to differ";
            undecided(open, open.majority());
        } else if (!open.isReported() && (idleSteps > MAX_IDLE_STEPS || steps > MAX_STEPS)) {
            evidence = evidence.isEmpty()
                    ? "The states could not be compared yet: that needs other members that answer, and capture their"
                            + " states"
                    : evidence;
            undecided(open, open.majority());
        }
    }

    /** Ends the report, unless the state is proven to differ. */
    void accept() throws IOException {
        Divergence open = condition.now().divergence();
        Divergence remaining = null;
        if (open != null && isProven(open)) {
            isProven = true;
            remaining = new Divergence(open.difference(), Verdict.UNDECIDED, List.of(), open.evidence());
        }
        condition.accept(checksums.lastApplied(), remaining);
        vote = null;
        pausedUntil = Long.MIN_VALUE;
        survey.restart();
    }

    /**
     * Whether hashes have shown that the state differs. A difference that is older than the acceptance has outlasted
     * it, and so was proven before a restart. An only member differs from nobody.
     */
    private boolean isProven(@Nullable Divergence open) {
        if (open == null
                || !isOpen()
                || !hasher.isSupported()
                || peers.members().isEmpty()) {
            return false;
        }
        if (open.isOutvoted()) {
            return open.verdict() == Verdict.WRONG || hasher.isRepeatable().orElse(true);
        }
        return isProven != null
                ? isProven
                : open.isReported() && open.difference().lastIndex() <= condition.acceptedAt();
    }

    /**
     * Declared states prove a difference between any two members. Captures only keep up an earlier proof by a majority,
     * because each member may write something of its own into them.
     */
    private boolean proves(Evidence found, Divergence open) {
        if (!isProven(open)) {
            return found.differsExactlyWithinVersion();
        }
        return found.differsFromAny(StateHash::differsExactlyFrom)
                || (hasher.isRepeatable().orElse(true)
                        && (found.differsFromAny(StateHash::differsInContentFrom) || !found.hasAllVoters()));
    }

    private boolean isAccepted() {
        return condition.acceptedAt() > 0;
    }

    private void endAcceptance(@Nullable Divergence open) {
        if (open != null && survey.areAllReplacedSince(open.difference().firstIndex())) {
            checksums.restored(checksums.lastApplied());
            clear("all other members were rebuilt or accepted");
        } else {
            condition.endAcceptance(); // the decision was about an earlier difference
        }
    }

    private boolean needsFirstStateOf(NodeId member) {
        StateDigest ours = firstStates.ours();
        return ours != null && ours.size() > 0 && !beganWithLess.containsKey(member);
    }

    void onFirstState(NodeId member, @Nullable StateDigest theirs) {
        StateDigest ours = firstStates.ours();
        beganWithLess.put(
                member, ours != null && theirs != null && theirs.size() < ours.size() && ours.differsFrom(theirs));
    }

    private boolean counts(NodeId member) {
        return !isAccepted() && !needsFirstStateOf(member) && !beganWithLess.getOrDefault(member, false);
    }

    void onChecksum(NodeId from, ChecksumsResponse response, long checksum) {
        Divergence open = condition.now().divergence();
        DivergenceVote running = vote;
        if (open == null
                || running == null
                || open.isOutvoted()
                || !open.majority().isEmpty()
                || !counts(from)) {
            return;
        }
        List<NodeId> majority = running.count(from, response, checksum);
        if (running.acquits()) {
            clear("a majority of the voters has the same results");
        } else if (!majority.isEmpty() && open.isReported()) {
            undecided(open, majority);
        } else if (!majority.isEmpty()) {
            decide(open, Verdict.SUSPECTED, majority);
        }
    }

    /**
     * Whether only captured bytes show a majority against this node, or keep up the report of an accepted state. That
     * is a proof only if one state always yields the same captured content.
     */
    boolean dependsOnRepeatable(Evidence found) {
        boolean isStillProvenByCapture = isAccepted()
                && isProven(condition.now().divergence())
                && !found.differsFromAny(StateHash::differsExactlyFrom)
                && found.differsFromAny(StateHash::differsInContentFrom);
        return entryToSurvey() > 0
                && found.againstDeclaredState(this::counts).isEmpty()
                && (isStillProvenByCapture
                        || !found.againstCapture(this::counts).isEmpty());
    }

    void surveyed(Evidence found) {
        Divergence open = condition.now().divergence();
        if (entryToSurvey() == 0 || found.own().index() < entryToSurvey()) {
            return;
        }
        if (open == null) {
            if (found.provesEqual()) {
                condition.endAcceptance();
            }
            return;
        }
        // A node that was proven to differ (outvoted) is not cleared merely because a second member has diverged in the
        // same way.
        if (found.provesEqual() && !(open.isOutvoted() && found.hasMismatchAmong(open.majority()))) {
            checksums.ignoreUpTo(found.own().index());
            pause = survey.nextPause(pause);
            pausedUntil = clock.nanoTime() + pause;
            clear("the states are equal on a majority of the voters at entry "
                    + found.own().index());
            return;
        }
        isProven = proves(found, open);
        List<NodeId> exactly = found.againstDeclaredState(this::counts);
        List<NodeId> byCapture = found.againstCapture(this::counts);
        evidence = found.describe();
        if (!exactly.isEmpty()) {
            decide(open, Verdict.WRONG, exactly);
        } else if (!byCapture.isEmpty() && hasher.isRepeatable().orElse(false)) {
            decide(open, Verdict.OUTVOTED, byCapture);
        } else if (found.hasMismatchAmong(peers.members())) {
            evidence += found.own().declared() == StateHash.NONE && found.own().strict() != StateHash.NONE
                    ? ". Captures can also differ by their order, a date or compression"
                    : "";
            undecided(open, open.majority());
        }
    }

    private void undecided(Divergence open, List<NodeId> majority) {
        if (!open.isOutvoted()) {
            boolean isEnough = settings.outvoting() == Outvoting.BY_RESULTS && !majority.isEmpty();
            decide(open, isEnough ? Verdict.OUTVOTED : Verdict.UNDECIDED, majority);
        }
    }

    private void decide(Divergence open, Verdict verdict, List<NodeId> majority) {
        ReplicaDifference difference = Mismatch.isUndecided(open.difference()) && !majority.isEmpty()
                ? new Mismatch(open.difference().lastIndex())
                        .against(List.of(settings.self()), majority)
                        .getFirst()
                : open.difference();
        condition.differs(new Divergence(difference, verdict, majority, evidence));
        if (open.majority().isEmpty() && !majority.isEmpty()) {
            inbox.offer(new Input.HostChanged(settings.self())); // wakes a quiet leader, to transfer leadership
        }
    }

    private void clear(String reason) {
        try {
            condition.agrees();
            LOG.info("{} is no longer suspected of divergence: {}", settings, reason);
        } catch (IOException e) {
            vote = null; // discard the vote, so that the next step polls the voters again
            LOG.info("{} cannot delete its divergence marker, so it stays marked for now: {}", settings, e.toString());
        }
    }
}
