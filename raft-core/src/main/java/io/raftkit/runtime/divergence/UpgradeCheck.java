package io.raftkit.runtime.divergence;

import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.evidence.Disputes;
import io.raftkit.runtime.evidence.Evidence;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.version.Declaration;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.List;

/**
 * Decides whether an upgraded node can compare its declared state with members that run the active version, and keeps
 * it unready until the first comparison, so that a rollout can stop at this node.
 */
@NodeScope
final class UpgradeCheck {
    /** The longest delay of readiness: four minutes by default, for a slow snapshot and the hash that follows it. */
    private static final int MAX_HEARTBEATS = 2_400;

    private final NodeSettings settings;
    private final LocalSchemas schemas;
    private final Rollout rollout;
    private final Witness witness;
    private final Peers peers;
    private final EventLoop clock;
    private volatile boolean isFirst = true;
    private long readyAt = Long.MAX_VALUE;

    @Inject
    UpgradeCheck(
            NodeSettings settings,
            LocalSchemas schemas,
            Rollout rollout,
            Witness witness,
            Peers peers,
            NodeLoops loops) {
        this.settings = settings;
        this.schemas = schemas;
        this.rollout = rollout;
        this.witness = witness;
        this.peers = peers;
        this.clock = loops.apply();
    }

    /** From any thread. */
    boolean delaysReadiness() {
        return isFirst && isPossible();
    }

    /** Whether a majority still runs the active version, whose states have the same schemas. From any thread. */
    boolean isPossible() {
        if (settings.levels().application() <= peers.activeVersion()
                || peers.features() < Levels.EVIDENCE
                || settings.outvoting() == Outvoting.NEVER
                || schemas.declaredStates().isEmpty()) {
            return false;
        }
        Declarations declared = rollout.declarations();
        Declaration active = declared.inForce();
        List<NodeId> notUpgraded = peers.members().stream()
                .filter(id -> active != null && active.equals(declared.members().get(id)))
                .toList();
        return active != null
                && active.states().equals(schemas.declaration().states())
                && Evidence.isMajority(notUpgraded, peers.configuration());
    }

    /** Ends the delay once a round has shown all that it can. On the apply loop, after the node has caught up. */
    void update(Disputes table, Configuration members) {
        if (!delaysReadiness()) {
            return;
        }
        long now = clock.nanoTime();
        readyAt = Math.min(
                readyAt,
                now + MAX_HEARTBEATS * settings.config().heartbeatInterval().toNanos());
        NodeId self = settings.self();
        boolean isJudged = !witness.owesTestimony()
                && table.testimonies().containsKey(self)
                && (table.evidenceOn(self, members).isConfirmedByActiveVersion() || witness.isRoundOver(members));
        isFirst = !isJudged && now < readyAt && table.mustStatesBeEqual();
    }
}
