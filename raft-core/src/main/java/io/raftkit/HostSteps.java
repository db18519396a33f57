package io.raftkit;

import io.raftkit.deployment.HostContext;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.FirstMembers;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.host.placement.Placement;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.runtime.NodeMonitor;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * The host's side of administrative jobs (operations on many groups, such as a drain): reports the host's status, and
 * dispatches each {@link Step}.
 */
final class HostSteps extends LocalHost {
    private final RaftHost host;

    private final Replicas replicas;
    private final Placement placement;
    private final RecoverySteps recovery;

    HostSteps(RaftHost host, Replicas replicas, Placement placement, RecoverySteps recovery) {
        this.recovery = recovery;
        this.placement = placement;
        this.replicas = replicas;
        this.host = host;
    }

    @Override
    public void checkNamesAmong(List<Endpoint> hosts) {
        placement.names().among(hosts);
    }

    @Override
    public HostFacts facts() {
        List<ReplicaFacts> all = host.stored().stream().map(this::facts).toList();
        return new HostFacts(
                host.endpoint(),
                host.zone(),
                placement.isDrained(),
                placement.room(),
                all,
                HostContext.NONE,
                placement.growing());
    }

    private ReplicaFacts facts(GroupId group) {
        Replica replica = replicas.running(group).orElse(null);
        if (replica == null) {
            String cause = host.startFailure(group)
                    .map(failure -> ": " + failure.getMessage())
                    .orElse("");
            return new ReplicaFacts(
                            group,
                            replicas.incarnation(group).orElse(Incarnation.UNKNOWN),
                            null,
                            "it is stored, but not started" + cause,
                            host.storedCluster(group))
                    .asMoving(placement.isMoving(group));
        }
        NodeMonitor monitor = replica.node().monitor();
        NodeStatus status = monitor.status();
        NodeHealth health = monitor.health();
        List<Risk> risks = monitor.risks();
        return new ReplicaFacts(
                        group,
                        replica.node().incarnation(),
                        health.isLive() ? status : null,
                        health.reason(),
                        status.configuration().clusterId(),
                        List.of(),
                        monitor.lastTerm(),
                        monitor.isSpareIn(status.configuration()),
                        placement.isMoving(group),
                        health.cause().name().toLowerCase(Locale.ROOT),
                        health.isLive() && monitor.isOutvoted(),
                        risks.stream().anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER),
                        monitor.lastCommand(),
                        ReplicaFacts.saysFilesDeleted(risks))
                .withFirstMembers(firstMembers(group));
    }

    @Override
    public List<Endpoint> firstMembers(GroupId group) {
        return replicas.running(group)
                .map(Replica::first)
                .filter(first -> first.joinAs() == null)
                .map(FirstMembers::members)
                .orElse(List.of());
    }

    @Override
    public CompletableFuture<Void> run(Step step) {
        return switch (step) {
            case Step.Recover recover -> recovery.recover(recover);
            case Step.SetAside aside -> recovery.setAside(aside);
            case Step.Create create -> CompletableFuture.runAsync(() -> create(create), Runnable::run);
            case Step.Move move -> placement.run(move);
            case Step.Add add -> placement.run(add);
            case Step.Discard discard -> placement.run(discard);
            case Step.MarkDrained mark -> placement.run(mark);
            case Step.MarkGrowing mark -> placement.run(mark);
        };
    }

    private void create(Step.Create step) {
        GroupId group = step.group();
        if (!host.isStored(group)) {
            host.group(group).members(step.members()).start();
        }
        ReplicaFacts replica = facts(group);
        List<NodeId> present = replica.firstMembers().isEmpty() ? replica.members() : ids(replica.firstMembers());
        if (!present.equals(ids(step.members()))) {
            throw new InvalidRequestException("group " + group + " exists on " + host.id()
                    + (present.isEmpty() ? ", but " + replica.problem() : " with the members " + present));
        }
    }

    private static List<NodeId> ids(List<Endpoint> members) {
        return members.stream().map(Endpoint::id).sorted().toList();
    }
}
