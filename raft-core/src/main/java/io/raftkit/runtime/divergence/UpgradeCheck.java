package io.raftkit.runtime.divergence;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.runtime.version.Declaration;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.runtime.version.MachineSchemas;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.List;

/**
 * Checks that this node's application version behaves like the active one until it becomes active itself (ADR 0031).
 * Results may differ between versions, so only a declared state (one immutable value that RaftKit encodes) with an
 * unchanged schema can show that. The state is compared when the node has caught up, and again after further entries.
 * On the apply loop, unless stated.
 */
@NodeScope
final class UpgradeCheck {
    private static final Log LOG = Log.of(UpgradeCheck.class);

    /** The node becomes ready after this many calls of {@link #step} in which no verdict was to be expected. */
    private static final int MAX_IDLE_STEPS = 10;

    /** The longest delay of readiness: four minutes by default, for a slow snapshot and the hash that follows it. */
    private static final int MAX_HEARTBEATS = 2_400;

    private final NodeSettings settings;
    private final LocalSchemas schemas;
    private final Rollout rollout;
    private final RunChecksums checksums;
    private final StateSurvey survey;
    private final StateHasher hasher;
    private final ConditionTracker condition;
    private final Peers peers;
    private final EventLoop clock;

    private volatile boolean isEnabled;
    private volatile boolean isFirst = true;
    private long comparedTo;
    private long dueAt = Long.MIN_VALUE;
    private long readyAt = Long.MAX_VALUE;
    private int idleSteps;

    @Inject
    UpgradeCheck(
            NodeSettings settings,
            LocalSchemas schemas,
            Rollout rollout,
            RunChecksums checksums,
            StateSurvey survey,
            StateHasher hasher,
            ConditionTracker condition,
            Peers peers,
            NodeLoops loops) {
        this.settings = settings;
        this.schemas = schemas;
        this.rollout = rollout;
        this.checksums = checksums;
        this.survey = survey;
        this.hasher = hasher;
        this.condition = condition;
        this.peers = peers;
        this.clock = loops.apply();
        this.isEnabled = hasher.isSupported() && !schemas.declaredStates().isEmpty();
    }

    /** Whether states may still need comparing, because this node's version is not active yet. From any thread. */
    boolean isOpen() {
        return isEnabled && settings.levels().application() > activeVersion();
    }

    /** Whether readiness waits for the first comparison, so that a rollout can stop at this node. From any thread. */
    boolean delaysReadiness() {
        return isFirst && isPossible();
    }

    private int activeVersion() {
        return peers.configuration().levels().application();
    }

    private boolean isPossible() {
        Declarations declared = rollout.declarations();
        Declaration active = declared.inForce();
        if (!isOpen()
                || active == null
                || !rollout.hasCaughtUp()
                || condition.now().isOutvoted()
                || condition.acceptedAt() > 0) {
            return false;
        }
        List<NodeId> notUpgraded = peers.members().stream()
                .filter(id -> active.equals(declared.members().get(id)))
                .toList();
        return schemasOfStates(active).equals(schemasOfStates(schemas.declaration()))
                && Evidence.isMajority(notUpgraded, peers.configuration());
    }

    private static List<Bytes> schemasOfStates(Declaration declaration) {
        return declaration.parts().stream().map(MachineSchemas::state).toList();
    }

    /** Returns the lowest log index at which a {@link StateSurvey} may compare the states; 0 if none is needed now. */
    long step() {
        if (!isPossible() || checksums.lastApplied() <= comparedTo || clock.nanoTime() < dueAt) {
            return 0;
        }
        long now = clock.nanoTime();
        readyAt = Math.min(
                readyAt,
                now + MAX_HEARTBEATS * settings.config().heartbeatInterval().toNanos());
        // A member that writes a snapshot answers, but sends no hash until it has finished.
        boolean expectsVerdict = !hasher.hasFailed() && survey.reachesMajorityOf(activeVersion());
        idleSteps += survey.isWorking() || expectsVerdict ? 0 : 1;
        if (now >= readyAt || idleSteps > MAX_IDLE_STEPS) {
            isFirst = false;
        }
        return comparedTo + 1;
    }

    void surveyed(Evidence found) {
        if (!isPossible()) {
            return;
        }
        List<NodeId> majority = found.againstDeclaredState(activeVersion(), any -> true);
        if (!majority.isEmpty()) {
            differs(found.own().index(), majority);
        } else if (found.confirmsDeclaredState(activeVersion())) {
            comparedTo = found.own().index();
            dueAt = clock.nanoTime() + hasher.restNanos();
            survey.restart();
        } else if (!Evidence.isMajority(found.reports(), activeVersion(), found.members())) {
            return; // the missing hashes may still outvote this node
        }
        isFirst = false;
    }

    private void differs(long index, List<NodeId> majority) {
        int own = settings.levels().application();
        String what = settings.self() + " differs from " + Mismatch.list(majority) + " in its declared state at entry "
                + index;
        String cause = "It runs version " + own + ", which must behave like version " + activeVersion()
                + " until it is active: stop the rollout, and guard each change of logic by"
                + " context.applicationVersion() >= " + own;
        if (settings.outvoting() == Outvoting.NEVER) {
            LOG.warn("{}: {}. {}", settings, what, cause);
            end();
        } else {
            // Keep the first index of a divergence that is already recorded. A member that has copied its state from
            // another member at or after that index does not count as a witness: see Evidence.
            Divergence open = condition.now().divergence();
            long first =
                    open == null ? index : Math.min(index, open.difference().firstIndex());
            condition.differs(new Divergence(
                    new ReplicaDifference(settings.self(), first, index, what),
                    Divergence.Verdict.WRONG,
                    majority,
                    cause));
        }
    }

    /**
     * Disables the check after a difference was accepted by an operator or only logged, because the check would only
     * find it again.
     */
    void end() {
        isEnabled = false;
    }
}
