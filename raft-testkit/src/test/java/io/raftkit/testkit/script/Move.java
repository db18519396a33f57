package io.raftkit.testkit.script;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * A coarse move of the {@link Adversary}, which becomes a few commands of a script. A move is valid in any state, so
 * any move can be deleted from a run.
 *
 * @param seed decides the servers and all other arguments
 */
record Move(Kind kind, long seed) {
    enum Kind {
        EXCHANGE(16),
        ELECT(14),
        CHANGE(12),
        RUN(5),
        DELIVER(5),
        TIME_OUT(4),
        PASS(1),
        PARTITION(4),
        CUT(1),
        DROP(2),
        HOLD(2),
        RELEASE(3),
        CRASH(5),
        START(4),
        WIPE(2),
        LOSE(2),
        HANG(2),
        SYNC(2),
        SNAPSHOT(3),
        DOWNLOAD(2),
        PROPOSE(3),
        READ(3),
        TRANSFER(2),
        HINT(1);

        /** Kinds with at least this weight occur in every run. */
        private static final int ESSENTIAL = 10;

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    /** The weight of each kind in one run. Each run leaves out some kinds, and stresses others. */
    static int[] weights(RandomGenerator random) {
        return Arrays.stream(Kind.values())
                .mapToInt(kind ->
                        kind.weight * (kind.weight >= Kind.ESSENTIAL ? 1 + random.nextInt(2) : random.nextInt(3)))
                .toArray();
    }

    static Move draw(int[] weights, RandomGenerator random) {
        int left = random.nextInt(Arrays.stream(weights).sum());
        int kind = 0;
        for (; left >= weights[kind]; kind++) {
            left -= weights[kind];
        }
        return new Move(Kind.values()[kind], random.nextLong());
    }
}
