package io.raftkit.runtime.apply;

import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.divergence.ReplicaComparison;
import io.raftkit.runtime.evidence.Disputes;
import io.raftkit.runtime.evidence.Statement;
import io.raftkit.runtime.evidence.Statement.Claim;
import io.raftkit.runtime.evidence.Statement.Dispute;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Testimony;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.Checkpoint;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.shapes.DescribedState;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replay with what earlier processes have recorded about the same entries. On the apply loop.
 *
 * <pre>
 *   the replay differs from           that is a contradiction, unless
 *   a claim                           the claim is disputed, results are known to vary, or a later state is equal
 *   the last logged declared state    members are known to differ
 *   the checkpoint's results          its state is equal, or members are known to differ
 *   the checkpoint's declared state   members are known to differ
 * </pre>
 *
 * <p>Nothing counts that was recorded before {@code acceptResultsBefore}.
 */
@NodeScope
final class ReplayEvidence {
    /** The state at the entry of a round, and the hashes that members have testified for it. */
    private static final class Round {
        final long index;
        final List<DescribedState.Value> declared;
        final List<StateHash> testified = new ArrayList<>();

        @Nullable
        StateHash whole;

        Round(long index, List<DescribedState.Value> declared) {
            this.index = index;
            this.declared = declared;
        }
    }

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final RunChecksums checksums;
    private final StateHasher hasher;
    private final Checkpoint checkpoint;
    private final ReplayGuard guard;
    private final Rollout rollout;
    private final ReplicaComparison comparison;

    /** The first results that differ from a claim. */
    private @Nullable Mismatch mismatch;

    /** The entry at which a state has differed; 0 if none has. */
    private long otherStateAt;

    /** Whether the state was equal at the last comparison after the {@link #mismatch}. */
    private boolean isHarmless;

    private boolean hasDiffered;
    private boolean hasAccepted;
    private @Nullable Round running;
    private @Nullable Round lastTestified;

    /** How many entries were left when the whole state was last hashed. */
    private long leftAtLastHash = Long.MAX_VALUE;

    @Inject
    ReplayEvidence(
            NodeSettings settings,
            ReplicatedState state,
            RunChecksums checksums,
            StateHasher hasher,
            Checkpoint checkpoint,
            ReplayGuard guard,
            Rollout rollout,
            ReplicaComparison comparison) {
        this.settings = settings;
        this.state = state;
        this.checksums = checksums;
        this.hasher = hasher;
        this.checkpoint = checkpoint;
        this.guard = guard;
        this.rollout = rollout;
        this.comparison = comparison;
    }

    /** What differs, worded to follow "its replay"; null if nothing does, or the difference is harmless. */
    @Nullable
    String contradiction() {
        if (otherStateAt > 0) {
            return "leads to another state at entry " + otherStateAt + " than before";
        }
        return mismatch == null || isHarmless
                ? null
                : "gives entries " + mismatch.first() + " to " + mismatch.last()
                        + " other results or events than before";
    }

    /** Why the node goes on although its results have changed, if the log does not say that yet; otherwise null. */
    Statement.@Nullable Reason excuse() {
        if (hasAccepted) {
            return Statement.Reason.REPLAY;
        }
        return isHarmless && !state.disputes().doResultsVary() ? Statement.Reason.VARIATION : null;
    }

    /** Whether no results or events so far have differed from a claim, not even from a disputed one. */
    boolean agreesWithClaims() {
        return !hasDiffered && otherStateAt == 0;
    }

    /** Forgets all, because another state has replaced that of the replay. */
    void clear() {
        mismatch = null;
        isHarmless = false;
        forgetStates();
    }

    private void forgetStates() {
        otherStateAt = 0;
        running = null;
        lastTestified = null;
    }

    /**
     * Weighs the statement in the last applied entry.
     *
     * @param left how many entries of the recovered log follow; negative beyond it
     */
    void weigh(LogEntry entry, Statement statement, long left) {
        Disputes table = state.disputes();
        switch (statement) {
            case Claim claim
            when mismatch == null && counts(claim, entry) -> {
                Mismatch found = claim.mismatchWith(checksums, Math.max(table.settledTo(), state.restoredIndex()));
                hasDiffered |= found != null;
                hasAccepted |= found != null && isAccepted(entry.timestamp());
                mismatch = isAccepted(entry.timestamp()) ? null : found;
            }
            case Dispute dispute
            when table.round() == entry.index() -> {
                if (dispute.reason() == Statement.Reason.REPLAY
                        && dispute.member().equals(settings.self())) {
                    clear();
                    hasAccepted = false;
                }
                hasAccepted |= hasher.hasDeclaredStates() && isAccepted(entry.timestamp());
                running = left > 0 && !isAccepted(entry.timestamp()) ? begin(entry.index(), left) : null;
            }
            case Testimony testimony
            when running != null && testimony.round() == running.index -> testified(running, testimony);
            default -> {}
        }
        if (doMembersDiffer()) {
            clear();
        } else if (mismatch != null && (table.doResultsVary() || isInDispute(mismatch.claimant()))) {
            mismatch = null;
        }
    }

    /**
     * A version may change results, so the claim of another one counts only if this node has run that version there.
     */
    private boolean counts(Claim claim, LogEntry entry) {
        int own = settings.levels().application();
        return claim.version() == own
                || (claim.version() < own && guard.wasAppliedByEarlierVersion(entry, state.levels()));
    }

    private boolean isAccepted(long timestamp) {
        return settings.acceptsResultsAt(timestamp);
    }

    /** While members differ, corrected code must be free to repair a state by its replay. */
    private boolean doMembersDiffer() {
        return state.disputes().open().stream().anyMatch(each -> !each.isSuspected())
                || comparison.doFirstStatesDiffer();
    }

    private boolean isInDispute(NodeId claimant) {
        Disputes table = state.disputes();
        return !table.standingOf(claimant).isClear()
                || !table.standingOf(settings.self()).isClear();
    }

    /**
     * A declared state is only kept, so that one hash at the end is enough. Any other state is hashed at once, if that
     * can excuse results: in each half of what is left of the log, since a log can have very many rounds.
     */
    private Round begin(long index, long left) {
        Round round = new Round(index, hasher.captureDeclared());
        if (mismatch != null && left <= leftAtLastHash / 2 && !hasher.areAllDeclared()) {
            leftAtLastHash = left;
            hasher.hashWhilePaused(hash -> round.whole = hash.orElse(null));
        }
        return round;
    }

    private void testified(Round round, Testimony testimony) {
        StateHash theirs = testimony.hash();
        if (theirs == null || testimony.version() != state.levels().application()) {
            return;
        }
        round.testified.add(theirs);
        if (round.whole != null && theirs.strict() != StateHash.NONE) {
            isHarmless = round.testified.stream().anyMatch(round.whole::matches);
        }
        lastTestified = state.disputes().mustStatesBeEqual()
                        || state.disputes().testimonies().size() == 1
                ? round
                : null;
    }

    /** Compares the declared states of the last round with its testimonies, and then runs {@code next}. */
    void compareLastRound(Runnable next) {
        Round round = lastTestified;
        running = null;
        lastTestified = null;
        if (round == null || round.declared.isEmpty()) {
            next.run();
            return;
        }
        hasher.hashWhilePaused(round.declared, hash -> {
            hash.ifPresent(own -> {
                if (round.testified.stream().allMatch(own::differsExactlyFrom)) {
                    otherStateAt = round.index;
                } else if (mismatch != null && mismatch.first() <= round.index && hasher.areAllDeclared()) {
                    isHarmless |= round.testified.stream().anyMatch(own::hasSameDeclaredStates);
                }
            });
            next.run();
        });
    }

    /**
     * Compares the present state with the checkpoint of the same entry, if there is cause, and then runs {@code next}.
     */
    void compareCheckpoint(Runnable next) {
        boolean haveResultsChanged = mismatch != null || checkpoint.contradicts(checksums.fingerprint());
        boolean isExact = hasher.areAllDeclared() && !rollout.isAheadOf(Objects.requireNonNull(state.configuration()));
        if (checkpoint.isOverridden() || doMembersDiffer() || !(haveResultsChanged || isExact)) {
            hasAccepted |= checkpoint.isOverridden() && haveResultsChanged;
            next.run();
            return;
        }
        long index = checksums.lastApplied();
        hasher.compareWhilePaused(checkpoint, isEqual -> {
            if (isEqual.isPresent() || haveResultsChanged) {
                forgetStates();
                otherStateAt = isEqual.orElse(false) ? 0 : index;
                isHarmless = otherStateAt == 0 && haveResultsChanged;
            }
            next.run();
        });
    }
}
