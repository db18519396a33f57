package io.raftkit.runtime.divergence;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.evidence.Disputes;
import io.raftkit.runtime.evidence.Standing;
import io.raftkit.runtime.evidence.Statement.Claim;
import io.raftkit.runtime.evidence.Statement.Dispute;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Reason;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import org.jspecify.annotations.Nullable;

/** Decides when this node opens a round, in which all members hash their states. On the apply loop. */
@NodeScope
final class Rounds {
    private static final Log LOG = Log.of(Rounds.class);

    /** Ten seconds by default. Large states are hashed less often: see {@link StateHasher#hasRested}. */
    private static final int HEARTBEATS_BETWEEN_ROUTINES = 100;

    /** Less than the time between two claims. */
    private static final int HEARTBEATS_BETWEEN_URGENT_ROUTINES = 4;

    private static final int MIN_PAUSE_HEARTBEATS = 5;

    /** About seven minutes by default. */
    private static final int MAX_PAUSE_HEARTBEATS = 4_096;

    /**
     * A pause that doubles with each round: harmless differences tend to recur, and so do those that await a repair.
     */
    private final class Backoff {
        private int heartbeats;
        private long since;

        void extend() {
            heartbeats = Math.clamp(2L * heartbeats, MIN_PAUSE_HEARTBEATS, MAX_PAUSE_HEARTBEATS);
            since = clock.nanoTime();
        }

        boolean hasPassed() {
            return heartbeats == 0 || (havePassed(heartbeats, since) && hasher.hasRested(since));
        }
    }

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final RunChecksums checksums;
    private final StateHasher hasher;
    private final Witness witness;
    private final UpgradeCheck upgrade;
    private final Peers peers;
    private final Durability durability;
    private final EventLoop clock;
    private final Backoff ofResults = new Backoff();
    private final Backoff ofRetrials = new Backoff();

    /** The first mismatch that no member has disputed yet. */
    private @Nullable Mismatch mismatch;

    private long agreedTo;
    private @Nullable Reason excuse;
    private boolean hasWarnedOfVersion;

    private boolean hasJoined;
    private long joinedAt;

    @Inject
    Rounds(
            NodeSettings settings,
            ReplicatedState state,
            RunChecksums checksums,
            StateHasher hasher,
            Witness witness,
            UpgradeCheck upgrade,
            Peers peers,
            Durability durability,
            NodeLoops loops) {
        this.settings = settings;
        this.state = state;
        this.checksums = checksums;
        this.hasher = hasher;
        this.witness = witness;
        this.upgrade = upgrade;
        this.peers = peers;
        this.durability = durability;
        this.clock = loops.apply();
    }

    void claimed(Claim claim, boolean hasCaughtUp) {
        Mismatch found = claim.mismatchWith(
                checksums, Math.max(agreedTo, state.disputes().settledTo()));
        if (claim.version() != settings.levels().application()) {
            if (found != null && hasCaughtUp && !hasWarnedOfVersion) {
                hasWarnedOfVersion = true;
                LOG.warn(
                        "{}: {} runs application version {}, and has other results or events up to entry {}."
                                + " Check that context.applicationVersion() guards each change of logic",
                        settings,
                        claim.member(),
                        claim.version(),
                        found.last());
            }
        } else if (found == null && checksums.at(claim.last()) != RunChecksums.UNKNOWN) {
            agreedTo = Math.max(agreedTo, claim.last());
        } else if (mismatch == null && found != null && isUnexplained(found)) {
            mismatch = found;
        }
    }

    /** A member that is known to differ would differ in most later claims. An only member differs from nobody. */
    private boolean isUnexplained(Mismatch found) {
        return !differs(settings.self())
                && !differs(found.claimant())
                && !peers.members().isEmpty();
    }

    private boolean differs(NodeId member) {
        return state.disputes().standingOf(member).divergence() != null;
    }

    /** Called at the entry of each dispute that opens a round. */
    void opened(Dispute dispute, boolean hasCaughtUp) {
        mismatch = dispute.reason() == Reason.RESULTS ? null : mismatch;
        if (!hasCaughtUp) {
            return;
        }
        hasJoined = true;
        joinedAt = clock.nanoTime();
        excuse = dispute.reason() == excuse && dispute.member().equals(settings.self()) ? null : excuse;
        if (dispute.reason() == Reason.RESULTS) {
            ofResults.extend();
        } else if (dispute.reason() == Reason.ROUTINE && !state.disputes().isRoutine()) {
            ofRetrials.extend();
        }
    }

    /** A state was replaced or accepted, so earlier differences may be gone, and the next one is news. */
    void forget() {
        mismatch = null;
        ofResults.heartbeats = 0;
        ofRetrials.heartbeats = 0;
    }

    /** Tells later replays why this one has gone on with other results. */
    void excuse(Reason reason) {
        excuse = reason;
        mismatch = null;
    }

    /** Whether {@link #dispute} may return one without any further entry. */
    boolean hasPlans(boolean isLeader) {
        Disputes table = state.disputes();
        return mismatch != null
                || excuse != null
                || table.standingOf(settings.self()).isSuspected()
                || (!table.open().isEmpty() && witness.owesTestimony())
                || wantsRoutine(isLeader);
    }

    /** The dispute that is due; null if none is. */
    @Nullable
    Dispute dispute(Configuration members, boolean isLeader) {
        mismatch = mismatch != null && isUnexplained(mismatch) ? mismatch : null;
        Reason reason = reason(members, isLeader);
        return reason == null
                ? null
                : new Dispute(
                        settings.self(),
                        reason,
                        state.disputes().round(),
                        settings.outvoting() != Outvoting.NEVER,
                        reason == Reason.RESULTS ? mismatch : null);
    }

    private @Nullable Reason reason(Configuration members, boolean isLeader) {
        Disputes table = state.disputes();
        boolean isOver = witness.isRoundOver(members);
        if (!isOver && !table.isRoutine()) {
            return null;
        }
        if (excuse != null) {
            return excuse;
        }
        if (mismatch != null && ofResults.hasPassed()) {
            return Reason.RESULTS;
        }
        if (!isOver) {
            return null;
        }
        if (!table.open().isEmpty() && witness.owesTestimony() && hasher.isFree()) {
            return Reason.RETRIAL;
        }
        if (table.standingOf(settings.self()).isSuspected()) {
            return witness.isRoundOverdue() ? Reason.OVERDUE : null;
        }
        return wantsRoutine(isLeader) && isRoutineDue() ? Reason.ROUTINE : null;
    }

    /**
     * No other member could show that the results of an only member vary harmlessly. So until that is proven, a hash of
     * any state on the heap follows its claims as closely as the budget allows.
     */
    private boolean lacksProofOfVariation() {
        return durability.isLogDurable()
                && !durability.isStateOnDisk()
                && !state.disputes().doResultsVary()
                && peers.members().isEmpty();
    }

    /** Whether the state has changed since the last round, and this node is the one to have it hashed again. */
    private boolean wantsRoutine(boolean isLeader) {
        Disputes table = state.disputes();
        Standing own = table.standingOf(settings.self());
        if (own.isClear() && upgrade.delaysReadiness() && table.mustStatesBeEqual() && witness.owesTestimony()) {
            return true;
        }
        if (checksums.lastChange() <= table.hashedAt() || settings.outvoting() == Outvoting.NEVER) {
            return false;
        }
        boolean isHashed = hasher.hasDeclaredStates() ? table.mustStatesBeEqual() : lacksProofOfVariation();
        return (!own.isClear() && hasher.isSupported()) || (isHashed && (isLeader || upgrade.isPossible()));
    }

    private boolean isRoutineDue() {
        if (upgrade.delaysReadiness()) {
            return hasher.isFree() || state.disputes().open().isEmpty();
        }
        int heartbeats = upgrade.isPossible() || lacksProofOfVariation()
                ? HEARTBEATS_BETWEEN_URGENT_ROUTINES
                : HEARTBEATS_BETWEEN_ROUTINES;
        boolean hasPaused = state.disputes().open().isEmpty()
                ? !hasJoined || (havePassed(heartbeats, joinedAt) && hasher.hasRested(joinedAt))
                : ofRetrials.hasPassed() && havePassed(MIN_PAUSE_HEARTBEATS, joinedAt) && hasher.hasRested(joinedAt);
        return hasPaused && settings.limits().tryToHash(clock.nanoTime());
    }

    private boolean havePassed(int heartbeats, long since) {
        return clock.nanoTime() - since
                >= heartbeats * settings.config().heartbeatInterval().toNanos();
    }
}
