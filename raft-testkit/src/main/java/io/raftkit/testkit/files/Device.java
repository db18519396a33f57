package io.raftkit.testkit.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The simulated disk: its power, capacity and failures. All files are guarded by its monitor. */
final class Device {
    private static final long NEVER = Long.MAX_VALUE;

    private final boolean isLikeWindows;

    /** The file of each open channel. */
    private final List<Inode> openFiles = new ArrayList<>();

    private long changes;
    private long powerOffAt = NEVER;
    private long syncs;
    private long failedSyncs;
    private long failingSync = NEVER;
    private long limit = Long.MAX_VALUE;
    private boolean off;
    private long restarts;

    /** A change that a power failure may interrupt. */
    interface Change {
        void make();
    }

    Device(boolean isLikeWindows) {
        this.isLikeWindows = isLikeWindows;
    }

    boolean isLikeWindows() {
        return isLikeWindows;
    }

    List<Inode> openFiles() {
        return openFiles;
    }

    long changes() {
        return changes;
    }

    long syncs() {
        return syncs;
    }

    long failedSyncs() {
        return failedSyncs;
    }

    boolean isOff() {
        return off;
    }

    /** The number of restarts; channels opened before the last one are broken. */
    long restarts() {
        return restarts;
    }

    void powerOffAfter(long count) {
        powerOffAt = changes + count;
    }

    void powerOff() {
        off = true;
    }

    void restart() {
        off = false;
        powerOffAt = NEVER;
        failingSync = NEVER;
        restarts++;
        openFiles.clear();
    }

    void failSyncAfter(long count) {
        failingSync = syncs + count;
    }

    void limit(long bytes) {
        limit = bytes;
    }

    long limit() {
        return limit;
    }

    /** Throws if the power is off. */
    void check() throws IOException {
        if (off) {
            throw new IOException("the power is off");
        }
    }

    /** Makes a change. If the power fails during it, the {@link CrashOutcome} decides whether it survives. */
    void change(Change change) throws IOException {
        check();
        change.make();
        failIfDue();
    }

    /**
     * Runs {@code success}, or runs {@code failure} and throws if this sync is set to fail. If the power fails first,
     * runs neither and throws.
     */
    void sync(Change success, Change failure) throws IOException {
        check();
        failIfDue();
        if (syncs++ == failingSync) {
            failedSyncs++;
            failure.make();
            throw new IOException("Input/output error");
        }
        success.make();
    }

    private void failIfDue() throws IOException {
        if (changes++ == powerOffAt) {
            off = true;
            throw new IOException("the power has failed");
        }
    }
}
