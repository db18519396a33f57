package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.SnapshotWriterProcess.INCARNATION;
import static io.raftkit.testkit.contract.SnapshotWriterProcess.NEVER_STOPS;
import static io.raftkit.testkit.contract.SnapshotWriterProcess.STOPS_AFTER_COMMIT;
import static io.raftkit.testkit.contract.SnapshotWriterProcess.STOPS_BEFORE_COMMIT;
import static io.raftkit.testkit.contract.SnapshotWriterProcess.UNFINISHED_BYTES;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guarantees of a durable {@link SnapshotStore} when its process is killed: committed snapshots stay, and the data
 * of old and unfinished ones is deleted. A child process takes and receives snapshots until the test kills it.
 *
 * <p>Extend it in an integration test ({@code *IT}) with a constructor without arguments, because the child process
 * creates an instance, too. {@code -Draftkit.kills=1000} sets the number of kills at random moments; the default is 30.
 * The child inherits the JVM options that {@link LogStoreKillContract} lists.
 */
public abstract class SnapshotStoreKillContract extends RunnerCheck {
    private static final int MAX_LIFETIME_MICROS = 300_000;
    private static final int KILLS_WHILE_NOTING = 10;
    private static final int BOOKKEEPING_BYTES = 32 << 10;
    private static final Guarantee SURVIVES =
            new Guarantee("a snapshot survives a kill of the process as soon as commit() has returned");
    private static final Guarantee WHOLE = new Guarantee("after a kill, every listed snapshot is complete");
    private static final Guarantee REPLACES = new Guarantee("saveNote() replaces the note atomically");
    private static final Guarantee VERIFIES = new Guarantee("reading a damaged state fails, also from an offset");
    private static final Guarantee OPENS = new Guarantee("a store opens without help, also after a kill");

    @TempDir
    private Path parent;

    /** For subclasses, which implement {@link #open}. */
    protected SnapshotStoreKillContract() {}

    /**
     * Creates a store in {@code directory}, which exists; the test calls its {@code claim}. A store that keeps its data
     * elsewhere derives its location from the whole path, which is new for each test.
     */
    protected abstract SnapshotStore open(Path directory) throws IOException;

    /**
     * Whether {@link SnapshotStore#claim} takes a lock; if false, the lock is not tested. Unless overridden, true if
     * the store implements that method.
     */
    protected boolean locks() {
        try (SnapshotStore store = claimed(directory())) {
            return ClaimingContract.implementsClaim(store);
        } catch (IOException e) {
            throw OPENS.violated("A new store fails", e);
        }
    }

    /**
     * The bytes that the store occupies, open or closed; by default, those of all files in {@code directory}. Override
     * this if the data is elsewhere, or if its space is reused only much later: add up the lengths of all rows or
     * objects, for example. If the result does not grow with a snapshot, the tests for leaks are skipped.
     */
    protected long occupiedBytes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Override
    List<String> gapsOfContract() {
        return List.of(LogStoreKillContract.SYNCS);
    }

    @Test
    void aSnapshotSurvivesAKillDirectlyAfterItsCommit() throws IOException {
        for (String kind : List.of("taken", "received")) {
            verify(killWhenStopped(STOPS_AFTER_COMMIT), 0, "After a snapshot was " + kind);
        }
        verify(killWhenStopped(STOPS_BEFORE_COMMIT), 0, "After a kill before the next commit");
    }

    @Test
    void noCommittedSnapshotIsLostWhenTheProcessIsKilled() throws IOException {
        Random lifetimes = new Random(7);
        for (int kill = 0; kill < ChildProcess.kills(); kill++) {
            long committed = killAtRandom(NEVER_STOPS, lifetimes);
            verify(committed, 1, "After kill " + kill);
        }
    }

    @Test
    void aNoteSurvivesAKillDirectlyAfterItIsSaved() throws IOException {
        try (SnapshotStore store = claimed(directory())) {
            OptionalSnapshotChecks.assumeNotes(store);
        }
        killWhenStopped(SnapshotWriterProcess.STOPS_AFTER_NOTE);
        try (SnapshotStore store = claimed(directory())) {
            OptionalSnapshotChecks.NOTED.checkEqual("After a kill", SnapshotWriterProcess.NOTE, store.note());
        }
    }

    @Test
    void aKillDuringACheckpointLeavesThePreviousOne() throws IOException {
        try (SnapshotStore store = claimed(directory())) {
            CheckpointChecks.assumeCheckpoints(store);
        }
        killWhenStopped(SnapshotWriterProcess.STOPS_IN_CHECKPOINT);
        try (SnapshotStore store = claimed(directory())) {
            CheckpointChecks.checkAfterCrash(store, "After a kill", List.of(SnapshotWriterProcess.NOTE));
        }
    }

    @Test
    void aKillLeavesTheOldNoteOrTheNewOne() throws IOException {
        try (SnapshotStore store = claimed(directory())) {
            OptionalSnapshotChecks.assumeNotes(store);
        }
        Random lifetimes = new Random(7);
        for (int kill = 0; kill < Math.min(KILLS_WHILE_NOTING, ChildProcess.kills()); kill++) {
            long saved = killAtRandom(SnapshotWriterProcess.SAVES_NOTES, lifetimes);
            try (SnapshotStore store = claimed(directory())) {
                Bytes found = store.note();
                if (!found.equals(SnapshotWriterProcess.note(saved + 1))) {
                    REPLACES.checkEqual("After kill " + kill, SnapshotWriterProcess.note(saved), found);
                }
            }
        }
    }

    /**
     * This test kills no process. It is here because it needs real files: a store in a database cannot run the damage
     * tests of {@link DirectorySnapshotStoreContract}.
     */
    @Test
    void aDamagedStateIsReported() throws IOException {
        ExpectedSnapshot taken;
        try (SnapshotStore store = claimed(directory())) {
            taken = ExpectedSnapshot.take(store, ExpectedSnapshot.metadata(1), MarkedBytes.CONTENT);
        }
        MarkedBytes.damageIn(directory());
        try (SnapshotStore store = claimed(directory())) {
            taken.checkRestReadableOrRefused(VERIFIES, store, 1);
            taken.checkReadableOrRefused(VERIFIES, store);
        } catch (IOException | StorageException refused) {
            // The store has detected the damage.
        }
    }

    @Test
    void aStoreThatAnotherProcessUsesIsRefused() throws IOException {
        assumeTrue(locks(), "the store takes no lock in claim()");
        try (ChildProcess child = start(STOPS_AFTER_COMMIT)) {
            child.firstReport();
            assertThatThrownBy(
                            () -> claimed(directory()).close(),
                            "claim() refuses a store that another process uses. If it cannot, override locks()")
                    .isInstanceOf(StorageException.class);
        }
        verify(1, 0, "After a second process was refused");
    }

    @Test
    void thePiecesOfOldAndAbortedSnapshotsAreDeleted() throws IOException {
        leaks().checkWhileOpen();
    }

    @Test
    void thePiecesThatAKilledProcessLeftAreDeleted() throws IOException {
        leaks().checkAfter(() -> killWhenStopped(STOPS_BEFORE_COMMIT));
    }

    private SnapshotLeaks leaks() throws IOException {
        Path directory = directory();
        claimed(directory).close();
        long empty = occupiedBytes(directory);
        try (SnapshotStore store = claimed(directory)) {
            ExpectedSnapshot.take(store, 1, 1 << 20);
        }
        assumeTrue(
                occupiedBytes(directory) > empty + BOOKKEEPING_BYTES,
                "the size of the store is unknown: override occupiedBytes()");
        // Replace the large snapshot now. If it were freed during the leak check, that could hide a leak.
        try (SnapshotStore store = claimed(directory)) {
            ExpectedSnapshot.take(store, 1, 10);
        }
        var gauge = new SnapshotLeaks.Gauge(() -> occupiedBytes(directory), "bytes", BOOKKEEPING_BYTES);
        return new SnapshotLeaks(() -> claimed(directory), gauge, UNFINISHED_BYTES);
    }

    private Path directory() throws IOException {
        return Files.createDirectories(parent.resolve("store"));
    }

    /** Opens the store, claims it and records an incarnation, as a node does. */
    final SnapshotStore claimed(Path directory) throws IOException {
        SnapshotStore store = open(directory);
        try {
            store.claim(GroupId.DEFAULT, ClaimingContract.SELF);
            store.recordIncarnation(INCARNATION);
            return inspected(store);
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private ChildProcess start(int mode) throws IOException {
        return new ChildProcess(SnapshotWriterProcess.class, this, directory(), mode);
    }

    /** Starts a child process, kills it at a random moment, and returns the last number that it reported. */
    private long killAtRandom(int mode, Random lifetimes) throws IOException {
        try (ChildProcess child = start(mode)) {
            String first = child.firstReport();
            return Long.parseLong(
                    child.killAfter(lifetimes.nextInt(MAX_LIFETIME_MICROS)).orElse(first));
        }
    }

    /** Starts a child process, kills it after its first report, and returns the reported snapshot index. */
    private long killWhenStopped(int mode) throws IOException {
        try (ChildProcess child = start(mode)) {
            return Long.parseLong(child.firstReport());
        }
    }

    /**
     * Checks that all listed snapshots are intact, and that the latest has the index {@code committed}. It may be up to
     * {@code inFlight} higher, for commits that the child could not report.
     */
    private void verify(long committed, int inFlight, String when) {
        try (SnapshotStore store = claimed(directory())) {
            long latest = store.latest().map(Snapshot::index).orElse(0L);
            String finding = when + ", the last commit was at index " + committed + ", but the latest is " + latest;
            SURVIVES.check(latest >= committed, finding);
            SnapshotStoreContract.ATOMIC.check(latest <= committed + inFlight, finding);
            for (Snapshot listed : store.list()) {
                ExpectedSnapshot expected = SnapshotWriterProcess.snapshotAt(listed.index());
                WHOLE.check(listed.equals(expected.snapshot()), when + ", expected " + expected + ", found " + listed);
                expected.checkReadable(WHOLE, store);
            }
        } catch (IOException | RuntimeException e) {
            throw OPENS.violated(when + ", it fails", e);
        }
    }
}
