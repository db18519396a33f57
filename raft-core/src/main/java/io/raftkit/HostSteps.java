package io.raftkit;

import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeHealth;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports the facts of a host, and passes each step of a job to the part that runs it. */
final class HostSteps extends LocalHost {
    private final RaftHost host;

    private final Replicas replicas;
    private final RecoverySteps recovery;

    HostSteps(RaftHost host, Replicas replicas, RecoverySteps recovery) {
        this.recovery = recovery;
        this.replicas = replicas;
        this.host = host;
    }

    @Override
    public HostFacts facts() {
        List<ReplicaFacts> all = host.stored().stream().map(this::facts).toList();
        return new HostFacts(host.endpoint(), "", false, Integer.MAX_VALUE, all);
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
                        health.reason())
                .withLastTerm(replica.node().monitor().lastTerm());
    }

    @Override
    public CompletableFuture<Void> run(Step step) {
        if (step instanceof Step.Recover recover) {
            return recovery.recover(recover);
        }
        if (step instanceof Step.SetAside aside) {
            return recovery.setAside(aside);
        }
        return CompletableFuture.failedFuture(new InvalidRequestException(host.id() + " cannot run " + step));
    }
}
