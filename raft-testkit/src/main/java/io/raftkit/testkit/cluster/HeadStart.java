package io.raftkit.testkit.cluster;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/**
 * A random generator whose {@code nextLong(bound)} returns only small numbers until {@link #end}. The members of a new
 * cluster wait for a random part of an election timeout, drawn in nanoseconds, before they stand for election: with
 * these numbers, the first election comes early. A short timeout would do that, too, but would also depose leaders on a
 * busy machine.
 */
final class HeadStart implements RandomGenerator {
    /**
     * The longest wait of the node that should win the first election. It is usually long enough for the other nodes to
     * become members, so that they can vote.
     */
    private static final Duration FAVOURITE = Duration.ofMillis(50);

    /**
     * The longest wait of the other nodes, which matters if the favourite stood for election too early. It is long
     * enough that they rarely split the vote.
     */
    private static final Duration OTHERS = Duration.ofSeconds(1);

    private volatile long limit;

    HeadStart(boolean isFavourite) {
        limit = (isFavourite ? FAVOURITE : OTHERS).toNanos();
    }

    void end() {
        limit = Long.MAX_VALUE;
    }

    @Override
    public long nextLong() {
        return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public long nextLong(long bound) {
        return ThreadLocalRandom.current().nextLong(Math.min(bound, limit));
    }
}
