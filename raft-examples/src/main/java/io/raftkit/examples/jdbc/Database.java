package io.raftkit.examples.jdbc;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The database or schema that holds one node's log store or snapshot store. Holds all that differs between database
 * products; {@link Sqlite} and {@link Postgres} are examples. Error messages name it by {@code toString()}.
 */
public interface Database {
    /**
     * Opens a connection in auto-commit mode. Called again when the store has lost its connection. The connection must
     *
     * <ul>
     *   <li>commit durably, so that a commit survives a power failure;
     *   <li>hold a lock that keeps a second store out and ends with the connection, such as an advisory lock.
     * </ul>
     *
     * @throws io.raftkit.error.StorageException if another connection holds the lock
     */
    Connection connect() throws SQLException, IOException;

    /** The SQL type for byte arrays of several MiB, such as {@code BLOB}, {@code BYTEA} or {@code LONGBLOB}. */
    String bytesType();
}
