package io.raftkit.runtime.health;

import io.raftkit.model.Levels;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.runtime.divergence.ReplicaComparison;
import io.raftkit.runtime.membership.ForeignClusterDetector;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.repair.DisputedState;
import io.raftkit.runtime.repair.Scrubber;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.spi.RiskSource;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the {@link Risk}s of a node: conditions that endanger its data although it may still serve. Faults that already
 * prevent service are reported by {@link HealthCheck}.
 */
@NodeScope
public final class RiskCheck {

    private final Scrubber damage;
    private final DisputedState disputed;
    private final NodePorts ports;
    private final ReplicaComparison comparison;
    private final NodeSettings settings;
    private final PreStartServices early;
    private final MemberRisks members;
    private final Gauges gauges;
    private final PendingReads reads;

    private final ForeignClusterDetector foreignClusters;
    private final Rollout rollout;
    private final SnapshotReceiver receiver;

    @Inject
    RiskCheck(
            NodeSettings settings,
            PreStartServices early,
            MemberRisks members,
            Gauges gauges,
            PendingReads reads,
            Scrubber damage,
            DisputedState disputed,
            NodePorts ports,
            ReplicaComparison comparison,
            ForeignClusterDetector foreignClusters,
            Rollout rollout,
            SnapshotReceiver receiver) {
        this.receiver = receiver;
        this.rollout = rollout;
        this.foreignClusters = foreignClusters;
        this.settings = settings;
        this.early = early;
        this.members = members;
        this.gauges = gauges;
        this.reads = reads;
        this.damage = damage;
        this.disputed = disputed;
        this.ports = ports;
        this.comparison = comparison;
    }

    /** The current risks, without duplicates. From any thread. */
    public List<Risk> present(NodeStatus status) {
        List<Risk> risks = new ArrayList<>(early.risks().present());
        foreignClusters.risk().ifPresent(risks::add);
        List.of(early.reporter(), ports.log(), ports.snapshots(), ports.transport(), ports.application())
                .forEach(port -> risks.addAll(RiskSource.of(port)));
        risks.addAll(damage.risks());
        risks.addAll(disputed.risks());
        receiver.risk(status.commitIndex()).ifPresent(risks::add);
        risks.addAll(reads.queue().risks());
        rollout.risk(status.configuration()).ifPresent(risks::add);
        for (ReplicaDifference difference : comparison.differences()) {
            risks.add(new Risk(Risk.Kind.REPLICAS_DIFFER, difference.description()));
        }
        if (status.isLeader() && early.lifecycle().isRunning()) {
            risks.addAll(members.of(status.configuration(), gauges.followers()));
        }
        members.surplusVoters(status.configuration()).ifPresent(risks::add);
        if (settings.levels().features() < Levels.NEWEST) {
            risks.add(ownHold(status.configuration().levels().features()));
        }
        return risks.stream().distinct().toList();
    }

    private Risk ownHold(int inUse) {
        int own = settings.levels().features();
        String setting = settings + " has newestFeatures(" + own + ")";
        return inUse > own
                ? new Risk(Risk.Kind.SETUP, setting + " without effect: the cluster uses feature level " + inUse)
                : new Risk(Risk.Kind.VERSION_HELD, setting + ": remove that setting once you need no downgrade");
    }
}
