package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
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
    private static final Guarantee STALE = new Guarantee("the command of a timer has no effect after the timer was "
            + "cancelled or moved: apply must check what is due");

    /** A state machine may round the due time of a timer up by this much. */
    private static final long ROUNDING_MILLIS = 1000;

    private static final int PARTS = 20;
    private static final int TIMERS = 20;
    private static final int MAX_REPEATS = 100;
    private static final int CAPTURES = 4;
    private static final Pattern TIME = Pattern.compile("(?<!\\d)(\\d{13})(?!\\d)|\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,18}Z");

    private final CommandLog log;
    private final StateMachineUnderTest machine;
    private final List<Bytes> queries;
    private final boolean comparesCaptures;
    private CommandLog.Entry last;

    /** Continues {@code log} after {@code last}, which {@code machine} has applied. */
    private TimeChecks(CommandLog log, StateMachineUnderTest machine, Compared compared, CommandLog.Entry last) {
        this.log = log;
        this.machine = machine;
        this.queries = compared == Compared.TIMERS
                ? List.of()
                : log.queries().stream().distinct().toList();
        this.comparesCaptures = compared == Compared.CAPTURES || (compared == Compared.ANSWERS && machine.isDeclared());
        this.last = last;
    }

    /** The evidence that a command has changed the state. Each constant includes the earlier ones. */
    enum Compared {
        TIMERS,
        /** Includes the captures of a declared state. */
        ANSWERS,
        CAPTURES
    }

    /**
     * Applies the log in parts. After each part, a copy of the state fires its timers, and then gets the timers'
     * commands from before and during that part, which its commands may have cancelled or moved. The original gets no
     * extra commands, so that the ids in later commands stay valid.
     */
    static void checkTimers(CommandLog log, Supplier<StateMachineUnderTest> machines, Compared compared) {
        StateMachineUnderTest original = machines.get();
        StateMachineUnderTest copy = null;
        Set<TimedCommand<Bytes>> earlier = new LinkedHashSet<>();
        for (CommandLog part : log.parts(PARTS)) {
            for (CommandLog.Entry entry : part.entries()) {
                original.apply(List.of(entry));
                original.nextTimer().ifPresent(earlier::add);
            }
            if (!earlier.isEmpty()) {
                copy = copy == null ? machines.get() : copy;
                Bytes state = original.captured();
                copy.restore(state);
                Set<TimedCommand<Bytes>> pending =
                        new TimeChecks(log, copy, compared, part.entries().getLast()).fireAll();
                copy.restore(state);
                new TimeChecks(log, copy, compared, part.entries().getLast()).applyLate(earlier);
                earlier = pending;
            }
        }
    }

    /** Applies the command of each earlier timer once its deadline has passed, and all due timers have fired. */
    private void applyLate(Set<TimedCommand<Bytes>> earlier) {
        for (TimedCommand<Bytes> timer : earlier.stream()
                .sorted(Comparator.comparingLong(TimedCommand::dueAt))
                .toList()) {
            if (timer.dueAt() > last.context().timestamp()) {
                // Another command advances the time, because a state machine may expire data at every command.
                apply(timer.dueAt(), log.entries().getFirst().command());
            }
            for (int fired = 0; isTimerDue(); fired++) {
                if (fired > log.length()) {
                    return; // a periodic timer
                }
                TimedCommand<Bytes> due = machine.nextTimer().orElseThrow();
                apply(due.dueAt(), due.command());
            }
            checkIgnored(STALE, timer);
        }
    }

    /** Applies the command of each timer early, on time and once more. Returns these timers. */
    private Set<TimedCommand<Bytes>> fireAll() {
        Set<TimedCommand<Bytes>> fired = new LinkedHashSet<>();
        for (int i = 0; i < TIMERS && machine.nextTimer().isPresent(); i++) {
            TimedCommand<Bytes> timer = machine.nextTimer().orElseThrow();
            VALID.check(!machine.check(timer.command()).isRefused(), where(timer) + ": it is refused");
            checkIgnored(NOT_EARLY, timer);
            for (int repeats = 0; machine.nextTimer().equals(Optional.of(timer)); repeats++) {
                ENDS.check(repeats < MAX_REPEATS, where(timer) + ": it is still due after " + repeats + " commands");
                apply(timer.dueAt(), timer.command());
            }
            checkIgnored(ONCE, timer);
            fired.add(timer);
        }
        return fired;
    }

    /**
     * Unless a timer is due, applies a timer's command at the time of the last entry, and checks that it has no effect.
     * A capture counts only if a repetition leaves it alone, because a state may record an index or count commands.
     */
    private void checkIgnored(Guarantee guarantee, TimedCommand<Bytes> timer) {
        if (isTimerDue()) {
            return;
        }
        String where = where(timer) + ", applied at " + last.context().timestamp()
                + " while no timer is due (to allow a harmless change, override queriesShowIgnoredCommands)";
        List<Bytes> answers = machine.ask(queries);
        Bytes before = state();
        apply(0, timer.command());
        guarantee.checkEqual(where + ": answer", answers, machine.ask(queries));
        Bytes after = state();
        if (!after.equals(before)) {
            apply(0, timer.command());
            guarantee.check(!state().equals(after), where + ": it changes the state");
        }
    }

    private Bytes state() {
        return comparesCaptures ? machine.captured() : Bytes.EMPTY;
    }

    private boolean isTimerDue() {
        return machine.nextTimer()
                .filter(next -> next.dueAt() <= last.context().timestamp() + ROUNDING_MILLIS)
                .isPresent();
    }

    private void apply(long timestamp, Bytes command) {
        last = last.then(timestamp, command);
        machine.apply(List.of(last));
    }

    private String where(TimedCommand<Bytes> timer) {
        return log + ", for " + Guarantee.shown(timer.command()) + " at " + timer.dueAt();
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
