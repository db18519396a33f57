package io.raftkit.examples.jdbc;

import io.raftkit.error.StorageException;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A SQLite database. Needs the driver {@code org.xerial:sqlite-jdbc} at run time. Log and snapshots have a file each,
 * because a file has one writer at a time, and the log must not wait for a snapshot.
 *
 * @param directory created if necessary
 * @param fileName the database in that directory
 */
public record Sqlite(Path directory, String fileName) implements Database {
    private static final int SQLITE_BUSY = 5;

    /** A log store in the file {@code log.db}. */
    public static LogStore log(Path directory) {
        return new BlockingLogStore(new JdbcLog(new Sqlite(directory, "log.db")));
    }

    /** A snapshot store in the file {@code snapshots.db}. */
    public static SnapshotStore snapshots(Path directory) {
        return new JdbcSnapshots(new Sqlite(directory, "snapshots.db"));
    }

    @Override
    public Connection connect() throws SQLException, IOException {
        DurableFiles.createDirectories(directory);
        Connection connection = DriverManager.getConnection(
                "jdbc:sqlite:" + directory.resolve(fileName).toUri());
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA busy_timeout = 0");
            statement.execute("PRAGMA locking_mode = EXCLUSIVE");
            statement.execute("PRAGMA journal_mode = WAL"); // takes the lock
            statement.execute("PRAGMA synchronous = FULL"); // with NORMAL, a power failure loses commits
            statement.execute("PRAGMA fullfsync = ON"); // on macOS, a plain sync leaves data in the drive's cache
            return connection;
        } catch (SQLException e) {
            connection.close();
            if (e.getErrorCode() == SQLITE_BUSY) {
                throw new StorageException(this + " is in use: stop the other node or choose another directory", e);
            }
            throw e;
        }
    }

    @Override
    public String bytesType() {
        return "BLOB";
    }

    @Override
    public String toString() {
        return directory.resolve(fileName).toString();
    }
}
