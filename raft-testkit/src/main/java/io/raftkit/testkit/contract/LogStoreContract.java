package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.EntryComparison.checkEqual;
import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;
import static io.raftkit.testkit.contract.LogWorkload.entries;
import static io.raftkit.testkit.contract.LogWorkload.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * The guarantees that a node needs of every {@link LogStore}. To test a store, extend the contract:
 *
 * <pre>{@code
 * class MyLogStoreTest extends DurableLogStoreContract {
 *     @Override
 *     protected LogStore open(Path directory) {
 *         return MyLogStore.open(directory);
 *     }
 * }
 * }</pre>
 *
 * <p>A store that keeps files extends {@link DurableLogStoreContract}, which adds crashes and failing, full and corrupt
 * disks, and extends {@link LogStoreKillContract} in a second test class. The tests run the tasks of the disk loop
 * themselves, so that every run is the same.
 */
public abstract class LogStoreContract extends RunnerCheck {
    /** Advice for a store that fails because it cannot use a {@link CrashFileSystem}. */
    static final String REAL_FILES = "The directory is in a simulated file system, which works only through "
            + "java.nio.file.Files and FileChannel, without mapping. If the store needs real files, extend "
            + "LogStoreContract (SharedLogContract for a SharedLog) and not its Durable subclass, and let "
            + "newDirectory() return a new temporary directory";

    private static final int HISTORIES = 100;
    private static final int STEPS = 60;
    private static final int BIG_BYTES = 4 << 20;

    private final List<LogStoreUnderTest> logs = new ArrayList<>();
    private @Nullable CrashFileSystem files;
    private @Nullable CrashFileSystem lastDisk;
    private int directories;

    /** For subclasses, which implement {@link #open}. */
    protected LogStoreContract() {}

    /**
     * Creates a store in {@code directory}; the test calls its {@code recover}. The test opens the same directory again
     * after it has closed the store, or after its power failed. A store in memory may return the same instance again.
     */
    protected abstract LogStore open(Path directory);

    /**
     * An empty directory. It is in a {@link CrashFileSystem}; override this if the store needs another file system.
     */
    protected Path newDirectory() {
        if (files == null) {
            files = emptyDisk();
        }
        directories++;
        return files.directory("store-" + directories);
    }

    /**
     * Whether the tests use {@link CrashFileSystem#likeWindows}; false unless overridden. To test both, override this
     * in a subclass of your test.
     */
    protected boolean imitatesWindows() {
        return false;
    }

    /**
     * Ends the connections of the store that is open in {@code directory}, as a restart of its database does, and
     * returns true. When it returns, the locks of those connections must be released, and the database must accept new
     * connections. The store may then fail or reconnect. By default, returns false, which skips the test of broken
     * connections.
     */
    protected boolean breakStoreConnection(Path directory) throws Exception {
        return false;
    }

    final CrashFileSystem emptyDisk() {
        lastDisk = imitatesWindows() ? CrashFileSystem.likeWindows() : CrashFileSystem.create();
        return lastDisk;
    }

    @Override
    final Optional<String> obstacle() {
        return Optional.ofNullable(lastDisk)
                .filter(CrashFileSystem::hasRefusedMapping)
                .map(_ -> "The store maps files into memory. " + REAL_FILES);
    }

    private LogStoreUnderTest newLog() {
        return newLog(newDirectory());
    }

    private LogStoreUnderTest newLog(Path directory) {
        LogStoreUnderTest log = new LogStoreUnderTest(() -> open(directory));
        logs.add(log);
        try {
            var _ = log.open("a new store");
        } catch (RuntimeException | AssertionError e) {
            if (e instanceof TestAbortedException || !(directory.getFileSystem() instanceof CrashFileSystem)) {
                throw e;
            }
            throw new AssertionError("a new store does not open: " + e + ". " + REAL_FILES, e);
        }
        return log;
    }

    @Override
    List<String> gapsOfContract() {
        return List.of(
                LogStoreKillContract.NEEDED,
                "syncs, power failures, full disks and damage: DurableLogStoreContract checks them for files");
    }

    @AfterEach
    void closeAll() {
        logs.forEach(LogStoreUnderTest::closeQuietly);
    }

    private static CompletionStage<Void> append(LogStoreUnderTest log, List<LogEntry> entries) {
        return log.write(null, LogWrite.NO_TRUNCATION, entries);
    }

    private static void reopen(LogStoreUnderTest log) {
        log.close();
        var _ = log.open("after closing and opening");
    }

    @Test
    public final void aNewStoreIsEmptyAndHasAnIncarnationOfItsOwn() {
        LogStoreUnderTest one = newLog();
        one.close();
        RecoveredLog first = one.open("opened again");
        assertThat(first.isEmpty()).as("a new store is empty").isTrue();
        LogStoreUnderTest other = newLog();
        other.close();
        assertThat(other.open("opened again").incarnation())
                .as("every new store has an incarnation of its own: the cluster recognizes a lost disk by it")
                .isNotEqualTo(first.incarnation());
    }

    @Test
    void aStoreAlwaysGivesTheSameAnswerWhetherItIsDurable() {
        LogStore store = open(newDirectory());
        List<Boolean> answers = new ArrayList<>();
        try (store) {
            answers.add(store.isDurable());
            store.recover(new LogStore.Context(GroupId.DEFAULT, SELF, new ManualEventLoop()));
            answers.add(inspected(store).isDurable());
        }
        assertThat(answers)
                .as("isDurable() never changes: it is the same before recover(), after it and after close()")
                .containsOnly(store.isDurable());
    }

    @Test
    public final void aWriteIsReadableWhenItReturns() {
        LogStoreUnderTest log = newLog();
        append(log, entries(1, 1, 3));
        log.checkReads("after write() returned, before the disk loop ran");
        log.write(new HardState(2, null), 1, entries(2, 2, 5));
        log.checkReads("after write() returned, before the disk loop ran");
        log.runDiskLoop();
        log.checkReads("after all writes became durable");
    }

    @Test
    public final void writesAndResetsCompleteInTheirOrder() {
        LogStoreUnderTest log = newLog();
        List<CompletionStage<Void>> stages = new ArrayList<>();
        for (long index = 1; index <= 20; index++) {
            stages.add(append(log, entries(1, index, index)));
        }
        stages.add(log.perform(new LogOperation.Reset(new LogId(2, 30))));
        stages.add(log.write(new HardState(2, SELF), LogWrite.NO_TRUNCATION, entries(2, 31, 31)));
        stages.add(append(log, List.of()));
        log.runDiskLoop();
        assertThat(stages)
                .as("every write completes after the disk loop ran, even an empty one")
                .allMatch(stage -> stage.toCompletableFuture().isDone());
        assertThat(log.isAllDurable()).as("all writes succeeded").isTrue();
    }

    @Test
    public final void whatWasWrittenIsThereAfterClosingAndOpening() {
        LogStoreUnderTest log = newLog();
        LogEntry configuration = LogEntry.of(new LogId(1, 3), EntryType.CONFIGURATION, 1003, Bytes.utf8("members"));
        append(log, entries(1, 1, 2));
        append(log, List.of(configuration));
        log.write(new HardState(4, NodeId.of("n2")), LogWrite.NO_TRUNCATION, entries(4, 4, 6));
        reopen(log);
        assertThat(log.current().entries()).as("entries").hasSize(6).contains(configuration);
        append(log, entries(4, 7, 7));
        log.runDiskLoop();
        reopen(log);
    }

    @Test
    public final void closingMakesWhatWasWrittenDurableAlthoughTheDiskLoopNeverRan() {
        LogStoreUnderTest log = newLog();
        ManualEventLoop loop = log.loop();
        CompletionStage<Void> stage = append(log, entries(1, 1, 3));
        reopen(log);
        loop.runAll();
        assertThat(stage.toCompletableFuture())
                .as("close() makes pending writes durable and completes them")
                .isCompleted();
        assertThat(log.current().entries()).as("entries written before close()").hasSize(3);
    }

    @Test
    public final void termAndVoteAreOneValueAndTheLastOneCounts() {
        LogStoreUnderTest log = newLog();
        log.write(new HardState(3, NodeId.of("n2")), LogWrite.NO_TRUNCATION, List.of());
        reopen(log);
        assertThat(log.current().hardState()).as("term and vote").isEqualTo(new HardState(3, NodeId.of("n2")));
        log.write(new HardState(4, null), LogWrite.NO_TRUNCATION, List.of());
        log.write(new HardState(4, SELF), LogWrite.NO_TRUNCATION, List.of());
        log.write(new HardState(5, null), LogWrite.NO_TRUNCATION, List.of());
        reopen(log);
        assertThat(log.current().hardState())
                .as("the vote of an earlier term is replaced with that of the new term")
                .isEqualTo(new HardState(5, null));
    }

    @Test
    public final void whatATruncationDropsNeverComesBack() {
        LogStoreUnderTest log = newLog();
        append(log, entries(1, 1, 9));
        log.runDiskLoop();
        log.checkReads("before a truncation");
        log.write(new HardState(2, null), 4, List.of());
        log.checkReads("after a truncation");
        log.runDiskLoop();
        append(log, entries(2, 5, 5));
        log.checkReads("after a truncation and a new entry");
        reopen(log);
        append(log, entries(2, 6, 7));
        log.write(new HardState(3, null), 6, List.of());
        reopen(log);
        log.write(new HardState(4, null), 0, List.of());
        reopen(log);
        assertThat(log.current().entries()).as("after truncating everything").isEmpty();
        append(log, entries(4, 1, 1));
        reopen(log);
    }

    @Test
    public final void writesThatOverlapBeforeAnyIsDurableEndUpAsTheLastOneSays() {
        LogStoreUnderTest log = newLog();
        append(log, entries(1, 1, 6));
        log.runDiskLoop();
        append(log, entries(1, 7, 9));
        log.write(new HardState(2, null), 7, entries(2, 8, 12));
        log.checkReads("after truncating entries that are not durable yet");
        log.write(new HardState(3, null), 3, entries(3, 4, 5));
        log.checkReads("after truncating durable entries and others that are not durable yet");
        append(log, entries(3, 6, 8));
        log.write(new HardState(4, SELF), 6, List.of());
        log.checkReads("before the disk loop ran");
        log.runDiskLoop();
        log.checkReads("after the disk loop ran");
        reopen(log);
    }

    @Test
    public final void aReadGivesTheRangeItIsAskedForAndAtLeastOneEntry() {
        LogStoreUnderTest log = newLog();
        append(log, entries(1, 1, 5));
        log.runDiskLoop();
        append(log, entries(1, 6, 8));
        LogStore store = log.store();
        long size = entry(1, 1).sizeBytes();
        checkEqual("after 0, up to 3", entries(1, 1, 3), store.read(0, 3, Long.MAX_VALUE));
        checkEqual("after 2, up to 7", entries(1, 3, 7), store.read(2, 7, Long.MAX_VALUE));
        checkEqual("with a limit of three entries' bytes", entries(1, 5, 7), store.read(4, Long.MAX_VALUE, 3 * size));
        checkEqual("with a limit of two entries' bytes", entries(1, 3, 4), store.read(2, 8, 2 * size));
        checkEqual("at least one entry, even if it exceeds the limit", entries(1, 3, 3), store.read(2, 8, 0));
        checkEqual("at least one entry, even if it exceeds the limit", entries(1, 7, 7), store.read(6, 8, 1));
        assertThat(store.read(8, 20, Long.MAX_VALUE))
                .as("no entries after the end of the log")
                .isEmpty();
        assertThat(store.read(30, 40, Long.MAX_VALUE))
                .as("no entries after the end of the log")
                .isEmpty();
        assertThat(store.read(5, 5, Long.MAX_VALUE)).as("an empty range").isEmpty();
    }

    @Test
    public final void readsBesideWritesSeeEntriesThatFollowEachOther() {
        LogStoreUnderTest log = newLog();
        new ConcurrentLogReads(log.store(), log.loop()).run();
    }

    @Test
    public final void compactionNeverDropsWhatFollows() {
        LogStoreUnderTest log = newLog();
        log.write(new HardState(1, null), LogWrite.NO_TRUNCATION, entries(1, 1, 40));
        log.write(new HardState(2, null), LogWrite.NO_TRUNCATION, entries(2, 41, 80));
        log.runDiskLoop();
        for (long upTo : new long[] {10, 5, 41, 60, 60, 79, 80}) {
            log.perform(new LogOperation.Compact(new LogId(upTo <= 40 ? 1 : 2, upTo)));
            log.runDiskLoop();
            log.checkReads("after a compaction up to " + upTo);
            checkCompactedRead(log.store(), upTo);
            reopen(log);
            log.checkReads("after a compaction up to " + upTo + ", closing and opening");
            checkCompactedRead(log.store(), upTo);
        }
        append(log, entries(2, 81, 90));
        reopen(log);
    }

    private static void checkCompactedRead(LogStore store, long compacted) {
        assertThat(store.read(0, Long.MAX_VALUE, 1))
                .as("after a compaction up to " + compacted + ", a read after 0 returns entry 1 or nothing")
                .allMatch(entry -> entry.index() == 1);
    }

    /**
     * Recovery may skip the entries that a durable state machine has already applied, but must return all later ones.
     */
    @Test
    void aStoreOpensBehindAStateOnDisk() {
        Path directory = newDirectory();
        LogStoreUnderTest log = newLog(directory);
        LogEntry configuration = LogEntry.of(new LogId(2, 61), EntryType.CONFIGURATION, 1061, Bytes.utf8("members"));
        append(log, entries(1, 1, 40));
        log.runDiskLoop();
        append(log, entries(2, 41, 60));
        log.write(new HardState(2, SELF), LogWrite.NO_TRUNCATION, List.of(configuration));
        log.close();
        for (long stateIndex : new long[] {1, 40, 60}) {
            try (LogStore store = open(directory)) {
                RecoveredLog found = store.recover(new LogStore.Context(
                        GroupId.DEFAULT, SELF, new ManualEventLoop(), DiskListener.NONE, stateIndex));
                String when = "with a state on disk up to " + stateIndex + ": ";
                assertThat(found.hardState()).as(when + "term and vote").isEqualTo(new HardState(2, SELF));
                assertThat(found.last()).as(when + "the last entry").isEqualTo(configuration.id());
                assertThat(found.contains(log.current().idAt(stateIndex)))
                        .as(when + "the log knows the term of that entry")
                        .isTrue();
                checkEqual(when + "later configurations", List.of(configuration), found.configurations());
                checkEqual(
                        when + "later entries",
                        log.current().after(stateIndex),
                        store.read(stateIndex, Long.MAX_VALUE, Long.MAX_VALUE));
            }
        }
    }

    @Test
    public final void aResetStartsTheLogAnewAndKeepsTermAndVote() {
        LogStoreUnderTest log = newLog();
        log.write(new HardState(4, NodeId.of("n3")), LogWrite.NO_TRUNCATION, entries(4, 1, 9));
        log.runDiskLoop();
        append(log, entries(4, 10, 12));
        log.perform(new LogOperation.Reset(new LogId(4, 50)));
        assertThat(log.store().read(0, 100, Long.MAX_VALUE))
                .as("no entries before the base of the log")
                .isEmpty();
        append(log, entries(4, 51, 53));
        log.checkReads("after a reset, before the disk loop ran");
        log.runDiskLoop();
        log.checkReads("after a reset");
        reopen(log);
        assertThat(log.current().hardState()).as("term and vote").isEqualTo(new HardState(4, NodeId.of("n3")));
        log.perform(new LogOperation.Reset(new LogId(4, 52)));
        reopen(log);
        assertThat(log.current())
                .as("a reset drops all entries, even those after the new base")
                .isEqualTo(new LogModel(new HardState(4, NodeId.of("n3")), new LogId(4, 52), List.of()));
    }

    @Test
    public final void aBigEntryIsKept() {
        LogStoreUnderTest log = newLog();
        byte[] payload = new byte[BIG_BYTES];
        new SplittableRandom(1).nextBytes(payload);
        append(log, List.of(LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 1, Bytes.wrap(payload)), entry(1, 2)));
        log.checkReads("after an entry of 4 MiB");
        reopen(log);
    }

    @Test
    void aLongLogIsWrittenAtOnceAndRecoveredWhole() {
        new LogSizeChecks(newLog()).manyEntries();
    }

    @Test
    void aWriteOfManyLargeEntriesIsKept() {
        new LogSizeChecks(newLog()).manyBytes();
    }

    /** Uses real files, because the simulated file system would keep several copies on the heap. */
    @Test
    void aLargeLogIsRecoveredWhole(@TempDir Path onDisk) {
        Path usual = newDirectory();
        Path directory = usual.getFileSystem() instanceof CrashFileSystem ? onDisk : usual;
        LargeLog.check(() -> open(directory));
    }

    @Test
    void indexesAndTermsMayExceed32Bits() {
        new LogSizeChecks(newLog()).largeNumbers();
    }

    @Test
    void unusualVotesAndEmptyEntriesAreKept() {
        new LogSizeChecks(newLog()).unusualValues();
    }

    @Test
    void entriesOfEveryTypeAreKept() {
        new LogSizeChecks(newLog()).everyType();
    }

    @Test
    public final void aWriteThatLeavesAGapIsRefusedAndChangesNothing() {
        LogStoreUnderTest log = newLog();
        append(log, entries(1, 1, 3));
        LogStore store = log.store();
        assertThatThrownBy(
                        () -> store.write(LogWrite.append(entries(1, 5, 6))), "entries that leave a gap are rejected")
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(
                        () -> store.write(new LogWrite(new HardState(9, SELF), 1, entries(1, 3, 3))),
                        "entries that leave a gap after a truncation are rejected")
                .isInstanceOf(IllegalArgumentException.class);
        log.checkReads("after a write was rejected");
        log.runDiskLoop();
        reopen(log);
    }

    @Test
    public final void aClosedStoreTakesNoMoreWrites() {
        LogStoreUnderTest log = newLog();
        append(log, entries(1, 1, 1));
        log.close();
        log.close();
        CompletionStage<Void> late = log.store().write(LogWrite.append(entries(1, 2, 2)));
        CompletionStage<Void> lateReset = log.store().reset(new LogId(1, 9));
        log.runDiskLoop();
        assertThat(lateReset.toCompletableFuture())
                .as("a reset of a closed store completes with a failure")
                .isCompletedExceptionally();
        assertThat(late.toCompletableFuture())
                .as("a write to a closed store completes with a failure")
                .isCompletedExceptionally();
        var _ = log.open("after closing and opening");
    }

    @Test
    public final void aStoreOfAnotherServerOrGroupIsRefused() {
        Path directory = newDirectory();
        LogStoreUnderTest log = newLog(directory);
        append(log, entries(1, 1, 1));
        log.close();
        for (LogStore.Context stranger : List.of(
                new LogStore.Context(GroupId.DEFAULT, NodeId.of("n2"), new ManualEventLoop()),
                new LogStore.Context(GroupId.of("other"), SELF, new ManualEventLoop()))) {
            LogStore store = open(directory);
            String guarantee = "the log of " + SELF + " in " + GroupId.DEFAULT + " must not open as that of "
                    + stranger.self() + " in " + stranger.group();
            assertThatThrownBy(() -> store.recover(stranger), guarantee).isInstanceOf(StorageException.class);
            store.close();
        }
        var _ = log.open("after other owners were rejected");
    }

    @Test
    public final void randomHistoriesLeaveWhatAListWouldHold() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            RandomLogOperations.play(newLog(), seed, STEPS);
        }
    }

    @Test
    void aBrokenConnectionLosesNoAcknowledgedWrite() throws Exception {
        new LogConnectionChecks(this).run();
    }
}
