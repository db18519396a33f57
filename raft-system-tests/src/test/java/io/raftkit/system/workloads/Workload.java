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
        boolean hasSurge = Draw.chance(random, 0.6);
        Platform platform = Platform.draw(random, hasSurge || random.nextBoolean());
        List<Load> light = new ArrayList<>(List.of(trickle(random, platform), batches(random, platform)));
        if (random.nextBoolean()) {
            light.add(new Load(0, Draw.one(random, Place.values()), Caller.LOCK_HOLDER, 20, new Batches(2, 2000)));
        }
        return new Workload(seed, platform, List.copyOf(light), hasSurge ? surge(random, platform) : fault(random));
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

    /** About half of the surges can be served within the request timeout. */
    private static Disturbance surge(RandomGenerator random, Platform platform) {
        int bytes = platform.applyMicros() >= 1000
                ? Draw.one(random, 100, 5000, 20_000)
                : Math.min(MAX_COMMAND_BYTES, platform.bytesPerSecond() / Draw.one(random, 50, 150));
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
