package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * The guarantees that a node needs of every {@link SnapshotStore}. To test a store, extend this contract, or {@link
 * DirectorySnapshotStoreContract} if the store keeps files. A failure message begins with the guarantee that was
 * violated.
 */
public abstract class SnapshotStoreContract extends ReceivingContract {
    static final String KILLS =
            "a killed process, the lock against other processes, and leaked space: see SnapshotStoreKillContract";
    static final String HUGE_STATES =
            "states above " + LargeSnapshot.MIB + " MiB, such as those beyond 2 GiB or the heap";

    static final Guarantee READS_BACK = new Guarantee("a committed snapshot is read back exactly as it was written");
    static final Guarantee LATEST = new Guarantee("latest() returns the committed snapshot with the highest index");
    static final Guarantee ATOMIC = new Guarantee("a snapshot is visible only after commit()");
    private static final Guarantee DESCRIBED =
            new Guarantee("a snapshot is returned with its metadata, and with the length and the CRC32C of its state");
    private static final Guarantee SURVIVES =
            new Guarantee("committed snapshots are still there when the store is opened again");
    private static final Guarantee CLOSED =
            new Guarantee("closing the store aborts the snapshots that are being written");
    private static final Guarantee ENDS_ONCE =
            new Guarantee("commit() fails if the snapshot was committed or its writer was closed before");
    private static final Guarantee KEPT = new Guarantee(
            "when there are more snapshots than the store keeps, it deletes those with the lowest indexes");
    private static final Guarantee GONE =
            new Guarantee("opening a snapshot that is not in the store fails with an IOException");
    private static final Guarantee BESIDE = new Guarantee("a snapshot can be read while others are written");
    private static final Guarantee TWO_WRITERS =
            new Guarantee("a snapshot of the node's own state and a received one can be written at the same time");
    private static final Guarantee NOTHING_LEFT =
            new Guarantee("a new snapshot contains nothing of an earlier one that was aborted");

    /**
     * Creates a store; the test calls its {@code claim}. Within a test, every call gives a new store on the same
     * storage, such as a table or a bucket, which is empty at first. A store in memory may return the same instance
     * again.
     */
    @Override
    protected abstract SnapshotStore open() throws IOException;

    /**
     * Whether {@link SnapshotStore#claim} refuses other nodes; if false, the tests of that refusal are skipped. Unless
     * overridden, true if the store implements that method.
     */
    @Override
    protected boolean refusesOtherNodes() {
        return implementsClaim(opened);
    }

    /** The number of snapshots that the store keeps, at least 1; 2 unless overridden. */
    protected int kept() {
        return 2;
    }

    /**
     * Ends the connections of the open store, as a restart of its database does, and returns true. When it returns, the
     * locks of those connections must be released, and the database must accept new connections. By default, returns
     * false, which skips the test of broken connections.
     */
    protected boolean breakStoreConnection() throws Exception {
        return false;
    }

    @Override
    List<String> gapsOfContract() {
        return List.of(
                KILLS,
                "syncs, power failures, full disks and damage: DirectorySnapshotStoreContract checks them for files",
                HUGE_STATES);
    }

    @Test
    public final void aNewStoreHasNoSnapshot() {
        LATEST.check(latest().isEmpty(), "No snapshot was committed, but latest() returns " + latest());
    }

    @Test
    public final void aCommittedSnapshotIsTheLatestAndIsReadBackAsItWasWritten() throws IOException {
        long index = 0;
        for (int length : new int[] {0, 1, 8191, 8192, 65_535, 65_536, 65_537, 300_000, 1 << 20}) {
            ExpectedSnapshot taken = take(++index, length);
            checkLatest(taken);
            taken.checkReadable(READS_BACK, opened);
            Snapshot described = ExpectedSnapshot.expected(index, length).snapshot();
            DESCRIBED.check(
                    taken.snapshot().equals(described), "Expected " + described + ", found " + taken.snapshot());
            reopen();
            SURVIVES.check(latest().equals(Optional.of(described)), "Expected " + described + ", found " + latest());
            taken.checkReadable(SURVIVES, opened);
            Verification.checkIntact(opened);
        }
    }

    @Test
    public final void whatASnapshotStandsForIsKept() throws IOException {
        Member one = new Member(NodeId.of("n1"), "[::1]:65535", new Incarnation(new UUID(-1, 1)));
        Member two = new Member(NodeId.of("n".repeat(64)), "host:1", Incarnation.UNKNOWN, Suffrage.LEARNER, 0);
        Configuration joint = new Configuration(new ClusterId(new UUID(5, 6)), List.of(one, two), List.of(one), 700);
        Configuration noMembers = new Configuration(ClusterId.NONE, List.of());
        List<SnapshotMetadata> all = List.of(
                new SnapshotMetadata(new LogId(1, 1), 0, noMembers, 0),
                new SnapshotMetadata(new LogId(2, 1L << 40), (1L << 40) - 1, joint, Long.MAX_VALUE),
                new SnapshotMetadata(new LogId(Long.MAX_VALUE, Long.MAX_VALUE), Long.MAX_VALUE, joint, 1));
        for (SnapshotMetadata metadata : all) {
            ExpectedSnapshot taken = ExpectedSnapshot.take(opened, metadata, ExpectedSnapshot.state(10, 1));
            reopen();
            checkLatest(taken);
            SnapshotMetadata kept = latest().orElseThrow().metadata();
            DESCRIBED.check(kept.equals(metadata), "Expected " + metadata + ", found " + kept);
        }
    }

    @Test
    public final void aStateMayBeWrittenAndReadInPieces() throws IOException {
        Bytes state = ExpectedSnapshot.state(200_000, 1);
        byte[] bytes = state.toByteArray();
        ExpectedSnapshot taken;
        try (SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(1))) {
            OutputStream output = writer.output();
            output.write(bytes[0]);
            output.write(bytes, 1, 100_000);
            output.flush();
            output.write(bytes, 100_001, 99_999);
            output.close();
            taken = new ExpectedSnapshot(writer.commit(), state);
        }
        taken.checkReadable(READS_BACK, opened);
        try (InputStream source = opened.open(taken.snapshot())) {
            source.skipNBytes(66_000);
            Bytes rest = Bytes.wrap(source.readNBytes(70_000));
            READS_BACK.check(
                    rest.equals(state.slice(66_000, 70_000)),
                    "The bytes after skipping 66000 differ from those that were written");
            READS_BACK.check(
                    source.read() == (bytes[136_000] & 0xff),
                    "A single byte that was read differs from the one that was written");
        }
        new LargeSnapshot(this).checkWriting();
    }

    @Test
    public final void whatIsNotCommittedDoesNotExist() throws IOException {
        ExpectedSnapshot before = take(10, 100);
        SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(20));
        checkStillLatest(before, "begun");
        ExpectedSnapshot.state(100_000, 1).writeTo(writer.output());
        checkStillLatest(before, "written");
        writer.output().close();
        checkStillLatest(before, "written and its output closed");
        writer.close();
        checkStillLatest(before, "aborted");
        ExpectedSnapshot.checkCommitFails(ENDS_ONCE, writer, "The writer was closed before");
        checkStillLatest(before, "aborted, and its commit() failed");
        reopen();
        checkStillLatest(before, "aborted before the store was opened again");
    }

    @Test
    public final void aSnapshotIsCommittedOnce() throws IOException {
        SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(10));
        writer.commit();
        ExpectedSnapshot.checkCommitFails(ENDS_ONCE, writer, "The snapshot was committed before");
        writer.close();
        writer.close();
        LATEST.check(latest().isPresent(), "Closing the writer has deleted the committed snapshot");
    }

    @Test
    public final void closingTheStoreGivesUpWhatIsBeingWritten() throws IOException {
        ExpectedSnapshot before = take(10, 100);
        SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(20));
        opened.close();
        ExpectedSnapshot.checkCommitFails(CLOSED, writer, "The store was closed before commit()");
        begin();
        checkStillLatest(before, "being written when the store was closed");
        checkLatest(take(20, 50));
    }

    @Test
    public final void theSnapshotsWithTheHighestIndexesAreKept() throws IOException {
        List<ExpectedSnapshot> all = new ArrayList<>();
        for (int i = 1; i <= kept() + 2; i++) {
            all.add(take(9L * i, 10 * i));
        }
        for (int i = 0; i < all.size(); i++) {
            ExpectedSnapshot each = all.get(i);
            if (i < 2) {
                ExpectedSnapshot.checkUnavailable(
                        KEPT,
                        opened,
                        each.snapshot(),
                        "The store keeps " + kept() + " snapshots, and has " + kept() + " newer ones than " + each);
            } else {
                each.checkReadable(KEPT, opened);
            }
        }
        reopen();
        checkLatest(all.getLast());
    }

    /** The store may keep an old snapshot while it is read, but must delete it with the next snapshot after that. */
    @Test
    void aSnapshotThatWasReadIsDeletedWithTheNext() throws IOException {
        ExpectedSnapshot read = take(10, 200_000);
        try (InputStream source = opened.open(read.snapshot())) {
            source.skipNBytes(1);
            for (int i = 1; i <= kept(); i++) {
                take(10 + i, 100);
            }
        }
        take(100 + kept(), 100);
        ExpectedSnapshot.checkUnavailable(
                KEPT, opened, read.snapshot(), "The stream of an old snapshot was closed before the next was taken");
    }

    @Test
    public final void anOlderSnapshotThatIsCommittedLaterIsNotTheLatest() throws IOException {
        ExpectedSnapshot newer = take(1000L + kept(), 100);
        ExpectedSnapshot.take(opened, ExpectedSnapshot.metadata(200), ExpectedSnapshot.state(10, 1));
        checkLatest(newer);
        newer.checkReadable(LATEST, opened);
        for (int i = 1; i <= kept(); i++) {
            take(200 + i, 10);
        }
        newer.checkReadable(KEPT, opened);
        checkLatest(newer);
        reopen();
        checkLatest(newer);
    }

    @Test
    public final void aSnapshotOfTheSamePlaceMayBeTakenAgain() throws IOException {
        take(10, 100);
        ExpectedSnapshot second =
                ExpectedSnapshot.take(opened, ExpectedSnapshot.metadata(10), ExpectedSnapshot.state(50, 77));
        checkLatest(second);
        second.checkReadable(READS_BACK, opened);
        reopen();
        checkLatest(second);
        second.checkReadable(SURVIVES, opened);
    }

    @Test
    void aSnapshotMayBeTakenAgainWhileItIsRead() throws IOException {
        ExpectedSnapshot first = take(10, 200_000);
        ExpectedSnapshot second;
        try (InputStream source = opened.open(first.snapshot())) {
            second = ExpectedSnapshot.take(opened, ExpectedSnapshot.metadata(10), ExpectedSnapshot.state(200_000, 77));
            try {
                BESIDE.check(
                        Bytes.wrap(source.readAllBytes()).equals(first.state()),
                        "Another snapshot at the same index replaced it, and the stream returns other bytes");
            } catch (IOException itIsGone) {
                // Allowed: the snapshot was replaced, and reading a deleted snapshot may fail.
            }
        }
        checkLatest(second);
        second.checkReadable(BESIDE, opened);
    }

    @Test
    public final void aSnapshotThatIsNotThereIsRefused() throws IOException {
        ExpectedSnapshot there = take(10, 100);
        ExpectedSnapshot.checkUnavailable(
                GONE, opened, new Snapshot(ExpectedSnapshot.metadata(11), 100, 1), "No snapshot was taken at 11");
        Snapshot other = new Snapshot(there.snapshot().metadata(), 99, 1);
        ExpectedSnapshot.checkUnavailable(
                GONE, opened, other, "The snapshot at that index has another length and checksum");
    }

    @Test
    public final void aSnapshotCanBeReadWhileTheNextIsTaken() throws IOException {
        ExpectedSnapshot read = take(10, 200_000);
        try (InputStream source = opened.open(read.snapshot())) {
            Bytes first = Bytes.wrap(source.readNBytes(1000));
            for (int i = 1; i < kept(); i++) {
                take(10 + i, 100_000);
            }
            SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(100));
            ExpectedSnapshot.state(70_000, 1).writeTo(writer.output());
            Bytes rest = Bytes.wrap(source.readAllBytes());
            writer.close();
            BESIDE.check(
                    first.equals(read.state().slice(0, 1000))
                            && rest.equals(read.state().slice(1000)),
                    "The bytes that were read differ from those that were written");
        } catch (IOException e) {
            throw BESIDE.violated("The store still keeps the snapshot, but reading it fails", e);
        }
    }

    @Test
    public final void aSnapshotThatGoesWhileItIsReadIsReadRightOrNotToItsEnd() throws IOException {
        ExpectedSnapshot read = take(10, 200_000);
        try (InputStream source = opened.open(read.snapshot())) {
            Bytes first = Bytes.wrap(source.readNBytes(1000));
            for (int i = 1; i <= kept() + 1; i++) {
                ExpectedSnapshot.take(opened, ExpectedSnapshot.metadata(10 + i), ExpectedSnapshot.state(200_000, i));
            }
            Bytes rest = Bytes.wrap(source.readAllBytes());
            BESIDE.check(
                    first.equals(read.state().slice(0, 1000))
                            && rest.equals(read.state().slice(1000)),
                    "Newer snapshots replaced it meanwhile, and the bytes that were read differ from those that "
                            + "were written");
        } catch (IOException itIsGone) {
            checkLatest(new ExpectedSnapshot(latest().orElseThrow(), ExpectedSnapshot.state(200_000, kept() + 1)));
        }
    }

    @Test
    public final void anotherThreadReadsWholeSnapshotsWhileNewOnesAreTaken() throws Exception {
        take(1, 5000);
        CompletableFuture<Void> taking = Threads.run(() -> {
            for (int index = 2; index <= 50; index++) {
                take(index, 5000);
            }
        });
        long last = 0;
        do {
            Snapshot latest = latest().orElseThrow();
            LATEST.check(latest.index() >= last, "latest() returned index " + last + ", and then " + latest.index());
            last = latest.index();
            try {
                new ExpectedSnapshot(latest, ExpectedSnapshot.state(5000, last)).checkReadableOrRefused(BESIDE, opened);
            } catch (IOException e) {
                BESIDE.check(latest().orElseThrow().index() > last, "Reading the latest snapshot fails: " + e);
            }
        } while (!taking.isDone());
        taking.get();
    }

    @Test
    public final void twoSnapshotsAreWrittenSideBySide() throws IOException {
        SnapshotStore.Writer received = opened.begin(ExpectedSnapshot.metadata(20));
        int written = SnapshotWriterProcess.UNFINISHED_BYTES;
        Bytes state = ExpectedSnapshot.state(written + 30_000, 20);
        state.slice(0, written).writeTo(received.output());
        ExpectedSnapshot own = take(10, 100_000);
        checkLatest(own);
        own.checkReadable(TWO_WRITERS, opened);
        state.slice(written).writeTo(received.output());
        try {
            ExpectedSnapshot taken = new ExpectedSnapshot(received.commit(), state);
            checkLatest(taken);
            taken.checkReadable(TWO_WRITERS, opened);
        } catch (IOException | RuntimeException e) {
            throw TWO_WRITERS.violated("Committing the snapshot that was begun first fails", e);
        } finally {
            received.close();
        }
    }

    @Test
    public final void anAttemptThatWasGivenUpLeavesNothingInTheNext() throws IOException {
        for (int written : new int[] {0, 1, 100_000}) {
            SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(10));
            ExpectedSnapshot.state(written, 1).writeTo(writer.output());
            writer.close();
            ExpectedSnapshot taken = take(10, 50);
            checkLatest(taken);
            taken.checkReadable(NOTHING_LEFT, opened);
        }
    }

    @Test
    void theLastNoteIsKept() throws IOException {
        new OptionalSnapshotChecks(this).checkNotes();
    }

    @Test
    void theLastCheckpointIsKeptApartFromTheSnapshots() throws IOException {
        new CheckpointChecks(this).run();
    }

    @Test
    void snapshotsBeforeAnIndexAreDeleted() throws IOException {
        new OptionalSnapshotChecks(this).checkDeletion();
    }

    @Test
    void snapshotsContinueAfterABrokenConnection() throws Exception {
        new SnapshotConnectionChecks(this).run();
    }

    private ExpectedSnapshot take(long index, int length) {
        return ExpectedSnapshot.take(opened, index, length);
    }

    private Optional<Snapshot> latest() {
        try {
            return opened.latest();
        } catch (IOException | RuntimeException e) {
            throw LATEST.violated("latest() fails", e);
        }
    }

    private void checkLatest(ExpectedSnapshot expected) {
        Optional<Snapshot> latest = latest();
        boolean isThePlace = latest.map(Snapshot::lastIncluded)
                .equals(Optional.of(expected.snapshot().lastIncluded()));
        LATEST.check(isThePlace, "Expected " + expected + ", found " + latest);
        DESCRIBED.check(
                latest.equals(Optional.of(expected.snapshot())),
                "Expected " + expected.snapshot() + ", found " + latest);
    }

    private void checkStillLatest(ExpectedSnapshot before, String done) {
        Optional<Snapshot> latest = latest();
        ATOMIC.check(
                latest.equals(Optional.of(before.snapshot())),
                "Another snapshot was " + done + ": expected " + before + " as the latest, found " + latest);
        before.checkReadable(ATOMIC, opened);
    }
}
