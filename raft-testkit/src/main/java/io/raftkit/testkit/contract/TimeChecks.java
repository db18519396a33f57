package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The checks of {@link StateMachineContract} about clocks and timers. */
final class TimeChecks {
    private static final Guarantee LOG_TIME =
            new Guarantee("apply takes the time from ApplyContext.timestamp(), not from the system clock");
    private static final Guarantee VALID = new Guarantee("the command of a timer passes check");
    private static final Guarantee NOT_EARLY = new Guarantee("the command of a timer has no effect before its time");
    private static final Guarantee ENDS = new Guarantee("the command of a due timer removes or moves the timer");
    private static final Guarantee ONCE = new Guarantee("the command of a timer has no effect when it is repeated");

    /** A state machine may round the due time of a timer up by this much. */
    private static final long ROUNDING_MILLIS = 1000;

    private static final int TIMERS = 20;
    private static final int MAX_REPEATS = 100;
    private static final int CAPTURES = 4;
    private static final Pattern TIME = Pattern.compile("(?<!\\d)(\\d{13})(?!\\d)|\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,18}Z");

    private TimeChecks() {}

    /**
     * Applies at least half of the log, until a timer is pending. Then applies each timer's command before it is due,
     * when it is due, and once more afterwards.
     */
    static void checkTimers(CommandLog log, StateMachineUnderTest machine, List<Bytes> queries) {
        for (int i = 0; i < log.length(); i++) {
            CommandLog.Entry last = log.entries().get(i);
            machine.apply(List.of(last));
            if (i >= log.length() / 2 && machine.nextTimer().isPresent()) {
                for (int fired = 0; fired < TIMERS && machine.nextTimer().isPresent(); fired++) {
                    last = fire(log, machine, queries, last);
                }
                return;
            }
        }
    }

    /** Applies the next timer's command early, on time and once more. Returns the last entry that it applied. */
    private static CommandLog.Entry fire(
            CommandLog log, StateMachineUnderTest machine, List<Bytes> queries, CommandLog.Entry before) {
        TimedCommand<Bytes> timer = machine.nextTimer().orElseThrow();
        BooleanSupplier remains = () -> machine.nextTimer().equals(Optional.of(timer));
        String where = log + ", for " + Guarantee.shown(timer.command()) + " at " + timer.dueAt();
        VALID.check(!machine.check(timer.command()).isRefused(), where + ": it is refused");
        CommandLog.Entry last = before;
        if (timer.dueAt() > last.context().timestamp() + ROUNDING_MILLIS) {
            last = last.then(0, timer.command());
            machine.apply(List.of(last));
            NOT_EARLY.check(
                    remains.getAsBoolean(),
                    where + ": the timer is gone at " + last.context().timestamp());
        }
        for (int repeats = 0; remains.getAsBoolean(); repeats++) {
            ENDS.check(repeats < MAX_REPEATS, where + ": it is still due after " + repeats + " commands");
            last = last.then(timer.dueAt(), timer.command());
            machine.apply(List.of(last));
        }
        long now = last.context().timestamp();
        if (machine.nextTimer()
                .filter(next -> next.dueAt() <= now + ROUNDING_MILLIS)
                .isEmpty()) {
            Optional<TimedCommand<Bytes>> following = machine.nextTimer();
            List<Bytes> answers = machine.ask(queries);
            last = last.then(now, timer.command());
            machine.apply(List.of(last));
            NOT_EARLY.check(
                    following.isEmpty() || following.equals(machine.nextTimer()),
                    where + ": a repetition changes the following timer");
            ONCE.checkEqual(where + ": answer", answers, machine.ask(queries));
        }
        return last;
    }

    /**
     * Checks that the state holds no time from the system clock. Such a deadline never expires during a test, so no
     * result would reveal it.
     *
     * <p>The log's timestamps are from 2001, so a time near the present in a captured state is suspect. It is ignored
     * if a server that applies the same commands later has it too, because it then does not come from the clock. It is
     * also ignored if it differs between two captures of the same state, because it then only records the time of the
     * capture.
     */
    static void checkNoSystemTime(CommandLog log, Supplier<StateMachineUnderTest> machines) {
        long now = System.currentTimeMillis();
        StateMachineUnderTest first = machines.get();
        StateMachineUnderTest later = machines.get();
        Set<Long> initial = timesNear(now, first.captured());
        for (int i = 0; i < CAPTURES; i++) {
            List<CommandLog.Entry> part =
                    log.entries().subList(log.length() * i / CAPTURES, log.length() * (i + 1) / CAPTURES);
            first.apply(part);
            Set<Long> times = timesNear(now, first.captured());
            awaitNextMillisecond();
            later.apply(part);
            times.removeAll(initial);
            times.retainAll(timesNear(now, first.captured()));
            times.removeAll(timesNear(now, later.captured()));
            if (!times.isEmpty()) {
                throw LOG_TIME.violated(log + ": the commands are of the year 2001, but the state of one server holds "
                        + Instant.ofEpochMilli(times.iterator().next())
                        + ". If that affects no result, override capturesHoldSystemTimes()");
            }
        }
    }

    private static void awaitNextMillisecond() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() == now) {
            Thread.onSpinWait();
        }
    }

    /**
     * Finds in {@code state} the times from a day before {@code now} to 32 days after it: epoch milliseconds as eight
     * bytes or as digits, and ISO 8601 instants.
     */
    private static Set<Long> timesNear(long now, Bytes state) {
        LongStream binary =
                IntStream.rangeClosed(0, state.length() - Long.BYTES).mapToLong(state::longAt);
        LongStream text = TIME.matcher(new String(state.toByteArray(), StandardCharsets.ISO_8859_1))
                .results()
                .mapToLong(TimeChecks::millis);
        return LongStream.concat(binary, text)
                .filter(time -> time > now - TimeUnit.DAYS.toMillis(1) && time < now + TimeUnit.DAYS.toMillis(32))
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static long millis(MatchResult found) {
        try {
            return found.group(1) != null
                    ? Long.parseLong(found.group())
                    : Instant.parse(found.group()).toEpochMilli();
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
