package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;
import static io.raftkit.testkit.contract.LogWorkload.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The checks of {@link SharedLogContract} and {@link DurableSharedLogContract} that concern several replicas. */
final class SharedLogChecks {
    private static final GroupId IDLE = GroupId.of("idle");
    private static final GroupId BUSY = GroupId.of("busy");
    private static final GroupId REMOVED = GroupId.of("removed");
    private static final List<GroupId> GROUPS = List.of(IDLE, BUSY, REMOVED, GroupId.of("fourth"));
    private static final int HISTORIES = 30;
    private static final int RESTARTS = 4;
    private static final int STEPS = 60;
    private static final int BUSY_ROUNDS = 30;
    private static final int ENTRIES_PER_ROUND = 10;

    /** The overhead in bytes that the check of disk usage allows for each entry. */
    private static final int RECORD_BYTES = 64;

    private final LogStoreContract contract;
    private final Function<Path, SharedLog> opener;
    private final SplittableRandom incarnations = new SplittableRandom(1);

    SharedLogChecks(LogStoreContract contract, Function<Path, SharedLog> opener) {
        this.contract = contract;
        this.opener = opener;
    }

    /** One replica of the shared log in {@code directory}; see {@link ReplicaBesideNeighbour}. */
    LogStore replicaIn(Path directory) {
        return new ReplicaBesideNeighbour(opener.apply(directory), incarnations.split());
    }

    private SharedLogUnderTest in(Path directory) {
        return new SharedLogUnderTest(() -> opener.apply(directory), incarnations.split());
    }

    void misuseIsRefused() {
        try (SharedLogUnderTest log = in(contract.newDirectory())) {
            log.open("a new store");
            SharedLog store = log.store();
            isRefused("open() of a group without a replica", () -> store.open(BUSY));
            isRefused("remove() of a group without a replica", () -> store.remove(BUSY));
            LogStoreUnderTest replica = log.create(BUSY);
            isRefused("create() of a group with a replica", () -> store.create(BUSY));
            isRefused("open() of an open replica", () -> store.open(BUSY));
            isRefused("remove() of an open replica", () -> store.remove(BUSY));
            LogWorkload.play(replica);
            assertThat(replica.isAllDurable())
                    .as("a refused call changes nothing")
                    .isTrue();
        }
    }

    private static void isRefused(String what, Runnable call) {
        assertThatThrownBy(call::run, what + " is refused")
                .as(what + " throws an IllegalStateException that names the group")
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(BUSY.toString());
    }

    void storesHaveIncarnationsOfTheirOwn() {
        try (SharedLogUnderTest one = in(contract.newDirectory());
                SharedLogUnderTest other = in(contract.newDirectory())) {
            assertThat(one.open("a new store"))
                    .as("every new store has an incarnation of its own")
                    .isNotEqualTo(other.open("another new store"));
        }
    }

    void closedAndRemovedReplicasStayAsTheyAre() {
        try (SharedLogUnderTest log = in(contract.newDirectory())) {
            log.open("a new store");
            playScript(log);
            log.reopen("after closing and opening");
            keepBusy(log, BUSY_ROUNDS);
            log.reopen("after a start at which only one replica was opened");
            log.checkAll("after a start at which only one replica was opened");
        }
    }

    /**
     * One replica is written once and closed, one is removed and created again, and one appends and compacts
     * repeatedly.
     */
    private static void playScript(SharedLogUnderTest log) {
        log.create(IDLE).write(new HardState(3, SELF), LogWrite.NO_TRUNCATION, entries(3, 1, 5));
        log.create(REMOVED).write(new HardState(2, SELF), LogWrite.NO_TRUNCATION, entries(2, 1, 20));
        log.create(BUSY);
        log.close(IDLE);
        keepBusy(log, BUSY_ROUNDS / 3);
        log.remove(REMOVED);
        keepBusy(log, BUSY_ROUNDS / 3);
        log.create(REMOVED).write(new HardState(1, null), LogWrite.NO_TRUNCATION, entries(1, 1, 2));
        keepBusy(log, BUSY_ROUNDS / 3);
    }

    private static void keepBusy(SharedLogUnderTest log, long rounds) {
        LogStoreUnderTest busy = log.replica(BUSY, "the busy replica");
        for (long round = 0; round < rounds && busy.isAllDurable(); round++) {
            LogId last = busy.current().last();
            long first = last.index() + 1;
            busy.write(
                    new HardState(1, SELF),
                    LogWrite.NO_TRUNCATION,
                    entries(1, first, last.index() + ENTRIES_PER_ROUND));
            log.runDiskLoop();
            if (last.index() > 0) {
                busy.perform(new LogOperation.Compact(last));
            }
        }
        log.runDiskLoop();
    }

    void randomHistoriesKeepReplicasApart() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SharedLogUnderTest log = in(contract.newDirectory());
            for (int start = 0; start < RESTARTS; start++) {
                String when = "seed " + seed + ", start " + start;
                try (log) {
                    log.openAll(when);
                    playRandomly(log, random, when, () -> true);
                }
            }
        }
    }

    private static void playRandomly(
            SharedLogUnderTest log, SplittableRandom random, String when, BooleanSupplier hasPower) {
        RandomLogOperations operations = new RandomLogOperations(random.split());
        for (int step = 0; step < STEPS && hasPower.getAsBoolean(); step++) {
            int drawn = random.nextInt(GROUPS.size());
            GroupId group = GROUPS.get(Math.max(drawn, random.nextInt(GROUPS.size())));
            int dice = random.nextInt(20);
            if (!log.groups().contains(group)) {
                log.create(group);
            } else if (dice == 0) {
                log.remove(group);
            } else if (dice == 1) {
                log.close(group);
            } else {
                LogStoreUnderTest replica = log.replica(group, when);
                var _ = replica.perform(operations.next(replica.current(), replica.floor()));
                if (random.nextBoolean()) {
                    log.runDiskLoop();
                }
                if (hasPower.getAsBoolean()) {
                    replica.checkReads(when + ", step " + step + ", replica of " + group);
                }
            }
        }
    }

    void randomHistoriesSurviveCrashes() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CrashFileSystem files = contract.emptyDisk();
            SharedLogUnderTest log = in(files.directory("store"));
            for (int crash = 0; crash < RESTARTS; crash++) {
                String when = "seed " + seed + ", before crash " + crash;
                files.powerOffAfter(random.nextInt(200));
                untilPowerFails(files, log, () -> {
                    log.open(when);
                    playRandomly(log, random, when, () -> !files.isPoweredOff());
                });
                files.crash(random);
            }
            log.openAll("seed " + seed + ", after the last crash");
            log.close();
        }
    }

    private static void untilPowerFails(CrashFileSystem files, SharedLogUnderTest log, Runnable work) {
        try {
            work.run();
        } catch (StorageException e) {
            if (!files.isPoweredOff()) {
                throw new AssertionError("a store must work without help after a crash, but this one throws " + e, e);
            }
        }
        files.powerOff();
        log.closeQuietly();
    }

    void everyCrashKeepsAllReplicas() {
        boolean isComplete = false;
        for (long cut = 0; !isComplete; cut++) {
            SplittableRandom random = new SplittableRandom(cut);
            isComplete = crashAt(cut, "no", CrashFileSystem::crashKeepingNothing);
            crashAt(cut, "every", CrashFileSystem::crashKeepingEverything);
            crashAt(cut, "some", files -> files.crash(random));
        }
    }

    /**
     * Runs {@link #playScript} with a power failure after {@code cut} disk changes, and checks the recovered store.
     * Returns whether the script finished before the power failed.
     */
    private boolean crashAt(long cut, String kept, Consumer<CrashFileSystem> crash) {
        CrashFileSystem files = contract.emptyDisk();
        SharedLogUnderTest log = in(files.directory("store"));
        files.powerOffAfter(cut);
        untilPowerFails(files, log, () -> {
            log.open("a new store");
            playScript(log);
        });
        boolean isComplete = files.changes() <= cut;
        crash.accept(files);
        String when = "after a crash at change " + cut + " that kept " + kept + " unsynced change";
        untilPowerFails(files, log, () -> {
            log.openAll(when);
            if (log.groups().contains(BUSY)) {
                keepBusy(log, BUSY_ROUNDS / 3);
            }
        });
        files.crashKeepingNothing();
        log.openAll(when + ", then writes and another crash");
        log.close();
        return isComplete;
    }

    void aFailedSyncFailsAllReplicas() {
        CrashFileSystem files = contract.emptyDisk();
        SharedLogUnderTest log = in(files.directory("store"));
        log.open("a new store");
        LogStoreUnderTest idle = log.create(IDLE);
        LogStoreUnderTest busy = log.create(BUSY);
        keepBusy(log, 1);
        // A store may survive the failed sync of a new file, which holds nothing yet.
        for (int round = 0; round < BUSY_ROUNDS && busy.failed().isEmpty(); round++) {
            files.failSyncAfter(0);
            keepBusy(log, 1);
            log.runDiskLoop();
        }
        assertThat(busy.failed()).as("writes whose sync failed").isNotEmpty();
        idle.write(new HardState(1, SELF), LogWrite.NO_TRUNCATION, List.of());
        log.runDiskLoop();
        assertThat(idle.failed())
                .as("after a sync failed, the later writes of all replicas fail")
                .hasSize(1);
        log.closeQuietly();
    }

    void anIdleReplicaDoesNotPinTheDisk(long spareBytes) {
        CrashFileSystem files = contract.emptyDisk();
        try (SharedLogUnderTest log = in(files.directory("store"))) {
            log.open("a new store");
            playScript(log);
            long entryBytes = LogWorkload.entry(1, 1).sizeBytes();
            long limit = 2 * 4 * ENTRIES_PER_ROUND * (entryBytes + RECORD_BYTES) + spareBytes;
            for (long written = 0; written < 4 * limit; written += ENTRIES_PER_ROUND * entryBytes) {
                keepBusy(log, 1);
                assertThat(files.used())
                        .as("with idle replicas and a busy one, the files have at most twice the live bytes plus "
                                + "spareBytes()")
                        .isLessThanOrEqualTo(limit);
            }
            log.reopen("after the space of old entries was freed");
            log.checkAll("after the space of old entries was freed");
        }
    }
}
