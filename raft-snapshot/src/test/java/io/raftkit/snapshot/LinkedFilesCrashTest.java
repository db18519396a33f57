package io.raftkit.snapshot;

import static io.raftkit.snapshot.FileStates.linked;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cuts the power at every change, and fails every sync, while a snapshot with linked files replaces another. */
@Tag("full")
@Tag("stores")
class LinkedFilesCrashTest {
    enum Step {
        TAKE_NEWER,
        TAKE_SAME,
        RECEIVE_NEWER,
        RECEIVE_SAME;

        long index() {
            return this == TAKE_SAME || this == RECEIVE_SAME ? 7 : 8;
        }
    }

    private static final class Run {
        final CrashFileSystem files = CrashFileSystem.create();
        final Path directory = files.directory("snapshots");
        final Path state = FileStates.create(files.directory("state"));
        final Snapshot before;
        final Snapshot after;
        final byte[] bytes;
        final Step step;
        FileSnapshotStore store = FileSnapshotStore.open(directory, 1);

        Run(Step step) throws IOException {
            this.step = step;
            FileSnapshotStore sender =
                    FileSnapshotStore.open(CrashFileSystem.create().directory("sender"));
            after = FileStates.take(sender, step.index(), state);
            bytes = Snapshots.read(sender, after);
            before = FileStates.take(store, 7, state);
        }

        /** Returns whether the snapshot was committed. */
        boolean replace() {
            try {
                if (step == Step.TAKE_NEWER || step == Step.TAKE_SAME) {
                    FileStates.take(store, step.index(), state);
                } else {
                    FileStates.receive(store, after, bytes);
                }
                return true;
            } catch (IOException e) {
                assertThat(files.isPoweredOff() || files.failedSyncs() > 0)
                        .as(e.toString())
                        .isTrue();
                return false;
            }
        }

        void crashAndCheck(boolean isCommitted, long seed) throws IOException {
            store.close();
            files.crash(new Random(seed));
            store = FileSnapshotStore.open(directory, 1);
            Snapshot latest = store.latest().orElseThrow();
            assertThat(latest).isIn(isCommitted ? List.of(after) : List.of(before, after));
            FileStates.restore(store, latest, files.directory("first"));

            try {
                FileStates.receive(store, after, bytes);
            } catch (IOException e) { // the torn end of an incomplete file shows when the file is complete
                assertThat(e).hasMessageContaining("was damaged while it was incomplete");
                FileStates.receive(store, after, bytes);
            }
            FileStates.restore(store, after, files.directory("second"));
            assertThat(Snapshots.names(directory)).hasSize(2);
            assertThat(linked(directory)).hasSize(1);
            files.crashKeepingNothing();
            FileStates.assertHasFiles(files.directory("second"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPowerCutLeavesTheOldOrTheNewSnapshot(Step step) throws IOException {
        boolean isCut = true;
        for (int changes = 0; isCut; changes++) {
            Run run = new Run(step);
            run.files.powerOffAfter(changes);
            boolean isCommitted = run.replace();
            isCut = run.files.isPoweredOff();
            run.crashAndCheck(isCommitted, changes);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TAKE_SAME", "RECEIVE_NEWER"})
    void whatAFailedSyncLosesIsWrittenAgain(Step step) throws IOException {
        for (int syncs = 0; ; syncs++) {
            Run run = new Run(step);
            run.files.failSyncAfter(syncs);
            if (run.replace()) {
                assertThat(run.files.failedSyncs()).isZero();
                return;
            }
            assertThat(run.replace()).isTrue();
            run.crashAndCheck(true, syncs);
        }
    }

    @Test
    void completeFilesAreNotReceivedAgainAfterAPowerCut() throws IOException {
        Run run = new Run(Step.RECEIVE_NEWER);
        try (SnapshotStore.Partial partial = run.store.receive(run.after)) {
            FileStates.append(partial, run.bytes, FileStates.FIRST_FILE + 200_000);
        }
        run.files.crashKeepingNothing();
        try (SnapshotStore.Partial partial =
                FileSnapshotStore.open(run.directory).receive(run.after)) {
            assertThat(partial.received()).isEqualTo(FileStates.FIRST_FILE + 150_001);
        }
    }
}
