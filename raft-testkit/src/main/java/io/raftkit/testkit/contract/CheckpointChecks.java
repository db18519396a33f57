package io.raftkit.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.model.Bytes;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Checks a snapshot store that is a {@link CheckpointStore}. */
final class CheckpointChecks {
    private static final Guarantee KEPT = new Guarantee("openCheckpoint() returns the last checkpoint that was saved");
    private static final Guarantee ATOMIC = new Guarantee("saveCheckpoint() is atomic and durable");
    private static final Guarantee APART = new Guarantee("the checkpoint and the snapshots do not affect each other");
    private static final Guarantee DELETED = new Guarantee("openCheckpoint() is empty if there is no checkpoint");

    private static final Bytes OLD = Bytes.utf8("the old checkpoint");
    private static final Bytes NEW = Bytes.utf8("the new one");
    private static final int LARGE_BYTES = SnapshotWriterProcess.UNFINISHED_BYTES;

    private final ClaimingContract test;

    CheckpointChecks(ClaimingContract test) {
        this.test = test;
    }

    /** Saves a checkpoint, and skips the test if the store keeps none: a wrapper may have such a store inside. */
    static void assumeCheckpoints(SnapshotStore store) throws IOException {
        assumeTrue(store instanceof CheckpointStore, "the store is not a CheckpointStore");
        DELETED.check(read(store).isEmpty(), "A new store has one");
        save(store, OLD::writeTo);
        assumeTrue(read(store).isPresent(), "saveCheckpoint() has no effect, so a new version replays the log");
    }

    void run() throws IOException {
        assumeCheckpoints(test.opened);
        APART.check(test.opened.latest().isEmpty(), "latest() returns the checkpoint");
        for (Bytes content : List.of(ExpectedSnapshot.state(LARGE_BYTES, 1), OLD)) {
            save(test.opened, content::writeTo);
            checkAcrossRestart(KEPT, "After saveCheckpoint()", content);
        }
        checkFailedSave();
        for (int index = 1; index <= 3; index++) {
            ExpectedSnapshot.take(test.opened, index, 10);
        }
        test.opened.deleteBefore(4);
        checkAcrossRestart(APART, "After snapshots were taken and deleted", NEW);
        checkDeletion();
    }

    private void checkFailedSave() throws IOException {
        try {
            save(test.opened, target -> {
                ExpectedSnapshot.state(LARGE_BYTES, 2).writeTo(target);
                throw new IOException("the time for the checkpoint has run out");
            });
            throw ATOMIC.violated("It returns although its content threw an exception");
        } catch (IOException | RuntimeException expected) {
            checkAcrossRestart(ATOMIC, "After the content threw an exception", OLD);
        }
        save(test.opened, NEW::writeTo);
        checkAcrossRestart(KEPT, "After a failed and a successful save", NEW);
    }

    private void checkDeletion() throws IOException {
        ExpectedSnapshot snapshot = ExpectedSnapshot.take(test.opened, 10, 100);
        CheckpointStore store = (CheckpointStore) test.opened;
        store.setCheckpointAside();
        DELETED.check(read(test.opened).isEmpty(), "There is one after setCheckpointAside()");
        store.saveCheckpoint(OLD::writeTo);
        store.deleteCheckpoint();
        store.deleteCheckpoint();
        DELETED.check(read(test.opened).isEmpty(), "There is one after deleteCheckpoint()");
        snapshot.checkLatest(APART, test.opened);
        ExpectedSnapshot.take(test.opened, 20, 100);
        test.reopen();
        DELETED.check(read(test.opened).isEmpty(), "A deleted one is back after a snapshot and a restart");
    }

    private void checkAcrossRestart(Guarantee guarantee, String when, Bytes expected) throws IOException {
        guarantee.checkEqual(when, expected, read(test.opened).orElse(Bytes.EMPTY));
        test.reopen();
        guarantee.checkEqual(
                when + ", and a restart", expected, read(test.opened).orElse(Bytes.EMPTY));
    }

    /** Cuts the power after {@code changes} file operations of a save. Returns whether that has interrupted it. */
    static boolean cutPower(DirectorySnapshotStoreContract contract, long changes, long seed) throws IOException {
        CrashFileSystem files = contract.emptyDisk();
        Path directory = files.directory("snapshots");
        boolean isSaved = false;
        try (SnapshotStore store = contract.claimed(contract.open(directory))) {
            save(store, OLD::writeTo);
            files.powerOffAfter(changes);
            save(store, NEW::writeTo);
            isSaved = true;
        } catch (IOException | RuntimeException e) {
            if (!files.isPoweredOff()) {
                throw ATOMIC.violated("The store fails although the disk works", e);
            }
        }
        if (seed == 0) {
            files.crashKeepingNothing();
        } else {
            files.crash(new SplittableRandom(seed * 1_000_003 + changes));
        }
        try (SnapshotStore store = contract.claimed(contract.open(directory))) {
            String when = "After a power failure at change " + changes + ", seed " + seed;
            checkAfterCrash(store, when, isSaved ? List.of(NEW) : List.of(OLD, NEW));
        }
        return !isSaved;
    }

    /** Checks that the checkpoint is one of those {@code allowed}, and that it can be replaced. */
    static void checkAfterCrash(SnapshotStore store, String when, List<Bytes> allowed) throws IOException {
        Bytes found = read(store).orElse(Bytes.EMPTY);
        if (!allowed.contains(found)) {
            ATOMIC.checkEqual(when, allowed.getFirst(), found);
        }
        Bytes next = Bytes.utf8("next");
        save(store, next::writeTo);
        KEPT.checkEqual(when + ", and another save", next, read(store).orElse(Bytes.EMPTY));
    }

    static void save(SnapshotStore store, Capture content) throws IOException {
        ((CheckpointStore) store).saveCheckpoint(content);
    }

    private static Optional<Bytes> read(SnapshotStore store) throws IOException {
        try (InputStream source = ((CheckpointStore) store).openCheckpoint().orElse(null)) {
            return source == null ? Optional.empty() : Optional.of(Bytes.wrap(source.readAllBytes()));
        }
    }
}
