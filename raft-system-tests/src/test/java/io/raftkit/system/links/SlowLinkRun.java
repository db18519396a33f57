package io.raftkit.system.links;

import static io.raftkit.system.links.LinkChecks.SECOND;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.HostLimits;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import io.raftkit.system.links.RecoveryPhase.Disturbance;
import io.raftkit.system.swarm.ClusterWorld;
import io.raftkit.system.swarm.Group;
import io.raftkit.system.swarm.TcpLinks;
import io.raftkit.system.swarm.World;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.host.Deployment;
import io.raftkit.testkit.simulation.host.HostPlan;
import io.raftkit.testkit.simulation.host.HostWorld;
import io.raftkit.testkit.simulation.host.HostsUnderTest;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.run.Pace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Standalone nodes (even seeds) or hosts (odd seeds) on slow {@link TcpLinks}, in five phases:
 *
 * <ol>
 *   <li>Clients use up to 60 % of a link, evenly or in bursts.
 *   <li>They go on while a disk stalls for 1.5 election timeouts.
 *   <li>They write twice as much as a link carries. Unlike in phases 1, 2 and 4, writes may fail.
 *   <li>A machine that was down catches up, by the log or by snapshots.
 *   <li>A busy session recovers from a disturbance: see {@link RecoveryPhase}.
 * </ol>
 *
 * Only a requested handover may move a leader. In the first four phases, the lag must end, and the links must carry
 * little but useful bytes.
 */
final class SlowLinkRun {
    private static final double MAX_CARRIED_PER_USEFUL_BYTE = 1.2;

    /**
     * Everything that a seed decides in advance.
     *
     * @param burstNanos the time between two bursts of commands
     * @param load the share of a link that the commands need
     * @param isForwarded whether clients write at followers instead of leaders
     */
    private record Plan(
            int machines,
            int groups,
            int bytesPerSecond,
            long latencyNanos,
            int commandBytes,
            long burstNanos,
            double load,
            boolean isForwarded,
            boolean needsSnapshots) {

        Plan {
            if (isForwarded) { // such a command crosses two links, which together must take less than a timeout
                commandBytes = Math.min(commandBytes, bytesPerSecond / 3);
            }
        }

        static Plan draw(SplittableRandom random, boolean hasHosts) {
            int bytesPerSecond = Draw.one(random, hasHosts ? 900_000 : 500_000, 1_250_000);
            // Hosts get the bandwidth that the manual asks for. Standalone nodes get less, so that a command takes
            // longer than a leader waits before it inquires.
            int longest = hasHosts ? bytesPerSecond / 4 - (200 << 10) : bytesPerSecond / 100 * 65;
            return new Plan(
                    Draw.one(random, 3, 3, 5),
                    hasHosts ? random.nextInt(2, 7) : 1,
                    bytesPerSecond,
                    Draw.one(random, SECOND / 10_000, SECOND / 100, SECOND / 25),
                    Draw.one(random, 4 << 10, Math.min(64 << 10, longest), longest),
                    Draw.one(random, SECOND / 4, 6 * SECOND),
                    Draw.one(random, 0.42, 0.6),
                    random.nextBoolean(),
                    random.nextBoolean());
        }
    }

    /** A state of a fixed size. */
    private record Ballast(int bytes) implements StateMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Capture capture() {
            return target -> target.write(new byte[bytes]);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            source.transferTo(OutputStream.nullOutputStream());
        }
    }

    private final SplittableRandom random;
    private final Plan plan;
    private final World world;
    private final LinkChecks checks;
    private final Disturbance disturbance;
    private Traffic traffic = new Traffic();
    private int unanswered;

    SlowLinkRun(long seed) {
        random = new SplittableRandom(seed);
        plan = Plan.draw(random, seed % 2 != 0);
        world = start(seed);
        checks = new LinkChecks(world, plan.toString());
        List<Disturbance> disturbances = List.of(Disturbance.values());
        disturbance = disturbances.get(Math.floorMod(seed, disturbances.size()));
        TcpLinks links = new TcpLinks(world.machines().time(), plan.bytesPerSecond(), plan.latencyNanos());
        world.machines().network().carryBy((from, to, envelope, arrival) -> {
            traffic.count(to, envelope);
            links.carry(from, to, envelope, arrival);
        });
    }

    private World start(long seed) {
        ClusterSettings settings = ClusterSettings.healthy(plan.machines())
                .withCalmHardware()
                .with(RaftConfig.builder().trailingEntries(0).build()); // so that a short absence needs a snapshot
        SystemUnderTest system = SystemUnderTest.standard()
                .withMachines(directory -> new Ballast(12 * plan.bytesPerSecond() / plan.groups()));
        String replay = "mvn -pl raft-system-tests -am test -Dtest=SlowLinkSimulationTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.seeds=1 -Draftkit.from=" + seed;
        if (plan.groups() == 1) {
            var cluster =
                    new SimulatedCluster(seed, settings, system, FaultSchedule.everything(), replay, random.split());
            cluster.start();
            return new ClusterWorld(cluster);
        }
        var hosts = new HostPlan(
                settings,
                HostLimits.DEFAULTS,
                plan.groups(),
                plan.machines(),
                0,
                Map.of(),
                HardwareFaults.Rates.NONE,
                Pace.NONE,
                false);
        var underTest = new HostsUnderTest(system, false, null, null);
        return HostWorld.start(new Deployment(seed, hosts, underTest, replay, random.split()), random.split());
    }

    void run() {
        awaitEndOfLag();
        world.groups().forEach(this::switchOffBalancing);
        checks.pass(SECOND);
        check("load", () -> write(plan.load(), 12));
        check("disk stall", () -> {
            long now = world.machines().time().now();
            anyOf(world.machines().all()).faults().hang(now + 3 * SECOND / 2);
            write(plan.load(), 6);
        });
        check("overload", () -> write(2, 6));
        NodeId absent = fallBehind();
        check("catch-up", () -> {
            world.start(absent);
            write(plan.load() / 2, 6);
        });
        // The links are idle, and become no shorter, so no message overtakes another.
        TcpLinks longLinks = new TcpLinks(world.machines().time(), plan.bytesPerSecond(), RecoveryPhase.LATENCY_NANOS);
        world.machines().network().carryBy(longLinks);
        new RecoveryPhase(world, checks, plan.bytesPerSecond(), random).run(disturbance);
    }

    /** Hosts move leaders to balance them, unless members have priorities. Equal ones move no leader. */
    private void switchOffBalancing(Group group) {
        var _ = checks.leader(group).administration().changeMembers(members -> {
            Configuration changed = members;
            for (Member member : members.members()) {
                changed = changed.with(member.withPriority(1));
            }
            return changed;
        });
    }

    private NodeId fallBehind() {
        checks.begin("absence");
        NodeId absent = anyOf(world.machines().all()).id();
        world.machines().crash(absent);
        checks.pass(3 * SECOND);
        awaitEndOfLag();
        write(plan.load(), 6);
        awaitEndOfLag();
        if (plan.needsSnapshots()) {
            world.groups().stream().flatMap(SlowLinkRun::nodes).forEach(node -> {
                var _ = node.snapshot();
            });
            checks.await(
                    "no snapshot is taken",
                    group -> nodes(group).allMatch(node -> node.status().snapshotIndex() > 0));
        }
        return absent;
    }

    private void check(String name, Runnable action) {
        checks.begin(name);
        traffic = new Traffic();
        world.groups().forEach(checks::pinLeader);
        action.run();
        awaitEndOfLag();
        world.groups().forEach(checks::unpinLeader);
        double ratio = traffic.carriedPerUsefulByte();
        if (ratio > MAX_CARRIED_PER_USEFUL_BYTE) {
            throw checks.failure(world.groups().get(0), "No Copies", ratio + " bytes were carried per useful byte");
        }
    }

    private void write(double load, int seconds) {
        double dueBytes = 0;
        for (long passed = 0; passed < seconds * SECOND; passed += plan.burstNanos()) {
            dueBytes += load * plan.bytesPerSecond() * plan.burstNanos() / SECOND;
            for (; dueBytes >= plan.commandBytes(); dueBytes -= plan.commandBytes()) {
                propose(anyOf(world.groups()), load > 1);
            }
            checks.pass(plan.burstNanos());
        }
    }

    private void propose(Group group, boolean mayFail) {
        RaftNode node = plan.isForwarded()
                ? anyOf(nodes(group)
                        .filter(each ->
                                !each.status().isLeader() && each.status().leader() != null)
                        .toList())
                : checks.leader(group);
        unanswered++;
        group.propose(node.id(), Bytes.wrap(new byte[plan.commandBytes()]), request -> {
            unanswered--;
            group.expect(
                    mayFail || request.outcome() == ClientRequest.Outcome.OK,
                    "No Failed Write",
                    () -> checks.describe("a write at " + node.id() + " failed with " + request.failure()));
        });
    }

    private void awaitEndOfLag() {
        checks.await(
                "the lag does not end",
                group -> unanswered == 0
                        && group.leader().isPresent()
                        && nodes(group)
                                .allMatch(node -> node.status().lastApplied()
                                                == checks.leader(group).status().lastIndex()
                                        && node.health().cause() == NodeHealth.Cause.NONE));
    }

    private static Stream<RaftNode> nodes(Group group) {
        return group.servers().stream().flatMap(server -> group.node(server).stream());
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
