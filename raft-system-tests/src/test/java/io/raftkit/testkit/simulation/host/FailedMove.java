package io.raftkit.testkit.simulation.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Leaves the replica of a failed move on a host that knows none of the group's present members (ADR 0060). */
public final class FailedMove {
    private static final GroupId GROUP = GroupId.of("g1");
    private static final int MAX_TIMEOUTS = 500;

    private final Deployment deployment;

    private FailedMove(Deployment deployment) {
        this.deployment = deployment;
    }

    /**
     * Needs five hosts. The fifth is down while its move fails and the group moves from n1 and n2 to n3 and n4. It
     * crashes with an empty log, or as a learner.
     */
    public static HostWorld strandTarget(Deployment deployment, SplittableRandom random, boolean isLearner) {
        new FailedMove(deployment).run(deployment.hosts(), isLearner);
        return new HostWorld(new HostMachines(deployment, new Operator(deployment, random)));
    }

    private void run(List<SimulatedHost> hosts, boolean isLearner) {
        create(hosts.subList(0, 2));

        SimulatedHost target = hosts.get(4);
        CompletableFuture<Void> failing = move(hosts.get(0), target);
        while (!failing.isDone() && !hasReplica(target, isLearner)) {
            deployment.run(deployment.timeout() / 10_000); // short steps, so that the move gets no further
        }
        deployment.perform(target::crash);
        assertThat(ended(failing)).isCompletedExceptionally();

        assertThat(ended(move(hosts.get(0), hosts.get(2)))).isCompleted();
        assertThat(ended(move(hosts.get(1), hosts.get(3)))).isCompleted();
        deployment.perform(target::start);
    }

    private static boolean hasReplica(SimulatedHost host, boolean isLearner) {
        var node = host.raft().nodes().get(GROUP);
        return node != null && (!isLearner || node.status().configuration().concerns(host.id()));
    }

    private void create(List<SimulatedHost> members) {
        var endpoints = members.stream().map(SimulatedHost::endpoint).toList();
        deployment.perform(() -> {
            deployment.hosts().forEach(SimulatedHost::start);
            var origin = new SimulatedReplica.Origin(deployment.newGroup(GROUP), group -> group.members(endpoints));
            for (SimulatedHost host : members) {
                host.replicas().want(origin);
                host.start(origin);
            }
        });
        assertThat(deployment.run(limit(), deployment.group(GROUP)::isSettled)).isTrue();
    }

    private CompletableFuture<Void> move(SimulatedHost source, SimulatedHost target) {
        AtomicReference<CompletableFuture<Void>> outcome = new AtomicReference<>();
        deployment.perform(() -> {
            source.replicas().existing(GROUP).beginMove();
            target.replicas().invite(GROUP);
            outcome.set(source.raft().move(GROUP, target.endpoint()));
        });
        return outcome.get();
    }

    private CompletableFuture<Void> ended(CompletableFuture<Void> move) {
        deployment.run(limit(), move::isDone);
        return move;
    }

    private long limit() {
        return MAX_TIMEOUTS * deployment.timeout();
    }
}
