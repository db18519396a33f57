package io.raftkit.examples.jdbc;

import io.raftkit.error.StorageException;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;

/**
 * A schema in PostgreSQL. Needs the driver {@code org.postgresql:postgresql} at run time, and a session of its own: a
 * pooler in transaction mode would lose the lock and the settings.
 *
 * @param url such as {@code jdbc:postgresql://host/database?user=raft&password=secret}
 * @param schema holds the tables of one node; created if necessary
 * @param store {@code log} or {@code snapshots}; selects the advisory lock, so that both stores can share a schema
 */
public record Postgres(String url, String schema, String store) implements Database {
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /** A log store in the tables {@code raft_log_*}. */
    public static LogStore log(String url, String schema) {
        return new BlockingLogStore(new JdbcLog(new Postgres(url, schema, "log")));
    }

    /** A snapshot store in the tables {@code raft_snapshot*}. */
    public static SnapshotStore snapshots(String url, String schema) {
        return new JdbcSnapshots(new Postgres(url, schema, "snapshots"));
    }

    @Override
    public Connection connect() throws SQLException {
        Properties defaults = new Properties(); // the URL overrides them
        defaults.setProperty("socketTimeout", "60"); // seconds; otherwise a silent server blocks the store for ever
        defaults.setProperty("targetServerType", "primary"); // the URL may also list read-only standbys
        Connection connection =
                DriverManager.getDriver(url).connect(url, defaults); // getConnection's error would reveal the URL
        try (Statement statement = connection.createStatement()) {
            String name = statement.enquoteIdentifier(schema, true);
            statement.execute("SET search_path = " + name);
            if (connection.getSchema() == null) { // IF NOT EXISTS would need the right to create schemas
                statement.execute("CREATE SCHEMA " + name);
            }
            statement.execute("SET synchronous_commit = on"); // with off, a crash loses commits
            // The server releases the lock of a machine that has vanished after about half a minute.
            statement.execute("SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 2");
            statement.execute("SET lock_timeout = '3s'"); // a session that has just been closed still holds the lock
            statement.execute("SELECT pg_advisory_lock(" + store.hashCode() + ", oid::int)"
                    + " FROM pg_namespace WHERE nspname = current_schema()");
            statement.execute("RESET lock_timeout");
            return connection;
        } catch (SQLException e) {
            connection.close();
            if (LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw new StorageException(this + " is in use: stop the other node or choose another schema", e);
            }
            throw e;
        }
    }

    @Override
    public String bytesType() {
        return "BYTEA";
    }

    /** Leaves out the parts of the URL that may hold a password. */
    @Override
    public String toString() {
        return url.replaceFirst("\\?.*", "").replaceFirst("//.*@", "//") + " (" + store + " in schema " + schema + ")";
    }
}
