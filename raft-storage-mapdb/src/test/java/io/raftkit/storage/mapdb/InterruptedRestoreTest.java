package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.mapdb.Atomic;

/** A node whose snapshots are in memory starts only if a restore that it did not finish leaves the previous state. */
class InterruptedRestoreTest {
    private static MapDbState open(CrashFileSystem files) {
        return MapDbState.open(files.directory("state"), 1 << 18);
    }

    private static Atomic.String text(MapDbState state) {
        return state.db().atomicString("text").createOrOpen();
    }

    private static CrashFileSystem committed(String text) throws IOException {
        CrashFileSystem files = CrashFileSystem.create();
        try (MapDbState state = open(files)) {
            text(state).set(text);
            state.commit(Bytes.utf8(text)).finish();
        }
        return files;
    }

    private static byte[] snapshot() throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try (MapDbState state = open(committed("received"));
                Capture capture = state.capture()) {
            capture.writeTo(target);
        }
        return target.toByteArray();
    }

    /** Opens the state, checks that it is whole and that no other files remain, and returns its text. */
    private static String found(CrashFileSystem files) throws IOException {
        try (MapDbState state = open(files);
                var names = Files.list(files.directory("state"))) {
            assertThat(names.map(Path::getFileName).map(Path::toString))
                    .containsExactlyInAnyOrder("state.lock", "checksums", "pages", "journal");
            assertThat(text(state).get()).isEqualTo(state.position().toUtf8());
            return text(state).get();
        }
    }

    @Test
    void aPowerFailureAtAnyChangeLeavesThePreviousStateOrTheReceivedOne() throws IOException {
        byte[] snapshot = snapshot();
        Set<String> outcomes = new HashSet<>();
        boolean isCommitted = false;
        for (int changes = 0; !isCommitted; changes++) {
            CrashFileSystem files = committed("previous");
            try (MapDbState state = open(files)) {
                files.powerOffAfter(changes);
                state.restore(new ByteArrayInputStream(snapshot));
                state.commit(Bytes.utf8("received")).finish();
                isCommitted = true;
            } catch (IOException | StorageException e) {
                assertThat(files.isPoweredOff()).isTrue();
            }
            SplittableRandom random = new SplittableRandom(changes);
            files.crash(random);
            files.powerOffAfter(random.nextInt(12)); // again, while the previous files are brought back
            try {
                open(files).close();
            } catch (StorageException e) {
                assertThat(files.isPoweredOff()).isTrue();
            }
            files.crash(random);

            String text = found(files);
            assertThat(text)
                    .as("after %d changes", changes)
                    .isIn(isCommitted ? Set.of("received") : Set.of("previous", "received"));
            outcomes.add(text);
        }
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void aSecondRestoreDoesNotTakeTheUnfinishedOneForThePreviousState() throws IOException {
        byte[] snapshot = snapshot();
        CrashFileSystem files = committed("previous");
        try (MapDbState state = open(files)) {
            assertThatThrownBy(() -> state.restore(new ByteArrayInputStream(snapshot, 0, snapshot.length / 2)))
                    .isInstanceOf(EOFException.class);
            state.restore(new ByteArrayInputStream(snapshot));
        }
        assertThat(found(files)).isEqualTo("previous");
    }
}
