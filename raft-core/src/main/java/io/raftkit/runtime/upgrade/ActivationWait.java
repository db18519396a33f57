package io.raftkit.runtime.upgrade;

import io.raftkit.consensus.RestoredMembers;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.request.EarlyCommands;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;

/**
 * Decides when this node's commands and timers wait for the activation of its version. On the apply loop.
 *
 * <pre>
 *   they wait                                   after catching up, for at most
 *   after the start of a single-node cluster    (see EarlyCommands)
 *   after a start from a restored backup        requestTimeout
 *   after a start, if all may run the new code  two election timeouts
 *   once all members have declared the version  two election timeouts
 * </pre>
 *
 * <p>Nothing waits for a version that is held by {@code holdVersion}. In a cluster with several members, nothing waits
 * for an application without schemas either, because its members write no declarations to the log.
 */
final class ActivationWait {
    private static final int ELECTION_TIMEOUTS = 2;

    private enum Phase {
        NONE,
        ALONE,
        STARTED,
        DECLARED_BY_ALL
    }

    private final NodeSettings settings;
    private final Rollout rollout;
    private final EarlyCommands commands;
    private final Availability availability;
    private final EventLoop apply;
    private final long termAtStart;

    private Phase phase = Phase.NONE;
    private long phaseChanges;
    private boolean hasDeadline;
    private boolean isRestored;

    @Inject
    ActivationWait(
            NodeSettings settings,
            Rollout rollout,
            EarlyCommands commands,
            Availability availability,
            RecoveredLog log,
            NodeLoops loops) {
        this.settings = settings;
        this.rollout = rollout;
        this.commands = commands;
        this.availability = availability;
        this.apply = loops.apply();
        this.termAtStart = log.hardState().term();
    }

    /** Called before the node takes requests, with the last configuration of the log. */
    void start(Configuration latest) {
        isRestored = RestoredMembers.areIn(latest);
        if (activatesAlone(latest)) {
            enter(Phase.ALONE);
        } else if (!settings.holdsVersion() && mayActivate(latest)) {
            enter(Phase.STARTED);
        }
    }

    /**
     * Called with the applied configuration during the replay, and whenever it or the members' declared versions
     * change.
     */
    void update(Configuration applied) {
        enter(next(applied));
        if (rollout.hasCaughtUp() && !hasDeadline && (phase == Phase.STARTED || phase == Phase.DECLARED_BY_ALL)) {
            hasDeadline = true;
            long changes = phaseChanges;
            apply.schedule(limitNanos(), () -> {
                if (changes == phaseChanges) {
                    commands.release();
                }
            });
        }
    }

    private Phase next(Configuration applied) {
        if (rollout.hasCaughtUp()) {
            if (phase == Phase.ALONE && activatesAlone(applied)) {
                return phase;
            }
            if (phase == Phase.ALONE || !mayActivate(applied)) {
                return Phase.NONE;
            }
            if (rollout.isDeclaredByAll(applied)) {
                return Phase.DECLARED_BY_ALL;
            }
        }
        return phase == Phase.ALONE || (phase == Phase.STARTED && mayAllRunNewCode(applied)) ? phase : Phase.NONE;
    }

    /**
     * Whether all members might run the new version. If the leader's term is unchanged since this node started, not all
     * members have restarted, so the versions that they have declared in the log can be trusted.
     */
    private boolean mayAllRunNewCode(Configuration applied) {
        return availability.termOfLeader() != termAtStart
                || rollout.awaited(applied).stream().allMatch(settings.self()::equals);
    }

    private boolean activatesAlone(Configuration configuration) {
        return configuration.endpoints().size() == 1
                && configuration.isVoter(settings.self())
                && !settings.holdsVersion()
                && settings.levels().features() >= Levels.SESSIONS
                && rollout.isAheadOf(configuration);
    }

    private boolean mayActivate(Configuration configuration) {
        return configuration.concerns(settings.self())
                && rollout.declarations().inForce() != null
                && rollout.declarations().holders().isEmpty()
                && rollout.isAheadOf(configuration);
    }

    private long limitNanos() {
        long request = settings.config().requestTimeout().toNanos();
        long brief = ELECTION_TIMEOUTS * settings.config().electionTimeout().toNanos();
        // After a restore from a backup, wait longer: all members are up, but some may need more time to read it.
        return isRestored && phase == Phase.STARTED ? request : Math.min(brief, request / 2);
    }

    private void enter(Phase next) {
        if (next == phase) {
            return;
        }
        phase = next;
        phaseChanges++;
        hasDeadline = false;
        switch (next) {
            case NONE -> commands.release();
            case ALONE -> commands.delay();
            case STARTED, DECLARED_BY_ALL -> commands.delayInCluster();
        }
    }
}
