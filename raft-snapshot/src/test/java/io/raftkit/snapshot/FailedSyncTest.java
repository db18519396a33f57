package io.raftkit.snapshot;

import static io.raftkit.snapshot.Snapshots.read;
import static io.raftkit.snapshot.Snapshots.state;
import static io.raftkit.snapshot.Snapshots.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sync that fails may lose what still reads as if it were there: no snapshot may be made of that. */
class FailedSyncTest {
    private static final byte[] STATE = state(3 * BackgroundSyncWriter.SYNC_BYTES);

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("snapshots");
    private final FileSnapshotStore store = FileSnapshotStore.open(directory);

    @TempDir
    Path elsewhere;

    private Snapshot announced;

    @BeforeEach
    void announce() throws IOException {
        announced = take(FileSnapshotStore.open(elsewhere), 12, STATE);
    }

    private static Bytes piece(int from, int length) {
        return Bytes.wrap(STATE, from, length);
    }

    @Test
    void whatWasReceivedIsFetchedAgain() throws IOException {
        SnapshotStore.Partial begun = store.receive(announced);
        files.failSyncAfter(0);
        begun.append(piece(0, BackgroundSyncWriter.SYNC_BYTES));
        begun.close();
        assertThat(files.failedSyncs()).isEqualTo(1);
        receiveAndCrash();
    }

    @Test
    void whatWasReceivedIsFetchedAgainAlsoIfTheNextPieceWasRefused() throws IOException {
        SnapshotStore.Partial begun = store.receive(announced);
        files.failSyncAfter(0);
        assertThatThrownBy(() -> {
                    begun.append(piece(0, STATE.length));
                    begun.commit();
                })
                .isInstanceOf(IOException.class);
        begun.close();
        receiveAndCrash();
    }

    private void receiveAndCrash() throws IOException {
        try (SnapshotStore.Partial again = store.receive(announced)) {
            assertThat(again.received()).isZero();
            again.append(piece(0, STATE.length));
            again.commit();
        }
        files.crashKeepingNothing();
        SnapshotStore opened = FileSnapshotStore.open(directory);
        assertThat(opened.latest()).contains(announced);
        assertThat(read(opened, announced)).isEqualTo(STATE);
    }

    @Test
    void closingAgainLeavesWhatHasBegunAnew() throws IOException {
        SnapshotStore.Partial begun = store.receive(announced);
        files.failSyncAfter(0);
        begun.append(piece(0, BackgroundSyncWriter.SYNC_BYTES));
        begun.close();
        try (SnapshotStore.Partial again = store.receive(announced)) {
            again.append(piece(0, STATE.length));
            begun.close();
            again.commit();
        }
        assertThat(store.latest()).contains(announced);
    }

    @Test
    void whatWasReceivedIsGoneOnWithOtherwise() throws IOException {
        SnapshotStore.Partial begun = store.receive(announced);
        begun.append(piece(0, BackgroundSyncWriter.SYNC_BYTES));
        begun.close();
        try (SnapshotStore.Partial again = store.receive(announced)) {
            assertThat(again.received()).isEqualTo(BackgroundSyncWriter.SYNC_BYTES);
        }
    }

    @Test
    void aSnapshotBeingWrittenIsGivenUp() throws IOException {
        try (SnapshotStore.Writer writer = store.begin(Snapshots.metadata(12))) {
            files.failSyncAfter(0);
            assertThatThrownBy(() -> {
                        writer.output().write(STATE);
                        writer.commit();
                    })
                    .isInstanceOf(IOException.class);
        }
        assertThat(store.list()).isEmpty();
        assertThat(Snapshots.names(directory)).isEmpty();
    }

    /** A node compacts its log up to the latest snapshot. */
    @Test
    void aSnapshotThatIsStillShownAfterAFailedSyncSurvivesAPowerFailure() throws IOException {
        for (boolean isRestarted : new boolean[] {false, true}) {
            long failed = 0;
            while (failSync(failed, isRestarted)) {
                failed++;
            }
            assertThat(failed).as("syncs that have failed, for two snapshots").isGreaterThanOrEqualTo(2);
        }
    }

    private static boolean failSync(long number, boolean isRestarted) throws IOException {
        CrashFileSystem disk = CrashFileSystem.create();
        Path snapshots = disk.directory("snapshots");
        FileSnapshotStore store = FileSnapshotStore.open(snapshots);
        disk.failSyncAfter(number);
        try {
            take(store, 12, state(100));
            take(store, 13, state(100));
        } catch (IOException e) {
            assertThat(disk.failedSyncs()).isEqualTo(1);
        }
        if (isRestarted) {
            store.close();
            disk.kill();
            store = FileSnapshotStore.open(snapshots);
        }
        Optional<Snapshot> shown = store.latest();
        disk.crashKeepingNothing();
        assertThat(FileSnapshotStore.open(snapshots).latest())
                .as("sync " + number + " fails, restarted: " + isRestarted)
                .isEqualTo(shown);
        return disk.failedSyncs() > 0;
    }

    /** The old snapshot may be deleted only when the new one is durable under its name. */
    @Test
    void aSnapshotIsLeftWhereverThePowerFailsAlthoughOnlyOneIsKept() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            long changes = 0;
            while (failPower(changes, seed)) {
                changes++;
            }
            assertThat(changes).as("changes at which the power has failed").isPositive();
        }
    }

    private static boolean failPower(long changes, int seed) throws IOException {
        CrashFileSystem disk = CrashFileSystem.create();
        Path snapshots = disk.directory("snapshots");
        FileSnapshotStore one = FileSnapshotStore.open(snapshots, 1);
        Snapshot first = take(one, 12, state(100));
        disk.powerOffAfter(changes);
        Snapshot second = null;
        try {
            second = take(one, 13, state(100));
        } catch (IOException e) {
            assertThat(disk.isPoweredOff()).isTrue();
        }
        boolean isCommitted = second != null;
        boolean hasFailed = disk.isPoweredOff();
        disk.crash(new SplittableRandom(seed));
        assertThat(FileSnapshotStore.open(snapshots, 1).latest().map(Snapshot::index))
                .as("latest snapshot after the power has failed at change " + changes + ", seed " + seed)
                .hasValueSatisfying(index -> assertThat(index).isBetween(isCommitted ? 13L : first.index(), 13L));
        return hasFailed;
    }
}
