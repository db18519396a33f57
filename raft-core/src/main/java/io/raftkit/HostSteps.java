package io.raftkit;

import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.host.placement.Placement;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeHealth;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports the facts of a host, and passes each step of a job to the part that runs it. */
final class HostSteps extends LocalHost {
    private final RaftHost host;

    private final Replicas replicas;
    private final Placement placement;

    HostSteps(RaftHost host, Replicas replicas, Placement placement) {
        this.placement = placement;
        this.replicas = replicas;
        this.host = host;
    }

    @Override
    public HostFacts facts() {
        List<ReplicaFacts> all = host.stored().stream().map(this::facts).toList();
        return new HostFacts(host.endpoint(), "", placement.isDrained(), placement.room(), all);
    }

    private ReplicaFacts facts(GroupId group) {
        Replica replica = replicas.running(group).orElse(null);
        if (replica == null) {
            return new ReplicaFacts(group, Incarnation.UNKNOWN, null, "it is stored, but not started");
        }
        NodeHealth health = replica.node().monitor().health();
        return new ReplicaFacts(
                group,
                replica.node().incarnation(),
                health.isLive() ? replica.node().monitor().status() : null,
                health.reason());
    }

    @Override
    public CompletableFuture<Void> run(Step step) {
        if (step instanceof Step.Move move) {
            return placement.run(move);
        }
        if (step instanceof Step.Add add) {
            return placement.run(add);
        }
        if (step instanceof Step.Discard discard) {
            return placement.run(discard);
        }
        if (step instanceof Step.MarkDrained mark) {
            return placement.run(mark);
        }

        return CompletableFuture.failedFuture(new InvalidRequestException(host.id() + " cannot run " + step));
    }
}
