package io.raftkit.runtime;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.consensus.RaftCore;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.apply.CleanStop;
import io.raftkit.runtime.apply.IndexGap;
import io.raftkit.runtime.apply.SnapshotRequests;
import io.raftkit.runtime.checksum.InitialStateDigest;
import io.raftkit.runtime.divergence.ReplicaComparison;
import io.raftkit.runtime.health.Gauges;
import io.raftkit.runtime.health.HealthCheck;
import io.raftkit.runtime.health.RiskCheck;
import io.raftkit.runtime.membership.ClientAddresses;
import io.raftkit.runtime.membership.ForeignClusterDetector;
import io.raftkit.runtime.membership.InitGate;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.node.Thresholds;
import io.raftkit.runtime.repair.Scrubber;
import io.raftkit.runtime.repair.SnapshotNeeds;
import io.raftkit.runtime.repair.StateRebuild;
import io.raftkit.runtime.request.ClientRequests;
import io.raftkit.runtime.request.StartedNode;
import io.raftkit.runtime.session.StateOwner;
import io.raftkit.runtime.snapshot.Checkpoint;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.snapshot.SnapshotSender;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.timer.LeaderTimers;
import io.raftkit.runtime.upgrade.SchemaCheck;
import io.raftkit.runtime.upgrade.VersionCheck;
import io.raftkit.runtime.upgrade.VersionDeclarer;
import io.raftkit.runtime.version.LocalSchemas;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The Dagger component with the parts of a node that has read its stores. Creating the parts has no side effects:
 * {@link NodeRuntime} recovers and starts the node.
 */
@NodeScope
@Component(dependencies = {NodePorts.class, PreStartServices.class})
interface NodeComponent extends StartedNode {
    RaftLoop raftLoop();

    MessageDispatcher messageDispatcher();

    Peers peers();

    ForeignClusterDetector foreignClusters();

    InitGate initGate();

    ClientAddresses clientAddresses();

    Applier applier();

    SnapshotRequests snapshotRequests();

    IndexGap indexGap();

    NodeLog nodeLog();

    Checkpoint checkpoint();

    CleanStop cleanStop();

    LeaderTimers timers();

    InitialStateDigest initialStateDigest();

    StateRebuild rebuild();

    SnapshotNeeds snapshotNeeds();

    ReplicaComparison comparison();

    Gauges gauges();

    HealthCheck healthCheck();

    RiskCheck riskCheck();

    HealthWatch healthWatch();

    Scrubber scrubber();

    VersionCheck versionCheck();

    LocalSchemas schemas();

    SchemaCheck schemaCheck();

    VersionDeclarer versionDeclarer();

    SnapshotSender snapshotSender();

    SnapshotReceiver snapshotReceiver();

    @Override
    default NodeStatus status() {
        return raftLoop().status();
    }

    @Override
    default CompletableFuture<Snapshot> takeSnapshot() {
        return snapshotRequests().takeSnapshot();
    }

    @Override
    default void rebuildState(@Nullable NodeId source, CompletableFuture<Long> answer) {
        NodeStatus now = status();
        boolean isLeader = source != null && source.equals(now.leader());
        rebuild().request(source, isLeader || now.configurationIndex() > now.commitIndex(), answer);
    }

    @Override
    default void acceptState(CompletableFuture<Long> answer) {
        comparison().accept(answer);
    }

    @Component.Factory
    interface Factory {
        NodeComponent create(
                NodePorts ports,
                PreStartServices early,
                @BindsInstance NodeSettings settings,
                @BindsInstance NodeLoops loops,
                @BindsInstance RecoveredLog log,
                @BindsInstance StateOwner owner,
                @BindsInstance ConditionTracker condition,
                @BindsInstance ClientRequests requests,
                @BindsInstance RaftCore core,
                @BindsInstance Thresholds thresholds);
    }
}
