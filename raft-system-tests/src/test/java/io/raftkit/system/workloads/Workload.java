package io.raftkit.system.workloads;

import io.raftkit.system.workloads.Load.Batches;
import io.raftkit.system.workloads.Load.Caller;
import io.raftkit.system.workloads.Load.ClosedLoop;
import io.raftkit.system.workloads.Load.Place;
import io.raftkit.system.workloads.Load.Poisson;
import io.raftkit.system.workloads.Load.Rhythm;
import io.raftkit.testkit.simulation.environment.Draw;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Everything that a seed decides in advance.
 *
 * @param seed also decides the times of commands, syncs and elections
 * @param light the loads that last for the whole run. Together they need at most half of the capacity
 */
record Workload(long seed, Platform platform, List<Load> light, Disturbance disturbance) {
    private static final int MAX_COMMAND_BYTES = 50_000;

    static Workload draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        if (seed % 8 == 6) {
            Platform platform = Platform.draw(random, false).withApplyMicros(Draw.one(random, 5_000, 10_000));
            return new Workload(seed, platform, light(random, platform), burst(random, platform));
        } else if (seed % 8 == 7) {
            Platform platform = Platform.draw(random, true);
            return new Workload(seed, platform, light(random, platform), absence(random, platform));
        }
        boolean hasSurge = Draw.chance(random, 0.6);
        Platform platform = Platform.draw(random, hasSurge || random.nextBoolean());
        return new Workload(
                seed, platform, light(random, platform), hasSurge ? surge(random, platform) : fault(random));
    }

    private static List<Load> light(RandomGenerator random, Platform platform) {
        List<Load> light = new ArrayList<>(List.of(trickle(random, platform), batches(random, platform)));
        if (random.nextBoolean()) {
            light.add(new Load(0, Draw.one(random, Place.values()), Caller.LOCK_HOLDER, 20, new Batches(2, 2000)));
        }
        return List.copyOf(light);
    }

    /** How many machines have callers, from the first one on. */
    int callingMachines() {
        return platform.machines() - (disturbance instanceof Disturbance.Absence ? 1 : 0);
    }

    /** The same workload with other random times. Timing 0 is this one. */
    Workload withTiming(int timing) {
        return new Workload(seed + timing * 1_000_003L, platform, light, disturbance);
    }

    /** Small commands that need up to 15 % of the capacity. */
    private static Load trickle(RandomGenerator random, Platform platform) {
        int bytes = Draw.one(random, 20, 100, 1000);
        int perSecond = (int) Math.min(Draw.one(random, 5, 20, 50), 0.15 * platform.capacity(bytes));
        return load(random, random.nextInt(platform.groups()), bytes, new Poisson(perSecond));
    }

    /** Batches that need up to 30 % of the capacity. */
    private static Load batches(RandomGenerator random, Platform platform) {
        int seconds = Draw.one(random, 1, 1, 2, 4);
        double busySeconds = seconds * Draw.one(random, 0.03, 0.15, 0.3);
        int commands = (int) Math.min(Draw.one(random, 10, 50, 100, 100), busySeconds * platform.capacity(0));
        int fitting = (int) (busySeconds * platform.bytesPerSecond() / commands);
        int bytes = Math.min(fitting, Draw.one(random, 2000, 10_000, MAX_COMMAND_BYTES));
        return load(random, random.nextInt(platform.groups()), bytes, new Batches(commands, 1000 * seconds));
    }

    private static Load load(RandomGenerator random, int group, int bytes, Rhythm rhythm) {
        Caller caller = Draw.one(random, Caller.PLAIN, Caller.PLAIN, Caller.SESSION, Caller.SESSION_WITH_DEADLINE);
        return new Load(group, Draw.one(random, Place.values()), caller, bytes, rhythm);
    }

    private static Disturbance fault(RandomGenerator random) {
        return switch (random.nextInt(5)) {
            case 0, 1 -> new Disturbance.DiskStall(random.nextBoolean(), Draw.one(random, 400, 400, 1500, 4000));
            case 2 -> new Disturbance.SlowCommand(Draw.one(random, 400, 1500, 4000));
            case 3 -> new Disturbance.Isolation(Draw.one(random, 400, 3000, 5000));
            default -> new Disturbance.Handover();
        };
    }

    /** A length of commands with which the bottleneck serves a few hundred a second at most. */
    private static int heavyBytes(RandomGenerator random, Platform platform) {
        return platform.applyMicros() >= 1000
                ? Draw.one(random, 100, 5000, 20_000)
                : Math.min(MAX_COMMAND_BYTES, platform.bytesPerSecond() / Draw.one(random, 50, 150));
    }

    /** Up to two timeouts of a lock holder's session of work. */
    private static Disturbance burst(RandomGenerator random, Platform platform) {
        int bytes = heavyBytes(random, platform);
        int commands = (int) (platform.capacity(bytes) * Draw.one(random, 3, 6, 8, 20));
        return new Disturbance.Burst(load(random, 0, bytes, new Batches(commands, 1000)), random.nextInt(20, 700));
    }

    /** Together with the light load, up to 80 % of the capacity. */
    private static Disturbance absence(RandomGenerator random, Platform platform) {
        int bytes = heavyBytes(random, platform);
        Rhythm rhythm = new Poisson((int) (0.35 * platform.capacity(bytes)));
        return new Disturbance.Absence(
                new Load(0, Place.LEADER, Caller.PLAIN, bytes, rhythm), Draw.one(random, 10_000, 40_000, 110_000));
    }

    /** About half of the surges can be served within the request timeout. */
    private static Disturbance surge(RandomGenerator random, Platform platform) {
        int bytes = heavyBytes(random, platform);
        double capacity = platform.capacity(bytes);
        int millis = Draw.one(random, 3000, 6000, 12_000);
        Rhythm rhythm = switch (random.nextInt(4)) {
            case 0 -> new Batches((int) (capacity * Draw.one(random, 1, 3, 6, 20)), millis);
            case 1 -> new ClosedLoop((int) (capacity * Draw.one(random, 0.5, 2.0, 4.0, 12.0)));
            default -> new Poisson((int) (capacity * Draw.one(random, 0.7, 1.3, 2.0, 2.0, 4.0)));
        };
        return new Disturbance.Surge(load(random, 0, bytes, rhythm), millis);
    }

    @Override
    public String toString() {
        return "  " + platform + "\n"
                + light.stream().map(load -> "  " + load + "\n").collect(Collectors.joining()) + "  "
                + disturbance;
    }
}
