package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachineLayer;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The guarantees of a {@link DurableStateMachine}, in addition to those of {@link StateMachineContract}: after a crash
 * at any time, it has the state and the position of its last commit or of the one before.
 *
 * <p>The power fails at every change of the disk in turn. For that, the state machine is given directories of a {@link
 * CrashFileSystem}, which it must access through {@link Files} and {@link java.nio.channels.FileChannel}, without
 * mapping files into memory. For a store that needs a real file, override {@link #usesRealFiles}. The same tests
 * then simulate killed processes instead, by copies of the directory between and during the calls of the state machine.
 * They cannot show that a store omits a sync.
 */
public abstract class DurableStateMachineContract extends StateMachineContract {
    private static final Guarantee ANY_THREAD = new Guarantee("with AnyThread, a transaction belongs to no thread");
    private static final int TORN = 2;
    private static final int MAX_CHANGES_TO_OPEN = 20;
    private static final int HISTORIES = 40;
    private static final int CRASHES = 5;
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(5);

    private final List<DurableStateMachine> opened = new ArrayList<>();
    private final List<Path> directoriesOfOpened = new ArrayList<>();
    private final List<Path> directories = new ArrayList<>();

    /** For subclasses, which implement {@link #open}. */
    protected DurableStateMachineContract() {}

    /** Opens the state in {@code directory}, which exists and is empty at first. */
    protected abstract DurableStateMachine open(Path directory) throws IOException;

    /** Releases the files of a state machine. By default, closes it if it is {@link AutoCloseable}. */
    protected void close(DurableStateMachine machine) throws Exception {
        if (machine instanceof AutoCloseable closeable) {
            closeable.close();
        }
    }

    /** Whether the state machine works in the default file system only; false unless overridden. */
    protected boolean usesRealFiles() {
        return false;
    }

    /**
     * Whether the tests use {@link CrashFileSystem#likeWindows}; false unless overridden. To test both, override this
     * in a subclass of your test.
     */
    protected boolean imitatesWindows() {
        return false;
    }

    /**
     * Whether the state machine must work on the shared threads of a host, where each call can come from another thread.
     * If so, a test rejects a transaction that belongs to a thread. Unless overridden, true for a state machine that is
     * marked as {@link DurableStateMachine.AnyThread}.
     */
    protected boolean runsOnHosts() {
        try {
            DurableStateMachine machine = open(newDirectory(directoriesOfOpened));
            opened.add(machine);
            return isMarked(machine);
        } catch (IOException e) {
            throw new AssertionError("a new state cannot be created", e);
        }
    }

    private static boolean isMarked(Object machine) {
        return machine instanceof DurableStateMachine.AnyThread
                || (machine instanceof StateMachineLayer wrapper
                        && wrapper.wrappedStateMachines().stream().anyMatch(DurableStateMachineContract::isMarked));
    }

    /**
     * How many commands one test applies without a commit; it stops earlier if {@code isCommitDue()} or after 5 s. They
     * should fill the buffers of the store, so that it would write them if it did so by itself. Unless overridden,
     * 2,000,000 on real files and 20,000 otherwise.
     */
    protected int commandsWithoutCommit() {
        return usesRealFiles() ? 2_000_000 : 20_000;
    }

    final CrashFileSystem emptyDisk() {
        return imitatesWindows() ? CrashFileSystem.likeWindows() : CrashFileSystem.create();
    }

    /** Opens a state machine in a new directory, wrapped so that it is committed as a node would commit it. */
    @Override
    protected final StateMachine create() {
        try {
            DurableStateMachine machine = open(newDirectory(directoriesOfOpened));
            opened.add(machine);
            return new CommittingStateMachine(machine);
        } catch (IOException e) {
            throw new AssertionError("a new state cannot be created", e);
        }
    }

    private Path newDirectory(List<Path> toDelete) throws IOException {
        if (!usesRealFiles()) {
            return emptyDisk().directory("state");
        }
        Path directory = Files.createTempDirectory("raftkit-state");
        toDelete.add(directory);
        return directory;
    }

    /** Closes all state machines and deletes their files. */
    @AfterEach
    final void closeAll() throws Exception {
        closeCreated();
        delete(directories);
    }

    final void closeCreated() throws Exception {
        for (DurableStateMachine machine : opened) {
            close(machine);
        }
        opened.clear();
        delete(directoriesOfOpened);
    }

    private static void delete(List<Path> all) throws IOException {
        for (Path directory : all) {
            DirectoryImage.delete(directory);
        }
        all.clear();
    }

    final CommandLog log(long seed) {
        return log(seed, StateOnDisk.MAX_COMMANDS);
    }

    final CommandLog log(long seed, int length) {
        return draw(seed, length);
    }

    private StateOnDisk state(Path directory) {
        return new StateOnDisk(this, directory);
    }

    final StateOnDisk newState() {
        try {
            return state(newDirectory(directories));
        } catch (IOException e) {
            throw new AssertionError("a directory cannot be created", e);
        }
    }

    /** The snapshot of another server, which has applied {@code log}. */
    private Bytes captured(CommandLog log) {
        StateMachineUnderTest source = new StateMachineUnderTest(create());
        source.apply(log.entries());
        return source.captured();
    }

    @Override
    List<String> gapsOfContract() {
        return usesRealFiles() ? List.of("syncs and power failures: the state needs real files") : List.of();
    }

    @Test
    public final void aCommitSurvivesACrashAtEveryChangeOfTheDisk() {
        if (usesRealFiles()) {
            new KillChecks(this).killWhileCommitting();
            return;
        }
        crashEverywhere(state -> state.play(log(1), new SplittableRandom(1)));
    }

    @Test
    public final void aCrashWhileAStateIsRestoredLeavesTheOldOneOrNone() {
        CommandLog other = log(2);
        Bytes captured = captured(other);
        if (usesRealFiles()) {
            new KillChecks(this).killWhileRestoring(captured, other);
            return;
        }
        crashEverywhere(state -> {
            state.play(log(1), new SplittableRandom(1));
            state.restore(captured, other);
        });
    }

    private void crashEverywhere(Consumer<StateOnDisk> work) {
        CrashFileSystem whole = emptyDisk();
        state(whole.directory("state")).runWithoutFaults(work);
        for (long cut = 0; cut <= whole.changes(); cut++) {
            for (int variant = -2; variant < TORN; variant++) {
                CrashFileSystem files = emptyDisk();
                StateOnDisk state = state(files.directory("state"));
                files.powerOffAfter(cut);
                state.run(work);
                crash(files, variant, new SplittableRandom(cut * TORN + variant));
                state.checkAfterCrash("after a crash at change " + cut + " (variant " + variant + ")", log(3));
            }
        }
    }

    private static void crash(CrashFileSystem files, int variant, SplittableRandom random) {
        switch (variant) {
            case -2 -> files.crashKeepingNothing();
            case -1 -> files.crashKeepingEverything();
            default -> files.crash(random);
        }
    }

    /** Data that a killed process has written is readable, but may still be lost when the power fails. */
    @Test
    public final void aCrashWhileAStateOpensAfterAKillLeavesACommit() {
        if (usesRealFiles()) {
            new KillChecks(this).killWhileOpening(captured(log(2)), log(2));
            return;
        }
        CrashFileSystem whole = emptyDisk();
        state(whole.directory("state")).runWithoutFaults(state -> state.play(log(1), new SplittableRandom(1)));
        for (long cut = 0; cut <= whole.changes(); cut++) {
            SplittableRandom random = new SplittableRandom(cut);
            CrashFileSystem files = emptyDisk();
            StateOnDisk state = state(files.directory("state"));
            files.powerOffAfter(cut);
            state.run(running -> running.play(log(1), new SplittableRandom(1)));
            files.kill();
            files.powerOffAfter(random.nextInt(MAX_CHANGES_TO_OPEN));
            state.run(running -> {});
            files.crash(random);
            state.checkAfterCrash("killed at change " + cut + ", and a crash when it opened again", log(3));
        }
    }

    @Test
    public final void randomHistoriesSurviveCrashAfterCrash() {
        if (usesRealFiles()) {
            new KillChecks(this).killAgainAndAgain();
            return;
        }
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CrashFileSystem files = emptyDisk();
            StateOnDisk state = state(files.directory("state"));
            CommandLog log = log(seed, StateOnDisk.MAX_COMMANDS * CRASHES);
            for (int crash = 0; crash < CRASHES; crash++) {
                files.powerOffAfter(random.nextInt(300));
                state.run(running -> running.play(log, random));
                files.crash(random);
                state.checkAfterCrash("seed " + seed + ", crash " + crash, null);
            }
            files.kill();
            state.checkAfterCrash("seed " + seed + ", after the last crash", log(3));
        }
    }

    /** A commit that finishes normally is durable, even if the disk is full or a sync fails. */
    @Test
    public final void aCommitThatSucceedsIsDurableAlsoIfOthersFail() {
        if (usesRealFiles()) {
            new KillChecks(this).failCommits();
            return;
        }
        CrashFileSystem whole = emptyDisk();
        state(whole.directory("state")).runWithoutFaults(state -> state.play(log(1), new SplittableRandom(1)));
        for (long sync = 0; sync < whole.syncs(); sync++) {
            long failing = sync;
            checkFailingDisk("after sync " + sync + " failed", files -> files.failSyncAfter(failing));
        }
        for (long size = 0; size < whole.used(); size += 1 + whole.used() / 40) {
            long limit = size;
            checkFailingDisk("after the disk was full at " + size + " bytes", files -> files.limit(limit));
        }
    }

    private void checkFailingDisk(String when, Consumer<CrashFileSystem> fault) {
        CrashFileSystem files = emptyDisk();
        StateOnDisk state = state(files.directory("state"));
        fault.accept(files);
        state.run(running -> running.play(log(1), new SplittableRandom(1)));
        files.limit(Long.MAX_VALUE);
        files.failSyncAfter(Long.MAX_VALUE / 2);
        files.crashKeepingNothing();
        state.checkAfterCrash(when, log(3));
    }

    /** A copy of the directory has the files that the next process would find if this one were killed now. */
    @Test
    public final void aCommitSurvivesAKilledProcess() throws IOException {
        for (int seed = 0; seed < 3; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CommandLog log = log(seed);
            new KillChecks(this).killEverywhere("seed " + seed, newState(), running -> running.play(log, random));
        }
    }

    /** Uncommitted commands must not survive a kill, although many stores flush on a full buffer or on a timer. */
    @Test
    void manyCommandsWithoutACommitLeaveNoTrace() {
        var source = new CommandLog.Source(1, applicationVersion(), this::anyCommand, this::anyQuery);
        CommandLog log = source.next(StateOnDisk.MAX_COMMANDS, 0);
        StateOnDisk state = newState();
        state.runWithoutFaults(running -> running.play(log, new SplittableRandom(1)));
        new KillChecks(this)
                .killEverywhere(
                        "after many commands that were not committed",
                        state,
                        running -> running.applyUntilCommitIsDue(source, commandsWithoutCommit(), COMMIT_INTERVAL));
    }

    /**
     * Many stores commit when they are closed. A state machine must not: the position would be out of date, and the
     * node would apply the last commands a second time.
     */
    @Test
    void closingDoesNotCommit() {
        CommandLog log = log(1, 2 * StateOnDisk.MAX_COMMANDS);
        StateOnDisk state = newState();
        state.runWithoutFaults(running -> {
            running.play(log, new SplittableRandom(1));
            running.applyNext(log, StateOnDisk.MAX_COMMANDS);
        });
        state.checkAfterCrash("closed with commands that were not committed", log(3));
    }

    @Test
    void aRestoredStateCountsOnlyOnceItIsCommitted() {
        CommandLog other = log(2);
        Bytes captured = captured(other);
        StateOnDisk state = newState();
        state.runWithoutFaults(running -> {
            running.play(log(1), new SplittableRandom(1));
            running.restoreWithoutCommit(captured, other);
        });
        state.checkAfterCrash("closed between restore() and the next commit", log(3));
    }

    @Test
    void aCommitIsFinishedOnAnotherThread() {
        StateOnDisk state = newState();
        state.runWithoutFaults(running -> running.playOnTwoThreads(log(1), callTimeout()));
        state.checkAfterCrash("closed after commits that another thread has finished", log(3));
    }

    /** Checks nothing unless {@link #runsOnHosts}. */
    @Test
    void aTransactionBelongsToNoThread() {
        if (!runsOnHosts()) {
            return;
        }
        try (ApplyThread only = applyThread()) {
            checkInTurns(List.of(only)); // a failure here has another cause
        }
        try (ApplyThread first = applyThread();
                ApplyThread second = applyThread();
                ApplyThread third = applyThread()) {
            checkInTurns(List.of(first, second, third));
        } catch (AssertionError e) {
            throw ANY_THREAD.violated(
                    "Keep the connection or session in a field, and begin and commit its transactions yourself. Use"
                            + " neither Spring's transactions, nor Hibernate's current session, nor a ThreadLocal."
                            + " The state machine passes on one thread, but fails when its calls change threads",
                    e);
        }
    }

    private ApplyThread applyThread() {
        return new ApplyThread(new Guarantee("each call of a state machine returns"), callTimeout());
    }

    private void checkInTurns(List<ApplyThread> threads) {
        StateOnDisk state = newState();
        state.runWithoutFaults(running -> running.playInTurns(log(1), threads));
        state.checkAfterCrash("closed with commands that were not committed", log(3));
    }
}
