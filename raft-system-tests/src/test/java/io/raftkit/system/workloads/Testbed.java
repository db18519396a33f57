package io.raftkit.system.workloads;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.system.swarm.TcpLinks;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Nodes or hosts with default settings on a {@link Platform}, in virtual time. They are built through the API alone,
 * without the simulator's observers, so that the library of a release can take the place of this build's.
 */
final class Testbed {
    private static final long POLL_NANOS = MILLISECONDS.toNanos(100);

    /** Only ends a run that hangs. The longest surge leaves work for 45 s. */
    private static final long MAX_WAIT_NANOS = SECONDS.toNanos(300);

    private static final SimulatedNetwork.Tap NO_TAP = new SimulatedNetwork.Tap() {
        @Override
        public void sent(NodeId to, Envelope envelope) {}

        @Override
        public void received(NodeId from, Envelope envelope) {}
    };

    private final Platform platform;
    private final VirtualTime time = new VirtualTime();
    private final SimulatedNetwork network;
    private final List<Machine> machines = new ArrayList<>();

    /** For each group, the machine that was last seen to lead it. */
    private final int[] leaders;

    private record Machine(NodeId id, VirtualDisk disk, List<RaftNode> replicas, List<Work> states) {}

    /** A state machine without a state, whose commands take time. */
    private final class Work implements StateMachine {
        private long stallNanos;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            time.work(MICROSECONDS.toNanos(platform.applyMicros()) + stallNanos);
            stallNanos = 0;
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Capture capture() {
            return target -> target.write(0);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            source.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Starts the machines, and waits until each group has its {@linkplain Platform#firstLeader first leader}. */
    Testbed(Platform platform, SplittableRandom random) {
        this.platform = platform;
        leaders = new int[platform.groups()];
        network = new SimulatedNetwork(time, random.split(), new SimulatedNetwork.Conditions(0, 0, 0, 0, 0, 0, false));
        long oneWayNanos = MILLISECONDS.toNanos(platform.roundTripMillis()) / 2;
        network.carryBy(new TcpLinks(time, platform.linkBytesPerSecond(), oneWayNanos).withTurnsOfGroups());
        for (int i = 0; i < platform.machines(); i++) {
            machines.add(start(NodeId.of("n" + i), random.split()));
        }
        repeat(this::findLeaders);
        await("no leader is elected", () -> groups().allMatch(this::hasLeader));
        groups().forEach(this::placeLeader);
        await(
                "the leaders do not move to their machines",
                () -> groups().allMatch(group -> hasLeader(group) && leaders[group] == platform.firstLeader(group)));
    }

    /** An address in this process, with which a cluster begins without an init. */
    private static String address(NodeId id) {
        return "memory:" + id.value();
    }

    private Machine start(NodeId id, SplittableRandom random) {
        String[] members = IntStream.range(0, platform.machines())
                .mapToObj(i -> "n" + i + "=" + address(NodeId.of("n" + i)))
                .toArray(String[]::new);
        VirtualDisk disk = new VirtualDisk(time, platform, random.split());
        LocalClock clock = new LocalClock(time, 0, 0, 1, () -> 0, () -> 0);
        VirtualLoops loops = new VirtualLoops(time, VirtualTime.Owner.SIMULATION, clock, random.split(), 0);
        Transport transport = network.transport(id, VirtualTime.Owner.SIMULATION, NO_TAP);
        List<Work> states = groups().mapToObj(group -> new Work()).toList();
        if (!platform.hasHosts()) {
            RaftNode node = RaftNode.builder()
                    .id(id)
                    .members(members)
                    .log(disk.newLog())
                    .snapshots(new MemorySnapshotStore())
                    .stateMachine(states.get(0))
                    .transport(transport)
                    .loops(loops)
                    .random(random)
                    .build();
            return new Machine(id, disk, List.of(node.start()), states);
        }
        RaftHost host = RaftHost.builder()
                .id(id)
                .address(address(id))
                .log(new MemorySharedLog())
                .transport(transport)
                .loops(loops)
                .random(random)
                .start();
        List<RaftNode> replicas = groups().mapToObj(group -> host.group("g" + group)
                        .members(members)
                        .log(disk.newLog())
                        .snapshots(new MemorySnapshotStore())
                        .stateMachine(states.get(group))
                        .start())
                .toList();
        return new Machine(id, disk, replicas, states);
    }

    private void placeLeader(int group) {
        NodeId first = machines.get(platform.firstLeader(group)).id();
        var administration = replica(group, leaders[group]).administration();
        if (platform.leaders() != Platform.Leaders.ELECTED) {
            var _ = administration.changeMembers(
                    all -> all.with(all.member(first).orElseThrow().withPriority(1)));
        } else if (leaders[group] != platform.firstLeader(group)) {
            var _ = administration.transferLeadership(first);
        }
    }

    private IntStream groups() {
        return IntStream.range(0, platform.groups());
    }

    private void findLeaders() {
        for (int group = 0; group < leaders.length; group++) {
            for (int machine = 0; machine < machines.size(); machine++) {
                if (!replica(group, leaders[group]).status().isLeader()
                        && replica(group, machine).status().isLeader()) {
                    leaders[group] = machine;
                }
            }
        }
    }

    /** Whether all replicas know the same leader, and it has committed an entry. */
    private boolean hasLeader(int group) {
        NodeId leader = machines.get(leaders[group]).id();
        return machines.stream()
                .map(machine -> machine.replicas().get(group).status())
                .allMatch(status -> leader.equals(status.leader()) && status.lastApplied() > 0);
    }

    RaftNode replica(int group, int machine) {
        return machines.get(machine).replicas().get(group);
    }

    /** The machine that leads the group, or has led it last. The answer may be 0.1 s old. */
    int leader(int group) {
        return leaders[group];
    }

    /** Waits until each group has a leader, and all replicas have applied the entries that this leader has now. */
    void awaitEndOfLag() {
        groups().forEach(group -> {
            await("a group has no leader", () -> hasLeader(group) && isLedByPriority(group));
            long last = replica(group, leaders[group]).status().lastIndex();
            await(
                    "the lag does not end",
                    () -> machines.stream()
                            .allMatch(
                                    each -> each.replicas().get(group).status().lastApplied() >= last));
        });
    }

    private boolean isLedByPriority(int group) {
        return platform.leaders() == Platform.Leaders.ELECTED || leaders[group] == platform.firstLeader(group);
    }

    /** Begins a disturbance of the machines. A surge is none: callers cause it. */
    void disturb(Disturbance disturbance) {
        long nanos = MILLISECONDS.toNanos(disturbance.millis());
        Machine leader = machines.get(leaders[0]);
        switch (disturbance) {
            case Disturbance.DiskStall stall ->
                (stall.isOnlyAtLeader() ? List.of(leader) : machines)
                        .forEach(machine -> machine.disk().stallUntil(now() + nanos));
            case Disturbance.SlowCommand _ ->
                machines.forEach(machine -> machine.states().getFirst().stallNanos = nanos);
            case Disturbance.Isolation _ -> isolate(leader, nanos);
            case Disturbance.Absence _ -> isolate(machines.getLast(), nanos);
            case Disturbance.Handover _ -> {
                var _ = leader.replicas().getFirst().administration().transferLeadership();
            }
            default -> throw new IllegalArgumentException(disturbance + " is no disturbance of machines");
        }
    }

    private void isolate(Machine machine, long nanos) {
        for (Machine other : machines) {
            network.cut(machine.id(), other.id());
            network.cut(other.id(), machine.id());
        }
        after(nanos, network::restoreLinks);
    }

    /** Runs until the last machine is at most 2 s behind the first group's leader, or until {@code end}. */
    boolean catchesUpBy(long end) {
        RaftNode returned = replica(0, machines.size() - 1);
        while (now() < end) {
            long begun = now();
            long target = replica(0, leaders[0]).status().lastApplied();
            var _ = runUntil(() -> returned.status().lastApplied() >= target || now() >= end);
            if (now() < end && now() - begun <= SECONDS.toNanos(2)) {
                return true;
            }
        }
        return false;
    }

    long now() {
        return time.now();
    }

    void after(long nanos, Runnable task) {
        time.schedule(nanos, VirtualTime.Owner.SIMULATION, task);
    }

    /** Runs the task now, and then every 0.1 s. */
    void repeat(Runnable task) {
        task.run();
        after(POLL_NANOS, () -> repeat(task));
    }

    void runUntil(long nanos) {
        while (time.next() <= nanos) {
            var _ = time.step();
        }
        time.advanceTo(nanos);
        for (Machine machine : machines) {
            machine.replicas()
                    .forEach(node -> node.failure().ifPresent(cause -> {
                        throw new AssertionError(machine.id() + " has failed", cause);
                    }));
        }
    }

    void await(String otherwise, BooleanSupplier condition) {
        if (!runUntil(condition)) {
            throw new AssertionError(otherwise);
        }
    }

    /** Returns false if the condition does not hold within five minutes. */
    boolean runUntil(BooleanSupplier condition) {
        long end = now() + MAX_WAIT_NANOS;
        while (!condition.getAsBoolean()) {
            if (now() >= end) {
                return false;
            }
            runUntil(now() + POLL_NANOS);
        }
        return true;
    }
}
