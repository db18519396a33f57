package io.raftkit.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guarantees that a node needs of a {@link SnapshotStore} that keeps files in a directory: those of {@link
 * SnapshotStoreContract}, and that no snapshot is lost or wrong after the process was killed, the power failed, or a
 * file was damaged.
 */
public abstract class DirectorySnapshotStoreContract extends SnapshotStoreContract {
    private static final Guarantee CRASH = new Guarantee(
            "a process that is killed at any moment leaves the earlier snapshots, with or without the new one");
    private static final Guarantee POWER = new Guarantee("after a power failure at any moment, the latest snapshot "
            + "is the last committed one or the one that was being committed");
    private static final Guarantee DAMAGE =
            new Guarantee("the store detects a damaged file and never returns its bytes as a state");
    private static final Guarantee RECEIVING =
            new Guarantee("after a power failure while a snapshot is received, the latest snapshot is the earlier or "
                    + "the received one, and receiving can continue");
    private static final Guarantee CLEANS_UP =
            new Guarantee("the next snapshot deletes the files that an interrupted one left behind");
    private static final Guarantee LOCKED =
            new Guarantee("claim() locks the directory, and throws a StorageException if it is locked");
    private static final Guarantee DURABLE = new Guarantee("a store that keeps files says that it is durable");
    private static final Guarantee RELEASES = new Guarantee("close() releases all resources");
    private static final Guarantee FAILING =
            new Guarantee("if commit() returns, the snapshot is durable, even if a sync fails or the disk is full");

    private static final int SEEDS = 4;
    private static final int VERIFIED_EVERY = 13;

    @TempDir
    private Path temporary;

    private @Nullable Path imitated;

    /** Creates a store in {@code directory}, which may not exist yet; the test calls its {@code claim}. */
    protected abstract SnapshotStore open(Path directory) throws IOException;

    /**
     * The maximum number of offsets at which each file is damaged, for each kind of damage; 1000 unless overridden.
     */
    protected int places() {
        return 1000;
    }

    /**
     * Whether the store works on a {@link Path} of any file system. If so, the tests use a file system in memory that
     * loses unsynced writes in a power failure; otherwise they leave out those checks.
     */
    protected boolean worksOnAnyFileSystem() {
        return true;
    }

    /**
     * Whether the tests use {@link CrashFileSystem#likeWindows}; false unless overridden. To test both, override this
     * in a subclass of your test.
     */
    protected boolean imitatesWindows() {
        return false;
    }

    final CrashFileSystem emptyDisk() {
        return imitatesWindows() ? CrashFileSystem.likeWindows() : CrashFileSystem.create();
    }

    private Path place(String name) {
        if (imitated == null && imitatesWindows()) {
            imitated = emptyDisk().directory("node");
        }
        return (imitated == null ? temporary : imitated).resolve(name);
    }

    @Override
    protected final SnapshotStore open() throws IOException {
        return open(place("snapshots"));
    }

    @Override
    List<String> gapsOfContract() {
        return worksOnAnyFileSystem()
                ? List.of(KILLS, HUGE_STATES)
                : List.of(KILLS, "syncs, power failures and full disks: the store needs real files", HUGE_STATES);
    }

    @Test
    void aStoreThatKeepsFilesSaysThatItIsDurable() {
        DURABLE.check(opened.isDurable(), "isDurable() is false, so a node never compacts a durable log");
    }

    @Test
    void aDirectoryIsClaimedByOneStoreAtATime() {
        assumeClaimsCanBeTested();
        for (int attempt = 1; attempt <= 2; attempt++) { // closing the refused store must not release the lock
            Optional<SnapshotStore> second = claimedBy(LOCKED, GroupId.DEFAULT, SELF);
            second.ifPresent(SnapshotStore::close);
            LOCKED.check(second.isEmpty(), "The same node has claimed it once more, at attempt " + attempt);
        }
    }

    @Test
    void aClosedStoreHasNoOpenFiles() throws IOException {
        assumeAnyFileSystem();
        CrashFileSystem files = emptyDisk();
        try (SnapshotStore store = claimed(open(files.directory("snapshots")))) {
            ExpectedSnapshot.take(store, 10, 100).checkReadable(READS_BACK, store);
            ExpectedSnapshot sent = ExpectedSnapshot.expected(30, 100);
            sent.state().writeTo(store.begin(ExpectedSnapshot.metadata(20)).output());
            store.receive(sent.snapshot()).append(sent.state());
        }
        RELEASES.check(files.openFiles() == 0, "Files that are still open: " + files.openFiles());
    }

    @Test
    void aCommitThatReturnsIsDurableAlsoOnAFailingDisk() {
        assumeAnyFileSystem();
        long syncs = 0;
        while (new SnapshotPowerFailure.WhileTaking(FAILING, this).afterFailedSync(syncs)) {
            syncs++;
        }
        for (long bytes = 0; bytes < 6000; bytes += 100) {
            new SnapshotPowerFailure.WhileTaking(FAILING, this).afterFullDisk(bytes);
        }
    }

    @Test
    void aPowerFailureLeavesTheOldCheckpointOrTheNewOne() throws IOException {
        CheckpointChecks.assumeCheckpoints(opened);
        assumeAnyFileSystem();
        for (long seed = 0; seed < SEEDS; seed++) {
            long changes = 0;
            while (CheckpointChecks.cutPower(this, changes, seed)) {
                changes++;
            }
        }
    }

    private void assumeAnyFileSystem() {
        assumeTrue(
                worksOnAnyFileSystem(),
                "the store does not work on the file system in memory, which simulates power failures");
    }

    @Test
    public final void aProcessThatEndsAtAnyMomentLeavesWhatWasThereOrTheNewSnapshotAsWell() throws IOException {
        Path directory = place("alive");
        try (SnapshotStore store = claimed(open(directory))) {
            ExpectedSnapshot before = ExpectedSnapshot.take(store, 10, 1000);
            SnapshotStore.Writer writer = store.begin(ExpectedSnapshot.metadata(20));
            checkAfterCrash(before, directory, "being written, with no state yet");
            for (int i = 0; i < 3; i++) {
                ExpectedSnapshot.state(70_000, i).writeTo(writer.output());
                checkAfterCrash(before, directory, "partly written");
            }
            writer.output().close();
            checkAfterCrash(before, directory, "written");
            writer.close();
            checkAfterCrash(before, directory, "aborted");
            ExpectedSnapshot after = ExpectedSnapshot.take(store, 30, 70_000);
            checkAfterCrash(after, directory, "committed");
        }
    }

    private void checkAfterCrash(ExpectedSnapshot expected, Path directory, String moment) throws IOException {
        Path left = place("left");
        DirectoryImage.of(directory).writeTo(left);
        try (SnapshotStore store = claimed(open(left))) {
            Optional<Snapshot> latest = store.latest();
            CRASH.check(
                    latest.equals(Optional.of(expected.snapshot())),
                    "The process was killed when the next snapshot was " + moment + ": expected " + expected
                            + " as the latest, found " + latest);
            expected.checkReadable(CRASH, store);
            ExpectedSnapshot next = ExpectedSnapshot.take(store, 40, 100);
            next.checkReadable(CRASH, store);
        }
    }

    @Test
    public final void whereverThePowerFailsTheLastCommittedSnapshotIsLeftOrTheNext() {
        assumeAnyFileSystem();
        for (long seed = 0; seed < SEEDS; seed++) {
            long changes = 0;
            while (new SnapshotPowerFailure.WhileTaking(POWER, this).after(changes, seed)) {
                changes++;
            }
            POWER.check(changes > 0, "The store has not written to the directory it was given");
        }
    }

    @Test
    public final void whereverThePowerFailsWhatIsReceivedIsTheOldOrTheNewSnapshotAndGoesOn() {
        assumeAnyFileSystem();
        for (long seed = 0; seed < SEEDS; seed++) {
            long changes = 0;
            while (new SnapshotPowerFailure.WhileReceiving(RECEIVING, this).after(changes, seed)) {
                changes++;
            }
            RECEIVING.check(changes > 0, "The store has not written to the directory it was given");
        }
    }

    @Test
    public final void damageToWhatWasReceivedIsNoticedBeforeItIsCommitted() throws IOException {
        Path directory = place("whole");
        ExpectedSnapshot sent = ExpectedSnapshot.expected(20, 150_000);
        try (SnapshotStore store = claimed(open(directory));
                SnapshotStore.Partial partial = store.receive(sent.snapshot())) {
            partial.append(sent.state().slice(0, 140_000));
        }
        DirectoryImage whole = DirectoryImage.of(directory);
        for (Map.Entry<String, byte[]> file : whole.files().entrySet()) {
            for (int at :
                    Offsets.in(file.getValue().length, Math.min(places(), 200)).toArray()) {
                byte[] damaged = file.getValue().clone();
                damaged[at] ^= (byte) (1 << at % 8);
                Path victim = place("damaged");
                whole.with(file.getKey(), damaged).writeTo(victim);
                Guarantee guarantee = new Guarantee(DAMAGE.text() + " (in byte " + at + " of " + file.getKey() + ")");
                checkReceivable(guarantee, victim, sent);
            }
        }
    }

    /** Receives the snapshot; the store may reject the damaged file once, and must then start over. */
    private void checkReceivable(Guarantee guarantee, Path directory, ExpectedSnapshot sent) throws IOException {
        try (SnapshotStore store = open(directory)) {
            if (isRefused(store)) {
                return;
            }
            for (int attempt = 1; store.latest().isEmpty(); attempt++) {
                try (SnapshotStore.Partial partial = store.receive(sent.snapshot())) {
                    append(partial, sent.state(), 70_000);
                    partial.commit();
                } catch (IOException refused) {
                    guarantee.check(
                            attempt == 1, "receive() still fails after the damaged file was rejected once: " + refused);
                }
            }
            sent.checkReadable(guarantee, store);
        }
    }

    @Test
    public final void whatAnAttemptLeftBehindGoesWithTheNext() throws IOException {
        Path directory = place("alive");
        Path left = place("left");
        try (SnapshotStore store = claimed(open(directory))) {
            ExpectedSnapshot.take(store, 10, 1000);
            SnapshotStore.Writer writer = store.begin(ExpectedSnapshot.metadata(20));
            ExpectedSnapshot.state(70_000, 1).writeTo(writer.output());
            DirectoryImage.of(directory).writeTo(left);
            writer.close();
            ExpectedSnapshot.take(store, 30, 100);
        }
        try (SnapshotStore store = claimed(open(left))) {
            ExpectedSnapshot.take(store, 30, 100);
        }
        int usual = DirectoryImage.of(directory).files().size();
        List<String> files = List.copyOf(DirectoryImage.of(left).files().keySet());
        CLEANS_UP.check(
                files.size() <= usual,
                "Expected at most " + usual + " files after a crash and another snapshot, found " + files);

        if (kept() < SnapshotLeaks.MAX_ROUNDS) {
            var gauge = new SnapshotLeaks.Gauge(() -> countFiles(left), "files", 0);
            new SnapshotLeaks(() -> claimed(open(left)), gauge, 70_000).checkWhileOpen();
        }
    }

    private static long countFiles(Path directory) throws IOException {
        return DirectoryImage.of(directory).files().size();
    }

    @Test
    public final void aFlippedBitInAnyByteIsNoticed() throws IOException {
        damage("a flipped bit in byte", (content, at) -> {
            content[at] ^= (byte) (1 << at % 8);
            return content;
        });
    }

    @Test
    public final void aFileThatIsCutOffAnywhereIsNoticed() throws IOException {
        damage("truncated at byte", Arrays::copyOf);
    }

    @Test
    public final void aFileWhoseEndWasNeverWrittenIsNoticed() throws IOException {
        damage("overwritten with zeros or ones from byte", (content, at) -> {
            Arrays.fill(content, at, content.length, (byte) (at % 2 == 0 ? 0 : -1));
            return content;
        });
    }

    /** Damages a file at an offset. */
    @FunctionalInterface
    private interface Corruption {
        byte[] apply(byte[] content, int at);
    }

    /** Takes two snapshots, then damages each file at up to {@link #places} offsets, one at a time. */
    private void damage(String what, Corruption corruption) throws IOException {
        Path directory = place("whole");
        List<ExpectedSnapshot> taken = new ArrayList<>();
        try (SnapshotStore store = claimed(open(directory))) {
            taken.add(ExpectedSnapshot.take(store, 10, 20));
            taken.add(ExpectedSnapshot.take(store, 20, 30));
        }
        DirectoryImage whole = DirectoryImage.of(directory);
        for (Map.Entry<String, byte[]> file : whole.files().entrySet()) {
            byte[] content = file.getValue();
            for (int at : Offsets.in(content.length, places()).toArray()) {
                byte[] damaged = corruption.apply(content.clone(), at);
                if (!Arrays.equals(damaged, content)) {
                    Path victim = place("damaged");
                    whole.with(file.getKey(), damaged).writeTo(victim);
                    checkDamageDetected(file.getKey() + ": " + what + " " + at, victim, taken);
                    if (opened instanceof Verifiable && at % VERIFIED_EVERY == 0) {
                        checkDamageVerified(victim, taken);
                    }
                }
            }
        }
    }

    /**
     * Calls {@code claim} on a damaged store, and returns whether it threw. It may throw, because the stored name of
     * the owning node may be damaged.
     */
    private boolean isRefused(SnapshotStore store) {
        try {
            store.claim(GroupId.DEFAULT, SELF);
            return false;
        } catch (IOException | StorageException refused) {
            return true;
        }
    }

    /** Checks that the verifier finds the damage by itself, in a newly opened store that nothing has read yet. */
    private void checkDamageVerified(Path directory, List<ExpectedSnapshot> taken) {
        try (SnapshotStore store = open(directory)) {
            if (!isRefused(store)) {
                Verification.checkDamaged(store, taken);
            }
        } catch (IOException refused) {
            // The damage was detected.
        }
    }

    /** The store must return correct data or throw an IOException. */
    private void checkDamageDetected(String damage, Path directory, List<ExpectedSnapshot> taken) {
        Guarantee guarantee = new Guarantee(DAMAGE.text() + " (" + damage + ")");
        try (SnapshotStore store = open(directory)) {
            if (isRefused(store)) {
                return;
            }
            Optional<Snapshot> latest = store.latest();
            boolean isTrue = taken.stream().anyMatch(each -> latest.equals(Optional.of(each.snapshot())));
            guarantee.check(latest.isEmpty() || isTrue, "latest() returns a snapshot that was never taken: " + latest);
            for (ExpectedSnapshot each : taken) {
                each.checkRestReadableOrRefused(guarantee, store, 1);
                checkReadableOrRefused(guarantee, store, each);
            }
        } catch (IOException refused) {
            // An IOException is enough: the damage was detected.
        } catch (RuntimeException e) {
            throw guarantee.violated("Expected an IOException, but the store throws another exception", e);
        }
    }

    private static void checkReadableOrRefused(Guarantee guarantee, SnapshotStore store, ExpectedSnapshot taken) {
        try {
            taken.checkReadableOrRefused(guarantee, store);
        } catch (IOException refused) {
            // Expected: the damage was detected.
        }
    }
}
