package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Commands as a node applies them, and queries, all drawn from one seed.
 *
 * @param seed the seed, for failure messages
 * @param entries their indexes increase, with gaps for other kinds of entries; terms and timestamps never decrease.
 *     Most commands belong to one of a few sessions, which end from time to time. Now and then, up to nine
 *     hours pass
 * @param queries the queries with which tests observe the state
 */
record CommandLog(long seed, List<Entry> entries, List<Bytes> queries) {
    private static final long THE_YEAR_2001 = 1_000_000_000_000L;
    private static final int SESSIONS = 3;

    /**
     * A command with its index, term and timestamp.
     *
     * @param ended the context of an entry before the command that ends a session; null if there is none
     */
    record Entry(@Nullable ApplyContext ended, ApplyContext context, Bytes command) {
        /**
         * The command to apply. If this entry has no session and a timer is due, the timer's command replaces its own.
         */
        Bytes commandFor(StateMachine machine) {
            return context.session() != 0
                    ? command
                    : machine.nextTimer()
                            .filter(timer -> timer.dueAt() <= context.timestamp())
                            .map(TimedCommand::command)
                            .orElse(command);
        }

        /** The next entry, with the command {@code other}, no session, and a time of at least {@code timestamp}. */
        Entry then(long timestamp, Bytes other) {
            return new Entry(
                    null,
                    new ApplyContext(
                            context.index() + 1,
                            context.term(),
                            Math.max(context.timestamp(), timestamp),
                            0,
                            context.applicationVersion(),
                            context.publisher()),
                    other);
        }

        /** Reports the end of the session in {@code ended}, if any, then applies the command of {@link #commandFor}. */
        Bytes applyTo(StateMachine machine, Consumer<Bytes> publisher) {
            if (ended != null) {
                machine.sessionEnded(with(ended, publisher, ended.checked()), ended.session());
            }
            return machine.apply(with(context, publisher, context.checked()), commandFor(machine));
        }

        /** A copy of this entry whose {@link ApplyContext#checked} returns {@code checked}. */
        Entry as(StateMachine.Checked checked) {
            return new Entry(ended, with(context, context.publisher(), checked), command);
        }

        private static ApplyContext with(ApplyContext of, Consumer<Bytes> publisher, StateMachine.Checked checked) {
            return new ApplyContext(
                    of.index(),
                    of.term(),
                    of.timestamp(),
                    of.session(),
                    of.applicationVersion(),
                    publisher,
                    Levels.NEWEST,
                    checked);
        }
    }

    /** Generates a random log in parts, each of which continues the one before. */
    static final class Source {
        private final long seed;
        private final int applicationVersion;
        private final Function<RandomGenerator, Bytes> commands;
        private final Function<RandomGenerator, Bytes> queries;
        private final SplittableRandom random;
        private final SplittableRandom clients;
        private final SplittableRandom pauses;
        private final long[] sessions = new long[SESSIONS + 1]; // the first stays 0: no session
        private ApplyContext last = new ApplyContext(1, 1, THE_YEAR_2001);

        Source(
                long seed,
                int applicationVersion,
                Function<RandomGenerator, Bytes> commands,
                Function<RandomGenerator, Bytes> queries) {
            this.seed = seed;
            this.applicationVersion = applicationVersion;
            this.commands = commands;
            this.queries = queries;
            this.random = new SplittableRandom(seed);
            this.clients = new SplittableRandom(~seed);
            this.pauses = new SplittableRandom(seed).split();
        }

        /** The next {@code length} commands, of which the first {@code unversioned} have application version 0. */
        CommandLog next(int length, int unversioned) {
            return next(length, unversioned, entry -> {});
        }

        /** Like {@link #next(int, int)}, and passes each entry to {@code drawn} before it draws the next. */
        CommandLog next(int length, int unversioned, Consumer<Entry> drawn) {
            List<Entry> entries = new ArrayList<>();
            List<Bytes> asked = new ArrayList<>();
            for (int i = 0; i < length; i++) {
                int client = clients.nextInt(sessions.length);
                ApplyContext ended = null;
                if (sessions[client] != 0 && clients.nextInt(6) == 0) {
                    ended = following(last, sessions[client]);
                    last = ended;
                    sessions[client] = 0;
                }
                if (client > 0 && sessions[client] == 0) {
                    last = following(last, 0);
                    sessions[client] = last.index(); // the id is the index of the entry that opens the session
                }
                last = advance(sessions[client], i < unversioned ? 0 : applicationVersion);
                entries.add(new Entry(ended, last, commands.apply(random)));
                drawn.accept(entries.get(i));
                asked.add(queries.apply(random));
            }
            return new CommandLog(seed, entries, asked);
        }

        private ApplyContext advance(long session, int version) {
            boolean elected = random.nextInt(16) == 0;
            long pause = pauses.nextInt(8) == 0 ? 1000L << pauses.nextInt(16) : 0;
            return new ApplyContext(
                    last.index() + (elected ? 2 : 1),
                    last.term() + (elected ? 1 : 0),
                    last.timestamp() + random.nextInt(4) * (long) random.nextInt(1000) + pause,
                    session,
                    version,
                    last.publisher());
        }
    }

    private static ApplyContext following(ApplyContext last, long session) {
        return new ApplyContext(
                last.index() + 1, last.term(), last.timestamp(), session, last.applicationVersion(), last.publisher());
    }

    int length() {
        return entries.size();
    }

    /** Splits entries and queries into at most {@code count} consecutive logs. */
    List<CommandLog> parts(int count) {
        int size = Math.ceilDiv(length(), count);
        List<CommandLog> parts = new ArrayList<>();
        for (int start = 0; start < length(); start += size) {
            int end = Math.min(length(), start + size);
            parts.add(new CommandLog(seed, entries.subList(start, end), queries.subList(start, end)));
        }
        return parts;
    }

    /** The entries before {@code position}, then up to ten following commands, 40 days later and without sessions. */
    CommandLog withPauseAt(int position) {
        List<Entry> paused = new ArrayList<>(before(position));
        for (Entry next : from(position).stream().limit(10).toList()) {
            paused.add(next.then(next.context().timestamp() + TimeUnit.DAYS.toMillis(40), next.command()));
        }
        return new CommandLog(seed, paused, queries);
    }

    /** These entries as the continuation of {@code earlier}, so that no index, term, time or version goes back. */
    List<Entry> after(List<Entry> earlier) {
        if (earlier.isEmpty()) {
            return entries;
        }
        ApplyContext last = earlier.getLast().context();
        return entries.stream()
                .map(each -> new Entry(
                        each.ended() == null ? null : movedBehind(last, each.ended()),
                        movedBehind(last, each.context()),
                        each.command()))
                .toList();
    }

    private static ApplyContext movedBehind(ApplyContext last, ApplyContext context) {
        return new ApplyContext(
                last.index() + context.index(),
                last.term() + context.term(),
                last.timestamp() + context.timestamp() - THE_YEAR_2001,
                context.session() == 0 ? 0 : last.index() + context.session(),
                Math.max(last.applicationVersion(), context.applicationVersion()),
                context.publisher());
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
