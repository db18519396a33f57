package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory of a durable state machine, and the commits that the state machine may find there after a crash. */
final class StateOnDisk {
    private static final Guarantee OPENS = new Guarantee("a state opens after a crash");
    private static final Guarantee WHOLE = new Guarantee(
            "after a crash, the state machine has the state and the position of its last commit or of the one before");
    private static final Guarantee CONTINUES = new Guarantee("a state machine continues after a crash");
    private static final Guarantee WORKS = new Guarantee("a state machine works while its disk does");
    private static final Guarantee BESIDE =
            new Guarantee("a commit is finished on another thread, while further commands are applied");
    private static final Guarantee SAME = new Guarantee("the same commands give the same results and answers");

    /** The maximum number of commands that one call of {@link #play} applies. */
    static final int MAX_COMMANDS = 24;

    private static final Committed NOTHING = new Committed(Bytes.EMPTY, List.of());

    /** A committed state: its {@link DurableStateMachine#position}, and the commands that led to it. */
    record Committed(Bytes position, List<CommandLog.Entry> commands) {}

    /**
     * What a crash may leave at one moment.
     *
     * @param possible the last commit that has finished, and those that have begun since
     * @param applied the commands that have led to the present state
     */
    record Moment(List<Committed> possible, List<CommandLog.Entry> applied) {}

    private final DurableStateMachineContract contract;
    private final Path directory;

    /** Also read by the thread of {@link Kills}. */
    private volatile Moment moment = new Moment(List.of(NOTHING), List.of());

    private int commits;
    private boolean isDiskIntact;
    private Runnable afterEachStep = () -> {};
    private @Nullable DurableStateMachine machine;

    StateOnDisk(DurableStateMachineContract contract, Path directory) {
        this.contract = contract;
        this.directory = directory;
    }

    /** Sets what runs between two calls of the state machine, and while it reads a snapshot. */
    void afterEachStep(Runnable step) {
        afterEachStep = step;
    }

    Path directory() {
        return directory;
    }

    boolean isOnRealFiles() {
        return contract.usesRealFiles();
    }

    Moment moment() {
        return moment;
    }

    /**
     * Puts back the files that a kill has left. Uses the same directory, because a store may have recorded its path.
     */
    void returnTo(Kills.Kill kill) {
        try {
            kill.image().writeTo(directory);
        } catch (IOException e) {
            throw new AssertionError("the directory of a closed state cannot be replaced", e);
        }
        moment = kill.moment();
    }

    private List<CommandLog.Entry> applied() {
        return moment.applied();
    }

    private void applied(List<CommandLog.Entry> commands) {
        moment = new Moment(moment.possible(), commands);
    }

    private void mayFind(Committed state) {
        moment = new Moment(joined(moment.possible(), List.of(state)), applied());
    }

    private static <T> List<T> joined(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /**
     * Opens the state machine if it is not open, runs {@code work} until it ends or the disk fails, and closes the
     * state machine.
     */
    void run(Consumer<StateOnDisk> work) {
        run(work, false);
    }

    private void run(Consumer<StateOnDisk> work, boolean isIntact) {
        isDiskIntact = isIntact;
        try {
            if (machine == null) {
                machine = contract.open(directory);
            }
            work.accept(this);
        } catch (IOException | RuntimeException e) {
            failed(e); // the state machine has stopped
        } finally {
            closeQuietly();
        }
    }

    /** Like {@link #run}, but the disk is intact, so an exception from the state machine fails the test. */
    void runWithoutFaults(Consumer<StateOnDisk> work) {
        run(work, true);
    }

    private void failed(Exception failure) {
        if (isDiskIntact) {
            throw WORKS.violated("It throws although the disk has not failed", failure);
        }
    }

    /** Simulates the end of the process, which releases its locks. */
    private void closeQuietly() {
        DurableStateMachine ended = machine;
        machine = null;
        try {
            if (ended != null) {
                contract.close(ended);
            }
        } catch (Exception expected) {
            // The power is off.
        }
    }

    private DurableStateMachine machine() {
        if (machine == null) {
            throw new IllegalStateException("the state machine is not open");
        }
        return machine;
    }

    /** Applies the commands of {@code log} that follow the present state, with commits in between. */
    void play(CommandLog log, SplittableRandom random) {
        Pending pending = null;
        int end = Math.min(log.length(), applied().size() + MAX_COMMANDS);
        while (applied().size() < end) {
            applyNext(log, 1);
            if (pending == null && random.nextInt(4) == 0) {
                pending = commit();
            } else if (pending != null && random.nextInt(2) == 0) {
                finish(pending);
                pending = null;
            }
        }
        if (pending != null) {
            finish(pending);
        }
        finish(commit());
    }

    /** Applies {@code count} commands of {@code log} that follow the present state. */
    void applyNext(CommandLog log, int count) {
        for (int i = 0; i < count; i++) {
            CommandLog.Entry next = log.entries().get(applied().size());
            next.applyTo(machine(), event -> {});
            applied(joined(applied(), List.of(next)));
            afterEachStep.run();
        }
    }

    /**
     * Applies commands that are never committed, until a node would commit: when the state machine asks for it, or
     * {@code interval} has passed. Also stops after about {@code maxCommands}.
     */
    void applyUntilCommitIsDue(CommandLog.Source source, int maxCommands, Duration interval) {
        CompletableFuture<Boolean> isOver =
                new CompletableFuture<Boolean>().completeOnTimeout(true, interval.toNanos(), TimeUnit.NANOSECONDS);
        for (int count = 0; count < maxCommands && !isOver.isDone(); ) {
            List<CommandLog.Entry> batch = source.next(MAX_COMMANDS, 0).entries();
            batch.forEach(entry -> entry.applyTo(machine(), event -> {}));
            if (count == 0) {
                applied(joined(applied(), batch)); // only the first batch is applied again after the crash
            }
            count += batch.size();
            if (machine().isCommitDue()) {
                return;
            }
        }
    }

    /** Commits the state. {@code around} wraps the commit, so that a test can act before and after its disk writes. */
    void commitWith(UnaryOperator<DurableStateMachine.Commit> around) {
        Pending pending = commit();
        finish(new Pending(around.apply(pending.commit()), pending.state()));
    }

    /** Commits the state and writes a snapshot of it, as a node does. */
    void capture() {
        Pending pending = commit();
        try (StateMachine.Capture capture = machine().capture()) {
            afterEachStep.run();
            finish(pending);
            capture.writeTo(OutputStream.nullOutputStream());
            afterEachStep.run();
        } catch (IOException e) {
            failed(e);
        }
    }

    /** Applies commands and commits on one thread, and finishes each commit on another, as a node does. */
    void playOnTwoThreads(CommandLog log, Duration timeout) {
        try (ApplyThread applying = new ApplyThread(BESIDE, timeout);
                ApplyThread finishing = new ApplyThread(BESIDE, timeout)) {
            for (int round = 0; round < 3; round++) {
                Pending pending = applying.call(() -> {
                    applyNext(log, MAX_COMMANDS / 6);
                    Pending begun = commit();
                    applyNext(log, MAX_COMMANDS / 6);
                    return begun;
                });
                finishing.call(() -> {
                    finish(pending);
                    return pending;
                });
            }
        }
    }

    /**
     * Applies commands, answers queries and commits, each on the next of {@code threads}, as a host does. The last
     * commands stay uncommitted.
     */
    void playInTurns(CommandLog log, List<ApplyThread> threads) {
        StateMachineUnderTest expected = new StateMachineUnderTest(contract.create());
        StateMachineUnderTest actual = new StateMachineUnderTest(machine());
        Iterator<ApplyThread> turns =
                Stream.generate(() -> threads).flatMap(List::stream).iterator();
        for (int i = 1; i <= log.length(); i++) {
            List<CommandLog.Entry> next = log.entries().subList(i - 1, i);
            List<Bytes> query = log.queries().subList(i - 1, i);
            SAME.checkEqual("Result", expected.apply(next), turns.next().call(() -> actual.apply(next)));
            applied(log.before(i));
            SAME.checkEqual("Answer", expected.ask(query), turns.next().call(() -> actual.ask(query)));
            if (i % (log.length() / 3) == 0 && i < log.length()) {
                finish(turns.next().call(this::commit));
            }
        }
    }

    private record Pending(DurableStateMachine.Commit commit, Committed state) {}

    private Pending commit() {
        // Positions vary widely in length, because a node stores its client sessions in them.
        commits++;
        Bytes position = Bytes.utf8("commit " + commits + ".".repeat(commits % 3 * 3000));
        Committed state = new Committed(position, applied());
        mayFind(state);
        Pending pending = new Pending(machine().commit(position), state);
        afterEachStep.run();
        return pending;
    }

    private void finish(Pending pending) {
        try {
            pending.commit().finish();
            moment = new Moment(List.of(pending.state()), applied());
        } catch (IOException e) {
            failed(e); // not durable, or not known to be
        }
        afterEachStep.run();
    }

    /** Restores {@code captured}, the snapshot after all commands of {@code log}, and commits it. */
    void restore(Bytes captured, CommandLog log) {
        restoreWithoutCommit(captured, log);
        finish(commit());
    }

    void restoreWithoutCommit(Bytes captured, CommandLog log) {
        mayFind(NOTHING);
        try {
            machine().restore(new TestStreams.CallbackInput(captured, afterEachStep));
        } catch (IOException e) {
            throw new IllegalStateException("restore() fails", e);
        }
        applied(log.entries());
        afterEachStep.run();
    }

    /**
     * Opens the state machine after a crash, and checks that it has one of the possible states.
     *
     * @param next the queries to compare and the commands to continue with; null to check only the position
     */
    void checkAfterCrash(String when, @Nullable CommandLog next) {
        try {
            check(when, next);
        } finally {
            closeQuietly();
        }
    }

    private void check(String when, @Nullable CommandLog next) {
        DurableStateMachine found = open(when);
        Bytes position = found.position();
        List<Committed> possible = moment.possible();
        Committed state = possible.stream()
                .filter(each -> each.position().equals(position))
                .findFirst()
                .orElseThrow(() -> WHOLE.violated(when + ": the position is " + Guarantee.shown(position)
                        + ", but expected one of "
                        + possible.stream()
                                .map(each -> Guarantee.shown(each.position()))
                                .toList()));
        List<CommandLog.Entry> lost = lostAfter(state);
        moment = new Moment(List.of(state), state.commands());
        if (next == null) {
            close(when);
            return;
        }
        StateMachineUnderTest expected = new StateMachineUnderTest(contract.create());
        StateMachineUnderTest actual = new StateMachineUnderTest(found);
        expected.apply(state.commands());
        String where = when + ", at " + Guarantee.shown(position);
        WHOLE.checkEqual(where + ": answer", expected.ask(next.queries()), actual.ask(next.queries()));
        WHOLE.checkEqual(where + ": repeated result", expected.apply(lost), actual.apply(lost));
        applied(joined(applied(), lost));
        List<CommandLog.Entry> further = next.after(applied());
        WHOLE.checkEqual(where + ": result", expected.apply(further), actual.apply(further));
        applied(joined(applied(), further));
        finish(commit());
        close(when);
        CONTINUES.checkEqual(
                where + ", after another commit: position",
                moment.possible().getFirst().position(),
                open(when).position());
        close(when);
        closeOthers();
    }

    /**
     * The commands that were applied after {@code state} and lost in the crash, which a node applies again. If the
     * store kept a part of their effects, their results reveal that more reliably than random queries do.
     */
    private List<CommandLog.Entry> lostAfter(Committed state) {
        int kept = state.commands().size();
        boolean isEarlier =
                kept <= applied().size() && applied().subList(0, kept).equals(state.commands());
        return isEarlier ? applied().subList(kept, applied().size()) : List.of();
    }

    /**
     * Closes the state machines that were created for comparison, which would use too much memory over many crashes.
     */
    private void closeOthers() {
        try {
            contract.closeCreated();
        } catch (Exception e) {
            throw new AssertionError("a state machine cannot be closed", e);
        }
    }

    private DurableStateMachine open(String when) {
        try {
            machine = contract.open(directory);
            return machine;
        } catch (IOException | RuntimeException e) {
            throw OPENS.violated(when + ": open fails", e);
        }
    }

    private void close(String when) {
        try {
            contract.close(machine());
            machine = null;
        } catch (Exception e) {
            throw CONTINUES.violated(when + ": close fails", e);
        }
    }
}
