package io.raftkit.examples.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the stores reconnect, and when they must not. */
class LostConnectionTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final HardState VOTE = new HardState(2, SELF);
    private static final List<LogEntry> ENTRIES =
            List.of(LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 0, Bytes.utf8("value")));

    private final Path directory;
    private final BreakableSqlite database;

    @AutoClose
    private final JdbcLog log;

    LostConnectionTest(@TempDir Path directory) {
        this.directory = directory;
        database = new BreakableSqlite(directory);
        log = new JdbcLog(database);
    }

    @Test
    void anIdleLogReconnectsForWritesAndReads() throws Exception {
        log.recover(GroupId.DEFAULT, SELF);
        database.breakConnections();
        log.append(ENTRIES);
        log.sync();
        database.breakConnections();

        assertThat(log.read(0, 1, 1)).isEqualTo(ENTRIES);
    }

    @Test
    void aReadEndsOnlyItsOwnTransaction() throws Exception {
        log.recover(GroupId.DEFAULT, SELF);
        log.append(ENTRIES);
        assertThat(log.read(0, 1, 1)).isEqualTo(ENTRIES);
        assertThat(database.isInTransaction).isTrue();
        log.sync();

        assertThat(log.read(0, 1, 1)).isEqualTo(ENTRIES);
        assertThat(database.isInTransaction).isFalse();
    }

    @Test
    void aLostVoteFailsAllLaterCalls() throws Exception {
        log.recover(GroupId.DEFAULT, SELF);
        log.hardState(VOTE);
        database.breakConnections();

        assertThatThrownBy(() -> log.append(ENTRIES)).hasMessageContaining("the connection to test.db was lost");
        assertThatThrownBy(log::sync).hasMessageContaining("the connection to test.db was lost");
    }

    @Test
    void aLogThatAnotherProcessHasClaimedIsNotEvenRead() throws Exception {
        log.recover(GroupId.DEFAULT, SELF);
        database.breakConnections();
        try (JdbcLog other = new JdbcLog(database)) {
            other.recover(GroupId.DEFAULT, SELF);
        }

        assertThatThrownBy(() -> log.read(0, 1, 1)).hasMessageContaining("another process has claimed");
        assertThat(RiskSource.of(log)).hasSize(1);
    }

    @Test
    void aDatabaseThatHasLostACommitIsRefused() throws Exception {
        log.recover(GroupId.DEFAULT, SELF);
        database.breakConnections();
        byte[] backup = Files.readAllBytes(directory.resolve("test.db"));
        log.hardState(VOTE);
        log.sync();
        database.breakConnections();
        Files.write(directory.resolve("test.db"), backup);

        assertThatThrownBy(() -> log.append(ENTRIES)).hasMessageContaining("has lost commits");
    }

    @ParameterizedTest
    @CsvSource({"REQUEST_IS_LOST, ''", "ANSWER_IS_LOST, first"})
    void snapshotsContinueAfterAnUnansweredCommit(BreakableSqlite.Commit commit, String found) throws Exception {
        try (SnapshotStore store = new JdbcSnapshots(database)) {
            store.claim(GroupId.DEFAULT, SELF);
            store.saveNote(Bytes.EMPTY);
            database.nextCommit = commit;

            assertThatThrownBy(() -> store.saveNote(Bytes.utf8("first"))).isInstanceOf(IOException.class);
            assertThat(store.note().toUtf8()).isEqualTo(found);
            store.saveNote(Bytes.utf8("second"));
            assertThat(store.note().toUtf8()).isEqualTo("second");
        }
    }

    @Test
    void aCallGivesUpAfterTheLongestOutageAndTheNextTriesAgain() throws Exception {
        try (Sql sql = new Sql(database, "owner", Duration.ZERO)) {
            sql.claim(GroupId.DEFAULT, SELF);
            database.breakConnections();
            database.isDown = true;

            assertThatThrownBy(() -> sql.list("SELECT 1", row -> row.getInt(1)))
                    .hasMessageContainingAll("the connection to test.db", "connection refused", "Gave up");
            database.isDown = false;
            assertThat(sql.list("SELECT 1", row -> row.getInt(1))).containsExactly(1);
        }
    }
}
