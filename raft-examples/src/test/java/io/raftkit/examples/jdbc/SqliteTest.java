package io.raftkit.examples.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks syncs and damage, which the contracts cannot do for a database. */
class SqliteTest {
    private static final NodeId SELF = NodeId.of("n1");

    private final Database database;

    SqliteTest(@TempDir Path directory) {
        database = new Sqlite(directory.resolve("100% #1"), "test.db");
    }

    @Test
    void eachCommitIsSynced() throws Exception {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet setting = statement.executeQuery("PRAGMA synchronous")) {
            assertThat(setting.getInt(1)).as("FULL").isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE raft_log_entry SET content = zeroblob(40)", "DELETE FROM raft_log_entry"})
    void aDamagedOrMissingEntryIsRefused(String damage) throws Exception {
        try (JdbcLog log = new JdbcLog(database)) {
            log.recover(GroupId.DEFAULT, SELF);
            for (int index = 1; index <= 3; index++) {
                log.append(List.of(LogEntry.of(new LogId(1, index), EntryType.COMMAND, 0, Bytes.utf8("value"))));
            }
            log.sync();
        }
        execute(damage + " WHERE log_index = 2");

        try (JdbcLog log = new JdbcLog(database)) {
            assertThatThrownBy(() -> log.recover(GroupId.DEFAULT, SELF))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("entry 2 in " + database + " is damaged");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE raft_snapshot_piece SET content = x'02'",
                "DELETE FROM raft_snapshot_piece",
                "UPDATE raft_snapshot SET description = x'02'"
            })
    void aDamagedSnapshotIsNeverRead(String damage) throws Exception {
        Configuration members = new Configuration(ClusterId.NONE, List.of());
        Snapshot snapshot;
        try (SnapshotStore store = claimed();
                SnapshotStore.Writer writer = store.begin(new SnapshotMetadata(new LogId(1, 1), 0, members, 0))) {
            writer.output().write(1);
            snapshot = writer.commit();
        }
        execute(damage);

        try (SnapshotStore store = claimed()) {
            assertThatThrownBy(() -> store.open(snapshot).readAllBytes()).isInstanceOf(IOException.class);
        }
    }

    private SnapshotStore claimed() throws IOException {
        SnapshotStore store = new JdbcSnapshots(database);
        store.claim(GroupId.DEFAULT, SELF);
        return store;
    }

    private void execute(String text) throws Exception {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate(text)).isOne();
        }
    }
}
