package io.raftkit.examples.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
public class MvStoreScoresTest extends ScoresTest {
    @Override
    protected DurableStateMachine open(Path directory) {
        try {
            return new MvStoreScores(directory, NioPath::nameOf);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The states of the contract are smaller than the 19 MB at which MVStore would commit by itself. */
    @Test
    void manyChangesAreNotSavedWithoutACommit(@TempDir Path directory) throws IOException {
        try (MvStoreScores scores = new MvStoreScores(directory)) {
            scores.commit(Bytes.utf8("empty")).finish();
            addPlayers(scores);
            assertThat(scores.isCommitDue()).isTrue();
        }

        try (MvStoreScores scores = new MvStoreScores(directory)) {
            assertThat(scores.query(Bytes.utf8(player(0))).toUtf8()).isEqualTo("0");
        }
    }

    @Test
    void anInterruptedRestoreOfALargeStateLeavesNone(@TempDir Path directory) throws IOException {
        try (MvStoreScores scores = new MvStoreScores(directory)) {
            addPlayers(scores);
            scores.commit(Bytes.utf8("full")).finish();
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try (Capture capture = scores.capture()) {
                capture.writeTo(snapshot);
            }
            scores.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        }

        try (MvStoreScores scores = new MvStoreScores(directory)) {
            assertThat(scores.position()).isEqualTo(Bytes.EMPTY);
            assertThat(scores.query(Bytes.utf8(player(0))).toUtf8()).isEqualTo("0");
        }
    }

    @Test
    void existingDataWithoutAPositionIsKeptForAnImport(@TempDir Path directory) throws IOException {
        try (MVStore existing = MVStore.open(directory.resolve("scores").toString())) {
            existing.<String, Long>openMap("scores").put("ada", 7L);
        }

        try (MvStoreScores scores = new MvStoreScores(directory)) {
            assertThat(scores.query(Bytes.utf8("ada")).toUtf8()).isEqualTo("7");
        }
    }

    private static void addPlayers(MvStoreScores scores) {
        for (int i = 0; i < 20_000; i++) {
            scores.apply(new ApplyContext(i + 1, 1, 0), Bytes.utf8(player(i) + " 1"));
        }
    }

    private static String player(int number) {
        return number + "x".repeat(1000);
    }
}
