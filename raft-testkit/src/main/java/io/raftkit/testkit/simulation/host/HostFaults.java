package io.raftkit.testkit.simulation.host;

import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Injects the faults of the {@link HostPlan} at random times: those of whole hosts, and those of single groups. */
final class HostFaults {
    private final Deployment deployment;
    private final Operator operator;
    private final SplittableRandom random;
    private @Nullable HardwareFaults hardware;
    private boolean isStopped;

    HostFaults(Deployment deployment, Operator operator, SplittableRandom random) {
        this.deployment = deployment;
        this.operator = operator;
        this.random = random;
    }

    void start() {
        deployment.plan().faults().forEach(this::repeat);
        hardware = new HardwareFaults(
                new HostMachines(deployment, operator), deployment.plan().hardware(), deployment.timeout());
    }

    void stop() {
        isStopped = true;
        Objects.requireNonNull(hardware).stop();
        for (SimulatedGroup group : deployment.allGroups()) {
            group.replicas().values().forEach(replica -> replica.keepClosedUntil(0));
            group.nodes().forEach(node -> node.failNextCommand(false));
        }
    }

    /** Runs a call that changes the disk of a host. If hosts crash in this run, the power may fail meanwhile. */
    void call(SimulatedHost host, Runnable call) {
        boolean mayCrash = !isStopped
                && !deployment.isCalm()
                && deployment.time().now() > 0
                && deployment.plan().faults().containsKey(HostPlan.Fault.CRASH);
        if (mayCrash && random.nextInt(5) == 0) {
            host.crashDuring(call);
            afterwards(host::start);
        } else {
            call.run();
        }
    }

    private void repeat(HostPlan.Fault fault, long interval) {
        deployment.later(Draw.exponential(random, interval), () -> {
            if (!isStopped) {
                if (!deployment.isCalm() || fault.isOperation()) {
                    inject(fault, any(deployment.hosts()), any(deployment.groups()));
                }
                repeat(fault, interval);
            }
        });
    }

    private void inject(HostPlan.Fault fault, SimulatedHost host, SimulatedGroup group) {
        switch (fault) {
            case CRASH -> crash(host);
            case PAUSE -> host.pause(duration());
            case PARTITION -> partition(host);
            case DISCONNECT -> disconnect(host, any(deployment.hosts()));
            case HANG -> host.hang(duration());
            case CLOSE -> anyActiveNode(group).ifPresent(node -> node.close(duration()));
            case FAIL -> anyActiveNode(group).ifPresent(node -> node.failNextCommand(true));
            case REPLACE -> replace(group);
            case RECREATE -> recreate(group);
            case MOVE -> move(group);
            case DRAIN -> operator.drain(host);
            case LEASE -> switchLease(group);
            case WIPE -> {
                operator.replaceDisk(host);
                afterwards(host::start);
            }
        }
    }

    private void crash(SimulatedHost host) {
        int dice = random.nextInt(8);
        for (SimulatedHost each : dice == 0 ? deployment.hosts() : List.of(host)) {
            if (dice == 1 && each.isActive()) {
                each.stop();
            } else {
                each.crash();
            }
            Objects.requireNonNull(hardware).ended(each.id());
            afterwards(each::start);
        }
    }

    /** Cuts a host off from all others or from some, in one direction or both. */
    private void partition(SimulatedHost host) {
        boolean isPartial = random.nextInt(3) == 0;
        int direction = random.nextInt(4);
        for (SimulatedHost other : deployment.hosts()) {
            if (other != host && (!isPartial || random.nextBoolean())) {
                if (direction != 0) {
                    deployment.network().cut(host.id(), other.id());
                }
                if (direction != 1) {
                    deployment.network().cut(other.id(), host.id());
                }
            }
        }
        deployment.note(host.id()
                + (direction == 0
                        ? " receives nothing from "
                        : direction == 1 ? " sends nothing to " : " is cut off from ")
                + (isPartial ? "some hosts" : "all hosts"));
        afterwards(() -> {
            deployment.note("the links of " + host.id() + " are restored");
            deployment.network().restoreLinks(host.id());
        });
    }

    private void disconnect(SimulatedHost host, SimulatedHost peer) {
        if (host != peer) {
            deployment.note(host.id() + " loses its connection to " + peer.id());
            deployment.network().disconnect(host.id(), peer.id(), 0);
        }
    }

    private void replace(SimulatedGroup group) {
        if (operator.isFree(group) && group.replicas().size() >= 3) {
            operator.replace(any(List.copyOf(group.replicas().values())));
        }
    }

    private void recreate(SimulatedGroup group) {
        if (operator.canRecreate(group, host -> !host.isActive())) {
            operator.recreate(group);
        }
    }

    private void move(SimulatedGroup group) {
        List<SimulatedHost> targets = deployment.hosts().stream()
                .filter(host -> !group.replicas().containsKey(host.id()))
                .toList();
        if (operator.isFree(group) && !targets.isEmpty()) {
            operator.move(any(List.copyOf(group.replicas().values())), any(targets));
        }
    }

    private void switchLease(SimulatedGroup group) {
        int millis = (int) TimeUnit.NANOSECONDS.toMillis(deployment.timeout() / 2);
        group.leader().filter(leader -> leader.host().isActive()).ifPresent(leader -> {
            var _ = leader.raft()
                    .administration()
                    .changeMembers(now -> now.withLeaseMillis(now.leaseMillis() == 0 ? millis : 0));
        });
    }

    private Optional<ReplicaNode> anyActiveNode(SimulatedGroup group) {
        List<ReplicaNode> nodes = group.nodes();
        Optional<ReplicaNode> node = nodes.isEmpty() || random.nextBoolean() ? group.leader() : Optional.of(any(nodes));
        return node.filter(chosen -> chosen.host().isActive());
    }

    /** Ends a fault later, unless all faults have ended by then. */
    private void afterwards(Runnable end) {
        deployment.later(duration(), () -> {
            if (!isStopped) {
                end.run();
            }
        });
    }

    private long duration() {
        return 1 + random.nextLong(Draw.one(random, 1, 4, 12) * deployment.timeout());
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
