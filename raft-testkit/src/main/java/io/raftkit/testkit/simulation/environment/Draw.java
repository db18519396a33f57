package io.raftkit.testkit.simulation.environment;

import java.util.random.RandomGenerator;

/** Draws values from a random stream; the results are the same on every platform. */
public final class Draw {
    private Draw() {}

    /** Returns true with this probability. */
    public static boolean chance(RandomGenerator random, double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    /** Draws an exponentially distributed value with this mean. */
    public static long exponential(RandomGenerator random, long mean) {
        return mean == 0 ? 0 : (long) (-mean * StrictMath.log(1 - random.nextDouble()));
    }

    /** Returns 0 (never) in half of all cases, otherwise one of the intervals. */
    public static long zeroOrOneOf(RandomGenerator random, Long... intervals) {
        return random.nextBoolean() ? 0 : one(random, intervals);
    }

    /** Returns 0 (off) in half of all cases, otherwise one of the given values, such as fault probabilities. */
    public static double zeroOrOneOf(RandomGenerator random, Double... strengths) {
        return random.nextBoolean() ? 0 : one(random, strengths);
    }

    /** Returns one of the choices. */
    @SafeVarargs
    public static <T> T one(RandomGenerator random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
