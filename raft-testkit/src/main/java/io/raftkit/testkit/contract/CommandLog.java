package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Commands as a node applies them, and queries, all drawn from one seed.
 *
 * @param seed the seed, for failure messages
 * @param entries their indexes increase, with gaps for other kinds of entries; terms and timestamps never decrease
 * @param queries the queries that make the state visible
 */
record CommandLog(long seed, List<Entry> entries, List<Bytes> queries) {
    private static final long THE_YEAR_2001 = 1_000_000_000_000L;

    /** A command with its index, term and timestamp. */
    record Entry(ApplyContext context, Bytes command) {}

    /**
     * Draws commands and queries.
     *
     * @param applicationVersion the version that all members declare after the first third of the commands
     */
    static CommandLog draw(
            long seed,
            int length,
            int applicationVersion,
            Function<RandomGenerator, Bytes> commands,
            Function<RandomGenerator, Bytes> queries) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Entry> entries = new ArrayList<>();
        List<Bytes> asked = new ArrayList<>();
        ApplyContext last = new ApplyContext(1, 1, THE_YEAR_2001);
        for (int i = 0; i < length; i++) {
            last = next(last, random, i < length / 3 ? 0 : applicationVersion);
            entries.add(new Entry(last, commands.apply(random)));
            asked.add(queries.apply(random));
        }
        return new CommandLog(seed, entries, asked);
    }

    private static ApplyContext next(ApplyContext last, RandomGenerator random, int applicationVersion) {
        boolean elected = random.nextInt(16) == 0;
        return new ApplyContext(
                last.index() + (elected ? 2 : 1),
                last.term() + (elected ? 1 : 0),
                last.timestamp() + random.nextInt(4) * (long) random.nextInt(1000),
                last.session(),
                applicationVersion,
                last.publisher(),
                Levels.NEWEST);
    }

    int length() {
        return entries.size();
    }

    /** The entries before {@code position}. */
    List<Entry> before(int position) {
        return entries.subList(0, position);
    }

    /** The entries from {@code position} on. */
    List<Entry> from(int position) {
        return entries.subList(position, entries.size());
    }

    @Override
    public String toString() {
        return "seed " + seed;
    }
}
