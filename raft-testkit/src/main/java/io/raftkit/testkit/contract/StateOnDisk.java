package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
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

    /** The maximum number of commands that one process applies. */
    static final int MAX_COMMANDS = 24;

    private static final Committed NOTHING = new Committed(Bytes.EMPTY, List.of());

    /** A state: its position, and the commands that led to it. */
    record Committed(Bytes position, List<CommandLog.Entry> commands) {}

    /** Called between two calls of the state machine. */
    interface Step {
        void run() throws IOException;
    }

    private final DurableStateMachineContract contract;
    private final Path directory;
    private final List<CommandLog.Entry> applied = new ArrayList<>();

    /** The last commit that has finished, and those that have begun since. */
    private List<Committed> possible;

    private int commits;
    private boolean isDiskIntact;
    private Step afterEachStep = () -> {};
    private @Nullable DurableStateMachine machine;

    StateOnDisk(DurableStateMachineContract contract, Path directory) {
        this(contract, directory, List.of(NOTHING));
    }

    StateOnDisk(DurableStateMachineContract contract, Path directory, List<Committed> possible) {
        this.contract = contract;
        this.directory = directory;
        this.possible = new ArrayList<>(possible);
    }

    void afterEachStep(Step step) {
        afterEachStep = step;
    }

    List<Committed> possible() {
        return List.copyOf(possible);
    }

    /** Opens the state machine if it is not open, and works with it until the end or until the disk fails. */
    void run(Consumer<StateOnDisk> work) {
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

    /** Like {@link #run}, on a disk that does not fail. */
    void runWithoutFaults(Consumer<StateOnDisk> work) {
        isDiskIntact = true;
        run(work);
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
        int end = Math.min(log.length(), applied.size() + MAX_COMMANDS);
        while (applied.size() < end) {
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
            CommandLog.Entry next = log.entries().get(applied.size());
            next.applyTo(machine(), event -> {});
            applied.add(next);
            step();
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

    private record Pending(DurableStateMachine.Commit commit, Committed state) {}

    private Pending commit() {
        // Positions vary widely in length, because a node stores its client sessions in them.
        commits++;
        Bytes position = Bytes.utf8("commit " + commits + ".".repeat(commits % 3 * 3000));
        Committed state = new Committed(position, List.copyOf(applied));
        possible.add(state);
        Pending pending = new Pending(machine().commit(position), state);
        step();
        return pending;
    }

    private void finish(Pending pending) {
        try {
            pending.commit().finish();
            possible = new ArrayList<>(List.of(pending.state()));
        } catch (IOException e) {
            failed(e); // not durable, or not known to be
        }
        step();
    }

    private void step() {
        try {
            afterEachStep.run();
        } catch (IOException e) {
            throw new AssertionError("the directory cannot be copied", e);
        }
    }

    /** Replaces the state by that after all commands of {@code log}. */
    void restore(Bytes captured, CommandLog log) {
        restoreWithoutCommit(captured, log);
        finish(commit());
    }

    void restoreWithoutCommit(Bytes captured, CommandLog log) {
        possible.add(NOTHING);
        try {
            machine().restore(captured.asInputStream());
        } catch (IOException e) {
            throw new IllegalStateException("restore() fails", e);
        }
        applied.clear();
        applied.addAll(log.entries());
    }

    /**
     * Opens the state machine after a crash, and checks that it has one of the possible states.
     *
     * @param next commands with which it must then be able to continue; null to leave it as it is
     */
    void checkAfterCrash(String when, @Nullable CommandLog next) {
        DurableStateMachine found = open(when);
        Bytes position = found.position();
        Committed state = possible.stream()
                .filter(each -> each.position().equals(position))
                .findFirst()
                .orElseThrow(() -> WHOLE.violated(when + ": the position is " + Guarantee.shown(position)
                        + ", but expected one of "
                        + possible.stream()
                                .map(each -> Guarantee.shown(each.position()))
                                .toList()));
        applied.clear();
        applied.addAll(state.commands());
        possible = new ArrayList<>(List.of(state));
        if (next == null) {
            close(when);
            return;
        }
        StateMachineUnderTest expected = new StateMachineUnderTest(contract.create());
        StateMachineUnderTest actual = new StateMachineUnderTest(found);
        expected.apply(state.commands());
        String where = when + ", at " + Guarantee.shown(position);
        WHOLE.checkEqual(where + ": answer", expected.ask(next.queries()), actual.ask(next.queries()));
        WHOLE.checkEqual(where + ": result", expected.apply(next.entries()), actual.apply(next.entries()));
        applied.addAll(next.entries());
        finish(commit());
        close(when);
        CONTINUES.checkEqual(
                where + ", after another commit: position",
                possible.get(0).position(),
                open(when).position());
        close(when);
        closeOthers();
    }

    /**
     * Closes the state machines that were created for comparison, which would use too much memory over many crashes.
     */
    private void closeOthers() {
        try {
            contract.closeAll();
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
