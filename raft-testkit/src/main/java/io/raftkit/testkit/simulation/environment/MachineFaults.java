package io.raftkit.testkit.simulation.environment;

import io.raftkit.error.StorageException;
import io.raftkit.model.Incarnation;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The injected faults of one machine: its disk may hang, be full, fail or contain corrupt data, its wall clock may
 * jump, and its monotonic clock may stand still. A new machine has none.
 */
public final class MachineFaults {
    /** An error of an injected fault, as opposed to a bug in the code under test. */
    static final class InjectedIOException extends IOException {
        private static final long serialVersionUID = 1;

        private InjectedIOException(String what) {
            super(what);
        }
    }

    /** Corrupt data on the disk. */
    public enum Corruption {
        /** No corruption. */
        NONE,
        /** A record in the middle of the log is corrupt. The log store finds this when it opens. */
        LOG,
        /** The latest snapshot is corrupt. Reading it fails just before its last byte. */
        SNAPSHOT,
        /** The latest snapshot is so corrupt that the snapshot store does not list it. */
        SNAPSHOT_UNREADABLE
    }

    private static final long HOUR_MILLIS = 3_600_000;
    private static final long NO_SYNC = Long.MAX_VALUE / 2;

    private final VirtualTime time;
    private final Set<Incarnation> droppedWrites = new HashSet<>();
    private long hungUntil;
    private boolean hangsForGood;
    private long fullUntil;
    private long logCapacity = Long.MAX_VALUE;
    private boolean syncFails;
    private boolean userStoreAffected;
    private double snapshotFailureRate;
    private SplittableRandom random = new SplittableRandom(0);
    private Corruption corruption = Corruption.NONE;
    private boolean wasCorrupted;
    private long wallClockOffsetMillis;
    private Runnable onBreakdown = () -> {};

    // Start and end of the machine's latest suspension, and the total duration of all earlier ones.
    private long suspendedAt;
    private long resumedAt;
    private long suspendedBefore;

    /** Creates a machine without faults. */
    public MachineFaults(VirtualTime time) {
        this.time = time;
    }

    /** No write becomes durable before {@code until}. */
    public void hang(long until) {
        hungUntil = until;
    }

    /** Sets whether the disk hangs permanently: no log write becomes durable, not even after {@link #heal}. */
    public void hangForGood(boolean hangs) {
        hangsForGood = hangs;
    }

    public boolean hangsForGood() {
        return hangsForGood;
    }

    /** The disk is full until {@code until}. */
    public void fill(long until) {
        fullUntil = until;
    }

    /** Gives the disk of a log store under test a fixed size, which {@link #heal} does not change. */
    public void limitLog(long bytes) {
        logCapacity = bytes;
    }

    /** The next sync fails. */
    public void failNextSync() {
        syncFails = true;
    }

    /** Corrupts data on the disk. */
    public void corrupt(Corruption now) {
        corruption = now;
        wasCorrupted |= now != Corruption.NONE;
    }

    /** The logs whose store reports a corrupt last write at each start, until its node announces the repair. */
    public Set<Incarnation> droppedWrites() {
        return droppedWrites;
    }

    /** Whether data on the disk was ever corrupted. */
    public boolean wasCorrupted() {
        return wasCorrupted;
    }

    /** Lets this share of all attempts to read or write a snapshot fail. */
    public void failSnapshots(double share, SplittableRandom source) {
        snapshotFailureRate = share;
        random = source;
    }

    /** Moves the wall clock. */
    public void stepClock(long millis) {
        wallClockOffsetMillis += millis;
    }

    /**
     * Creates the clocks of the next process. Each process gets a new random wall-clock error of up to an hour, to
     * which the jumps of {@link #stepClock} are added.
     */
    public LocalClock newClock(double rate, RandomGenerator source) {
        long base = source.nextLong() >> 8;
        long skew = source.nextLong(-HOUR_MILLIS, HOUR_MILLIS);
        long suspended = suspendedNanos();
        return new LocalClock(
                time, time.now(), base, rate, () -> suspendedNanos() - suspended, () -> skew + wallClockOffsetMillis);
    }

    /** The sum of all jumps of the wall clock. */
    public long wallClockOffsetMillis() {
        return wallClockOffsetMillis;
    }

    /** Suspends the machine until {@code until}. */
    public void suspend(long until) {
        if (time.now() >= resumedAt) {
            suspendedBefore += resumedAt - suspendedAt;
            suspendedAt = time.now();
        }
        resumedAt = Math.max(resumedAt, until);
    }

    /** Ends a suspension now. */
    public void resume() {
        resumedAt = Math.min(resumedAt, Math.max(suspendedAt, time.now()));
    }

    /** The time during which the machine has been suspended so far. */
    public long suspendedNanos() {
        return suspendedBefore + Math.min(time.now(), resumedAt) - suspendedAt;
    }

    /** Sets the task that runs after the node stopped or refused to start because of its disk. */
    public void onBreakdown(Runnable task) {
        onBreakdown = task;
    }

    /** Runs the {@link #onBreakdown} task: the node has stopped or refused to start because of its disk. */
    public void brokeDown() {
        onBreakdown.run();
    }

    /** Ends all faults of the disk, except {@link #hangForGood}. */
    public void heal() {
        hungUntil = 0;
        fullUntil = 0;
        syncFails = false;
        snapshotFailureRate = 0;
        corruption = Corruption.NONE;
    }

    /** A newer snapshot exists, so no node reads the corrupt one any more. */
    void snapshotReplaced() {
        if (isSnapshotCorrupt()) {
            corruption = Corruption.NONE;
        }
    }

    private boolean isSnapshotCorrupt() {
        return corruption == Corruption.SNAPSHOT || corruption == Corruption.SNAPSHOT_UNREADABLE;
    }

    /** Remaining nanoseconds during which no write becomes durable. */
    long remainingHang() {
        return hangsForGood ? Long.MAX_VALUE / 4 : hungUntil - time.now();
    }

    public Corruption corruption() {
        return corruption;
    }

    /** Whether the disk is full. */
    public boolean isFull() {
        return time.now() < fullUntil;
    }

    /** Runs a task of a store while its file system shows the current faults: no space, or a sync that fails. */
    void runOn(CrashFileSystem files, Runnable task) {
        boolean isFull = isFull();
        files.limit(isFull ? files.used() : logCapacity);
        files.failSyncAfter(syncFails ? 0 : NO_SYNC);
        long failedBefore = files.failedSyncs();
        try {
            task.run();
        } finally {
            boolean hasFailed = files.failedSyncs() > failedBefore && consumeSyncFailure();
            userStoreAffected |= isFull || hasFailed;
            files.limit(logCapacity);
            files.failSyncAfter(NO_SYNC);
        }
    }

    /**
     * A log store under test met a failing or full disk. It may report this with an exception of its own, which {@link
     * #explains} accepts from now on.
     */
    public void userStoreAffected() {
        userStoreAffected = true;
    }

    /** Undoes {@link #userStoreAffected()}, because the log store under test is being opened again. */
    public void userStoreOpened() {
        userStoreAffected = false;
    }

    /**
     * Returns whether this sync fails, and resets the fault: later syncs succeed, although the store must not rely on
     * them.
     */
    boolean consumeSyncFailure() {
        boolean fails = syncFails;
        syncFails = false;
        return fails;
    }

    /** Whether an attempt to write a snapshot may fail now. */
    public boolean mayFailSnapshots() {
        return snapshotFailureRate > 0 || isFull();
    }

    /** Decides whether this attempt to read or write a snapshot fails. */
    boolean snapshotFails() {
        return Draw.chance(random, snapshotFailureRate);
    }

    /** Returns true in half of all cases. */
    boolean coinFlip() {
        return random.nextBoolean();
    }

    /** Draws how many of {@code length} unsynced bytes survive a crash. */
    int survivingBytes(int length) {
        return random.nextInt(length + 1);
    }

    /** Creates the error of an injected fault. */
    static InjectedIOException injectedError(String what) {
        return new InjectedIOException(what);
    }

    /** Creates the exception of a log store that meets an injected fault. */
    static StorageException storageFailure(String what) {
        return new StorageException("injected disk fault: " + what, injectedError(what));
    }

    /**
     * Whether an injected disk fault explains why a node stopped. This is so if the fault is among the causes. It is
     * also so for any storage failure after a log store under test has met a full or failing disk, or while the latest
     * snapshot is corrupt.
     */
    public boolean explains(Throwable failure) {
        boolean isStorage = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InjectedIOException) {
                return true;
            }
            isStorage |= cause instanceof StorageException;
        }
        return isStorage && (userStoreAffected || isSnapshotCorrupt());
    }
}
