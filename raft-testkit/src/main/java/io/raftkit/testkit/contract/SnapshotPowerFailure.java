package io.raftkit.testkit.contract;

import io.raftkit.error.StorageException;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Works with a snapshot store on a file system whose power fails after a given number of changes, then opens the store
 * again and checks the snapshots that it finds.
 */
abstract class SnapshotPowerFailure {
    private final Guarantee guarantee;
    private final DirectorySnapshotStoreContract contract;
    private final CrashFileSystem files;
    private final Path directory;

    private SnapshotPowerFailure(Guarantee guarantee, DirectorySnapshotStoreContract contract) {
        this.guarantee = guarantee;
        this.contract = contract;
        this.files = contract.emptyDisk();
        this.directory = files.directory("node").resolve("snapshots");
    }

    /** Opens and claims the store, before or after the power failure. */
    final SnapshotStore open() throws IOException {
        return contract.claimed(contract.open(directory));
    }

    /**
     * Cuts the power after {@code changes} changes to the file system. {@code seed} decides which changes that were not
     * durable survive; none survives with seed 0.
     *
     * @return whether the power failed before all work was done
     */
    final boolean after(long changes, long seed) {
        files.powerOffAfter(changes);
        workUntil(files::isPoweredOff);
        boolean hasFailed = files.isPoweredOff();
        if (seed == 0) {
            files.crashKeepingNothing();
        } else {
            files.crash(new SplittableRandom(seed * 1_000_003 + changes));
        }
        checkAfter("power cut after " + changes + " changes, seed " + seed);
        return hasFailed;
    }

    /**
     * Lets {@code syncs} syncs succeed and one fail, and cuts the power when the work has ended.
     *
     * @return whether a sync failed
     */
    final boolean afterFailedSync(long syncs) {
        files.failSyncAfter(syncs);
        workUntil(() -> files.failedSyncs() > 0);
        files.crashKeepingNothing();
        checkAfter("sync " + syncs + " failed, then the power");
        return files.failedSyncs() > 0;
    }

    /** Runs {@link #work} on a disk with a capacity of {@code bytes}, and cuts the power when the work has ended. */
    final void afterFullDisk(long bytes) {
        files.limit(bytes);
        workUntil(() -> true);
        files.limit(Long.MAX_VALUE);
        files.crashKeepingNothing();
        checkAfter("the disk was full at " + bytes + " bytes, then the power failed");
    }

    private void workUntil(BooleanSupplier hasDiskFailed) {
        try {
            work();
        } catch (IOException | StorageException | AssertionError e) {
            if (!hasDiskFailed.getAsBoolean()) {
                throw guarantee.violated("The store fails although the disk works", e);
            }
        }
    }

    private void checkAfter(String fault) {
        Guarantee afterFault = new Guarantee(guarantee.text() + " (" + fault + ")");
        try (SnapshotStore store = open()) {
            check(afterFault, store);
        } catch (IOException | StorageException e) {
            throw afterFault.violated("After the power failure, the store cannot be opened or used", e);
        }
    }

    /** Runs the workload until it ends or the store fails, and records its progress in fields for {@link #check}. */
    abstract void work() throws IOException;

    /** Checks the store that was opened after the power failure. */
    abstract void check(Guarantee guarantee, SnapshotStore store) throws IOException;

    /** Takes three snapshots, one after the other. */
    static final class WhileTaking extends SnapshotPowerFailure {
        private static final int LENGTH = 1500;

        private @Nullable ExpectedSnapshot committed;
        private @Nullable ExpectedSnapshot attempted;

        WhileTaking(Guarantee guarantee, DirectorySnapshotStoreContract contract) {
            super(guarantee, contract);
        }

        @Override
        void work() throws IOException {
            try (SnapshotStore store = open()) {
                for (int index = 10; index <= 30; index += 10) {
                    take(store, index);
                }
            }
        }

        private void take(SnapshotStore store, int index) throws IOException {
            try (SnapshotStore.Writer writer = store.begin(ExpectedSnapshot.metadata(index))) {
                try (OutputStream output = writer.output()) {
                    ExpectedSnapshot.state(LENGTH, index).writeTo(output);
                }
                attempted = ExpectedSnapshot.expected(index, LENGTH);
                writer.commit();
                committed = attempted;
            }
        }

        @Override
        void check(Guarantee guarantee, SnapshotStore store) {
            checkLatest(guarantee, store, latest(guarantee, store));
            ExpectedSnapshot next = ExpectedSnapshot.take(store, 40, LENGTH);
            next.checkReadable(guarantee, store);
        }

        private static Optional<Snapshot> latest(Guarantee guarantee, SnapshotStore store) {
            try {
                return store.latest();
            } catch (IOException | RuntimeException e) {
                throw guarantee.violated("latest() fails", e);
            }
        }

        private void checkLatest(Guarantee guarantee, SnapshotStore store, Optional<Snapshot> latest) {
            if (latest.isEmpty()) {
                guarantee.check(committed == null, "The store is empty, but this snapshot was committed: " + committed);
                return;
            }
            for (ExpectedSnapshot each : new @Nullable ExpectedSnapshot[] {committed, attempted}) {
                if (each != null && each.snapshot().equals(latest.get())) {
                    each.checkReadable(guarantee, store);
                    return;
                }
            }
            throw guarantee.violated("latest() returns " + latest + ". Expected the last committed snapshot, "
                    + committed + ", or the one that was being committed, " + attempted);
        }
    }

    /** Takes a snapshot, then receives a newer one, and reopens the store in the middle of that transfer. */
    static final class WhileReceiving extends SnapshotPowerFailure {
        private static final int LENGTH = 200_000;
        private static final int PIECE = 60_000;

        private final ExpectedSnapshot own = ExpectedSnapshot.expected(10, 100);
        private final ExpectedSnapshot sent = ExpectedSnapshot.expected(20, LENGTH);
        private boolean isTaken;
        private boolean isCommitted;

        WhileReceiving(Guarantee guarantee, DirectorySnapshotStoreContract contract) {
            super(guarantee, contract);
        }

        @Override
        void work() throws IOException {
            try (SnapshotStore store = open()) {
                ExpectedSnapshot.take(store, ExpectedSnapshot.metadata(10), own.state());
                isTaken = true;
                try (SnapshotStore.Partial partial = store.receive(sent.snapshot())) {
                    partial.append(sent.state().slice(0, PIECE));
                    partial.append(sent.state().slice(PIECE, PIECE));
                }
            }
            try (SnapshotStore store = open();
                    SnapshotStore.Partial partial = store.receive(sent.snapshot())) {
                ReceivingContract.append(partial, sent.state(), PIECE);
                partial.commit();
                isCommitted = true;
            }
        }

        @Override
        void check(Guarantee guarantee, SnapshotStore store) throws IOException {
            checkLatest(guarantee, store);
            try (SnapshotStore.Partial partial = store.receive(sent.snapshot())) {
                ReceivingContract.append(partial, sent.state(), PIECE);
                partial.commit();
            }
            guarantee.check(
                    store.latest().filter(sent.snapshot()::equals).isPresent(),
                    "The rest of the snapshot was received and committed after that, but latest() returns "
                            + store.latest());
            sent.checkReadable(guarantee, store);
        }

        private void checkLatest(Guarantee guarantee, SnapshotStore store) throws IOException {
            Optional<Snapshot> latest = store.latest();
            if (latest.filter(sent.snapshot()::equals).isPresent()) {
                sent.checkReadable(guarantee, store);
            } else if (latest.filter(own.snapshot()::equals).isPresent()) {
                guarantee.check(!isCommitted, "The received snapshot was committed, and is gone");
                own.checkReadable(guarantee, store);
            } else {
                guarantee.check(
                        latest.isEmpty() && !isTaken,
                        "latest() returns " + latest + ". Expected the earlier snapshot, " + own
                                + ", or the received one, " + sent);
            }
        }
    }
}
