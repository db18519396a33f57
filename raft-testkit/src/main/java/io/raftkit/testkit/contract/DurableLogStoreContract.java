package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;
import static io.raftkit.testkit.contract.LogWorkload.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * The guarantees of a {@link LogStore} that keeps files, in addition to those of {@link LogStoreContract}: after a
 * crash at any change of the disk, or with a disk that fails, is full or corrupts data, every acknowledged write is
 * still there, or the store reports the damage.
 *
 * <p>The directories are in a {@link CrashFileSystem}. The store must access the {@link Path} that it is given through
 * {@link java.nio.file.Files} and {@link java.nio.channels.FileChannel}, and must not map files into memory.
 */
public abstract class DurableLogStoreContract extends LogStoreContract {
    private static final int HISTORIES = 150;
    private static final int CRASHES = 4;
    private static final int STEPS = 30;
    private static final int TORN = 4;
    private static final int MOST_FLIPS = 4_000;
    private static final int SIZES = 30;
    private static final int MOST_TIMERS = 20;

    /** For subclasses, which implement {@link #open}. */
    protected DurableLogStoreContract() {}

    /**
     * Whether writes wait while the disk is full, as they do in a {@link io.raftkit.spi.BlockingLogStore} whose log
     * throws {@link io.raftkit.spi.NoSpaceException}. If true, no write may fail for want of space. If false, the
     * default, a write may either wait or fail.
     */
    protected boolean waitsForSpace() {
        return false;
    }

    private CrashableLogStore newStore() {
        CrashableLogStore disk = new CrashableLogStore(this);
        disk.reopen("a new store");
        return disk;
    }

    /** The number of disk changes that opening a store, running {@link LogWorkload} and closing the store make. */
    private long changesOfTheScript() {
        CrashableLogStore disk = newStore();
        LogWorkload.play(disk.log());
        disk.log().close();
        assertThat(disk.files().changes())
                .as("changes that the store makes on the disk it is given. " + REAL_FILES)
                .isPositive();
        return disk.files().changes();
    }

    @Override
    List<String> gapsOfContract() {
        return List.of(LogStoreKillContract.NEEDED);
    }

    @Test
    public final void everythingAcknowledgedSurvivesACrashAtEveryChangeOfTheDisk() {
        long changes = changesOfTheScript();
        for (long cut = 0; cut <= changes; cut++) {
            for (int variant = -2; variant < TORN; variant++) {
                cutAndRecover(cut, variant);
            }
        }
    }

    private void cutAndRecover(long cut, int variant) {
        CrashableLogStore disk = new CrashableLogStore(this);
        disk.files().powerOffAfter(cut);
        if (disk.open("a new store")) {
            LogWorkload.play(disk.log());
            CrashableLogStore.closeQuietly(disk.log().store());
        }
        SplittableRandom random = new SplittableRandom(cut * TORN + variant);
        String left = switch (variant) {
            case -2 -> "that kept no unsynced change";
            case -1 -> "that kept every unsynced change, as when the process is killed";
            default -> "that kept some unsynced changes (" + variant + ")";
        };
        disk.crash(files -> {
            switch (variant) {
                case -2 -> files.crashKeepingNothing();
                case -1 -> files.crashKeepingEverything();
                default -> files.crash(random);
            }
        });
        String when = "after a crash at change " + cut + " " + left;
        disk.reopen(when);
        disk.log().checkReads(when);
        checkUsable(disk, when);
    }

    /** Checks that a recovered store accepts writes and survives another crash. */
    private static void checkUsable(CrashableLogStore disk, String when) {
        LogId last = disk.log().current().last();
        long term = Math.max(disk.log().current().hardState().term(), last.term()) + 1;
        disk.log()
                .write(
                        new HardState(term, SELF),
                        LogWrite.NO_TRUNCATION,
                        entries(term, last.index() + 1, last.index() + 2));
        disk.log().runDiskLoop();
        assertThat(disk.log().isAllDurable())
                .as(when + ": the store takes writes")
                .isTrue();
        disk.crash(CrashFileSystem::crashKeepingNothing);
        disk.reopen(when + ", then writes and another crash");
        disk.log().close();
        disk.reopen(when + ", then writes, another crash, closing and opening");
        disk.log().close();
    }

    /**
     * Whatever recovery returns must be durable: a node acknowledges recovered entries without writing them again, and
     * relies on its recovered vote.
     */
    @Test
    void recoveredDataIsDurableAfterAKill() {
        long changes = changesOfTheScript();
        for (long cut = 0; cut <= changes; cut++) {
            CrashableLogStore disk = new CrashableLogStore(this);
            disk.files().powerOffAfter(cut);
            if (disk.open("a new store")) {
                LogWorkload.play(disk.log());
            }
            String when = "after the process was killed at change " + cut;
            disk.crash(CrashFileSystem::kill);
            disk.reopen(when);
            disk.crash(CrashFileSystem::crashKeepingNothing);
            disk.reopen(when + ", the log was opened, and the power failed: recovered data must be durable");
            disk.log().close();
        }
    }

    @Test
    public final void randomHistoriesSurviveCrashAfterCrash() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RandomLogOperations operations = new RandomLogOperations(random.split());
            CrashableLogStore disk = new CrashableLogStore(this);
            for (int crash = 0; crash < CRASHES; crash++) {
                String when = "seed " + seed + ", crash " + crash;
                disk.files().powerOffAfter(random.nextInt(120));
                if (disk.open(when)) {
                    runWorkload(disk, operations, random, when);
                }
                disk.crash(files -> files.crash(random));
            }
            disk.reopen("seed " + seed + ", after the last crash");
            disk.log().close();
        }
    }

    private static void runWorkload(
            CrashableLogStore disk, RandomLogOperations operations, SplittableRandom random, String when) {
        for (int step = 0; step < STEPS && !disk.files().isPoweredOff(); step++) {
            LogOperation next = operations.next(disk.log().current(), disk.log().floor());
            if (next instanceof LogOperation.Compact) {
                disk.log().runDiskLoop();
            }
            var _ = disk.log().perform(next);
            if (random.nextInt(3) > 0) {
                disk.log().runDiskLoop();
            }
        }
        disk.log().checkOrder();
        if (!disk.files().isPoweredOff()) {
            disk.log().checkReads(when);
        }
    }

    @Test
    public final void afterASyncThatFailedNothingIsEverReportedDurable() {
        CrashableLogStore whole = newStore();
        long opening = whole.files().syncs();
        LogWorkload.play(whole.log());
        whole.log().close();
        assertThat(whole.files().syncs()).as("syncs that the store makes").isGreaterThan(opening + 2);
        for (long number = 0; number < whole.files().syncs() - opening; number++) {
            failSync(number);
        }
    }

    private void failSync(long number) {
        CrashableLogStore disk = newStore();
        disk.files().failSyncAfter(number);
        LogWorkload.playUntil(disk.log(), () -> disk.files().failedSyncs() > 0);
        List<CompletionStage<Void>> late = new ArrayList<>();
        if (!disk.log().isAllDurable()) {
            LogId last = disk.log().current().last();
            late.add(disk.log().write(null, LogWrite.NO_TRUNCATION, entries(9, last.index() + 1, last.index() + 1)));
            late.add(disk.log().perform(new LogOperation.Reset(new LogId(9, 500))));
            disk.log().runDiskLoop();
        }
        String when = "after sync " + number + " failed, and a crash";
        assertThat(late)
                .as("after a sync failed, every later write fails: the operating system may have dropped the data, "
                        + "so a retry cannot make it durable. It may wait if the sync was that of a new file")
                .noneMatch(CrashableLogStore::isDurable);
        assertThat(disk.log().failed())
                .as("after a sync failed, writes fail with a StorageException")
                .allSatisfy(stage -> assertThatThrownBy(stage::join).hasCauseInstanceOf(StorageException.class));
        disk.log().loop().passTime();
        disk.crash(CrashFileSystem::crashKeepingNothing);
        disk.reopen(when);
        checkUsable(disk, when);
    }

    /**
     * After a failed sync, the operating system may count the lost data as written: it can be read, but is not on the
     * disk, and a later sync does not write it.
     */
    @Test
    void whatASyncHasLostIsWrittenAgainWhenTheStoreIsOpened() {
        CrashableLogStore whole = newStore();
        LogWorkload.play(whole.log());
        whole.log().close();
        for (long number = 0; number < whole.files().syncs(); number++) {
            failSyncThenPower(number, 1);
            failSyncThenPower(number, LogWorkload.STEPS_OF_ANOTHER_TERM);
        }
    }

    private void failSyncThenPower(long number, int steps) {
        CrashableLogStore disk = new CrashableLogStore(this);
        disk.files().failSyncAfter(number);
        playUntilASyncFails(disk);
        String when = "after sync " + number + " failed and the process was killed";
        disk.crash(CrashFileSystem::kill);
        disk.reopen(when);
        LogWorkload.playOn(disk.log(), steps);
        assertThat(disk.log().isAllDurable())
                .as(when + ": the store takes writes")
                .isTrue();
        disk.crash(CrashFileSystem::crashKeepingNothing);
        when += ", the store was opened and written to, and the power failed";
        disk.reopen(when);
        checkUsable(disk, when);
    }

    private static void playUntilASyncFails(CrashableLogStore disk) {
        try {
            disk.log().open("a new store");
            LogWorkload.playUntil(disk.log(), () -> disk.files().failedSyncs() > 0);
        } catch (StorageException e) {
            assertThat(disk.files().failedSyncs())
                    .as("syncs that failed while the store was created: " + e)
                    .isPositive();
        }
    }

    @Test
    public final void aFullDiskLosesNothingThatWasAcknowledged() {
        CrashableLogStore whole = newStore();
        long empty = whole.files().used();
        LogWorkload.play(whole.log());
        whole.log().close();
        long most = whole.files().used() + 4 * empty;
        long step = Math.max(1, (most - empty) / 100);
        for (long limit = empty; limit <= most; limit += step) {
            long seed = limit;
            fill(limit, CrashFileSystem::crashKeepingEverything);
            fill(limit, CrashFileSystem::crashKeepingNothing);
            fill(limit, files -> files.crash(new SplittableRandom(seed)));
        }
    }

    @Test
    public final void aWriteThatFindsNoRoomFailsOrWaitsForItAndSaysSo() {
        CrashableLogStore whole = newStore();
        long empty = whole.files().used();
        LogWorkload.play(whole.log());
        long most = whole.files().used();
        whole.log().close();
        int full = 0;
        for (long limit = empty; limit < most; limit += Math.max(1, (most - empty) / SIZES)) {
            CrashableLogStore disk = newStore();
            disk.files().limit(limit);
            LogWorkload.playUntil(
                    disk.log(),
                    () -> !disk.log().waiting().isEmpty()
                            || !disk.log().failed().isEmpty());
            if (!disk.log().isAllDurable()) {
                String when = "the disk is full at " + limit + " bytes";
                if (waitsForSpace()) {
                    assertThat(disk.log().failed())
                            .as(when + ": waitsForSpace() is true, so writes wait for space and none fails")
                            .isEmpty();
                }
                checkWritesOnAFullDisk(disk, when);
                full++;
            }
        }
        assertThat(full)
                .as("disk sizes with which the workload filled the disk")
                .isPositive();
    }

    /** Writes that find no room must either fail with a StorageException, or wait and complete when there is room. */
    private static void checkWritesOnAFullDisk(CrashableLogStore disk, String when) {
        if (disk.log().failed().isEmpty()) {
            checkWaitingWrites(disk, when);
            return;
        }
        assertThat(disk.log().waiting())
                .as(when + ": once a write has failed, all later writes fail too")
                .isEmpty();
        assertThat(disk.log().failed())
                .as(when + ": a write that finds no room fails with a StorageException")
                .allSatisfy(stage -> assertThat(stage.handle((done, failure) -> failure))
                        .isCompletedWithValueMatching(failure -> failure instanceof StorageException));
    }

    private static void checkWaitingWrites(CrashableLogStore disk, String when) {
        assertThat(disk.log().isReportedFull())
                .as(when
                        + " and writes wait: the store must report it to its DiskListener, or operators "
                        + "cannot tell why")
                .isTrue();
        disk.files().limit(Long.MAX_VALUE);
        for (int i = 0; i < MOST_TIMERS && !disk.log().waiting().isEmpty(); i++) {
            disk.log().loop().passTime();
        }
        assertThat(disk.log().isAllDurable())
                .as(when + ": waiting writes become durable when there is room again")
                .isTrue();
        disk.log().loop().passTime();
        assertThat(disk.log().isReportedFull())
                .as(when + ": the store reports to its DiskListener that there is room again")
                .isFalse();
        disk.crash(CrashFileSystem::crashKeepingNothing);
        disk.reopen(when + ", then there was room, and a crash");
        disk.log().close();
    }

    private void fill(long limit, Consumer<CrashFileSystem> how) {
        CrashableLogStore disk = newStore();
        disk.files().limit(limit);
        LogWorkload.play(disk.log());
        CrashableLogStore.closeQuietly(disk.log().store());
        disk.files().limit(Long.MAX_VALUE);
        String when = "after the disk was full at " + limit + " bytes, and then there was room again";
        disk.crash(how);
        disk.reopen(when);
        checkUsable(disk, when);
    }

    @Test
    public final void aFlippedBitInAClosedStoreIsReportedOrHarmless() {
        CrashableLogStore disk = newStore();
        LogWorkload.play(disk.log());
        disk.log().close();
        LogModel intact = disk.log().current();
        long floor = disk.log().floor();
        SplittableRandom random = new SplittableRandom(1);
        List<Path> paths = disk.paths();
        long bytes = disk.files().used();
        long stride = Math.max(1, bytes / MOST_FLIPS);
        for (Path file : paths) {
            for (long at = random.nextLong(stride);
                    at < CrashableLogStore.size(file);
                    at += 1 + random.nextLong(2 * stride - 1)) {
                flip(disk, file, 8 * at + random.nextInt(8), intact.from(floor));
            }
        }
    }

    /** Flips a bit in a copy of the files, so that the next check starts with intact ones. */
    private void flip(CrashableLogStore original, Path file, long bit, LogModel intact) {
        CrashableLogStore disk = original.copy();
        disk.files().flip(disk.directory().resolve(file.getFileName().toString()), bit);
        String when = "bit " + bit % 8 + " of byte " + bit / 8 + " of " + file.getFileName() + " was flipped";
        try {
            checkFlipped(open(disk.directory()), intact, when);
        } catch (RuntimeException e) {
            assertThat(e)
                    .as(when + ": the store throws a StorageException that describes the damage")
                    .isInstanceOf(StorageException.class)
                    .hasMessageMatching("(?s).+");
        }
    }

    private static void checkFlipped(LogStore store, LogModel intact, String when) {
        try {
            RecoveredLog recovered = store.recover(new LogStore.Context(GroupId.DEFAULT, SELF, new ManualEventLoop()));
            LogModel found = LogModel.read(store, recovered, when);
            String finding = when + ", and the store has reported nothing. It returns corrupt data, or mistakes it "
                    + "for a torn write and truncates the log";
            EntryComparison.checkEqual(
                    finding, intact.entries(), found.after(intact.base().index()));
            boolean isSame = found.base().index() <= intact.base().index()
                    && found.last().index() >= intact.base().index()
                    && found.from(intact.base().index()).equals(intact);
            assertThat(isSame)
                    .as(finding + ": expected " + intact + ", found " + found)
                    .isTrue();
        } finally {
            CrashableLogStore.closeQuietly(store);
        }
    }

    @Test
    public final void anEntryThatRotsWhileTheStoreIsOpenIsNeverGivenOut() {
        CrashableLogStore disk = newStore();
        disk.log().write(new HardState(1, SELF), LogWrite.NO_TRUNCATION, entries(1, 1, 20));
        disk.log().runDiskLoop();
        SplittableRandom random = new SplittableRandom(2);
        for (Path file : disk.paths()) {
            for (long at = 0; at < Math.min(CrashableLogStore.size(file), MOST_FLIPS); at++) {
                long bit = 8 * at + random.nextInt(8);
                disk.files().flip(file, bit);
                try {
                    disk.log().checkReads("byte " + at + " of " + file.getFileName() + " is corrupt");
                } catch (StorageException e) {
                    assertThat(e.getMessage())
                            .as("the exception says what is damaged")
                            .isNotBlank();
                }
                disk.files().flip(file, bit);
            }
        }
        disk.log().close();
    }

    @Test
    void writeAndResetDoNotWaitForTheDisk() {
        new LogDiskChecks(this).writesDoNotWaitForTheDisk();
    }

    @Test
    void queuedWritesSurviveAPowerFailureAfterClose() {
        new LogDiskChecks(this).closingSyncs();
    }

    @Test
    void aClosedStoreHasNoOpenFiles() {
        new LogDiskChecks(this).closingReleasesAllFiles();
    }

    @Test
    void aDamagedLogThatIsRefusedStaysAsItIs() {
        new LogDiskChecks(this).aDamagedLogStaysAsItIs();
    }

    @Test
    void aStoreThatKeepsFilesSaysThatItIsDurable() {
        try (LogStore store = newStore().log().store()) {
            assertThat(store.isDurable())
                    .as("isDurable(): if it is false, a node compacts the log behind snapshots in memory")
                    .isTrue();
        }
    }

    @Test
    public final void aDirectoryIsForOneStoreAtATime() {
        CrashableLogStore disk = newStore();
        LogStoreUnderTest second = new LogStoreUnderTest(() -> open(disk.directory()));
        assertThatThrownBy(
                        () -> second.open("while another store uses the directory"),
                        "a second store in the same directory is rejected: two writers would destroy each other's log")
                .isInstanceOf(StorageException.class);
        second.closeQuietly();
        disk.log().write(new HardState(1, SELF), LogWrite.NO_TRUNCATION, entries(1, 1, 2));
        disk.log().runDiskLoop();
        disk.crash(CrashFileSystem::crashKeepingEverything);
        disk.reopen("after a crash, which releases the lock on the directory");
        disk.log().close();
        disk.reopen("after closing, which releases the lock on the directory");
        disk.log().close();
    }
}
