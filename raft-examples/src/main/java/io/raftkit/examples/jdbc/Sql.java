package io.raftkit.examples.jdbc;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The connection of a store. Runs one statement at a time, and reports failures as the ports do: by IOException. */
final class Sql implements Closeable {
    /** Without a fetch size, some drivers load a whole result into the heap. */
    private static final int FETCHED_ROWS = 64;

    private final Database database;
    private @Nullable Connection connection;

    /** A function that calls JDBC. */
    interface Call<A, R> {
        R apply(A argument) throws SQLException, IOException;
    }

    Sql(Database database) {
        this.database = database;
    }

    /** Connects, and refuses a database whose {@code ownerTable} names another node or group. */
    synchronized void connect(String ownerTable, GroupId group, NodeId node) throws IOException {
        try {
            connection = database.connect();
        } catch (SQLException e) {
            throw failure(e);
        }
        String self = group + "/" + node;
        update("CREATE TABLE IF NOT EXISTS " + ownerTable + " (node VARCHAR(255) NOT NULL, starts BIGINT NOT NULL)");
        List<String> owners = list("SELECT node FROM " + ownerTable, row -> row.getString("node"));
        if (owners.isEmpty()) {
            update("INSERT INTO " + ownerTable + " VALUES (?, 1)", self);
        } else if (owners.contains(self)) {
            // A killed process can leave a commit that is visible but not synced. The next commit makes it durable.
            update("UPDATE " + ownerTable + " SET starts = starts + 1");
        } else {
            throw new StorageException(
                    database + " belongs to " + owners.get(0) + ": give " + self + " its own database");
        }
    }

    /** From now on, changes form a transaction that lasts until the next {@link #commit}. */
    synchronized void useTransactions() throws IOException {
        try {
            connection().setAutoCommit(false);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    synchronized void commit() throws IOException {
        try {
            connection().commit();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Returns the number of changed rows. */
    int update(String text, @Nullable Object... parameters) throws IOException {
        return run(text, PreparedStatement::executeUpdate, parameters);
    }

    /** Makes a value of each row. */
    <T> List<T> list(String text, Call<ResultSet, T> ofRow, Object... parameters) throws IOException {
        List<T> values = new ArrayList<>();
        scan(text, row -> values.add(ofRow.apply(row)), parameters);
        return values;
    }

    /** Visits rows until the visitor returns false. */
    void scan(String text, Call<ResultSet, Boolean> visitor, Object... parameters) throws IOException {
        Call<PreparedStatement, Boolean> query = statement -> {
            statement.setFetchSize(FETCHED_ROWS);
            try (ResultSet rows = statement.executeQuery()) {
                boolean wantsMore = true;
                while (wantsMore && rows.next()) {
                    wantsMore = visitor.apply(rows);
                }
                return wantsMore;
            }
        };
        run(text, query, parameters);
    }

    /** Prepares a statement, and lets {@code work} execute it. */
    synchronized <T> T run(String text, Call<PreparedStatement, T> work, @Nullable Object... parameters)
            throws IOException {
        try (PreparedStatement statement = connection().prepareStatement(text)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return work.apply(statement);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /** Discards changes that are not committed, and releases the lock. */
    @Override
    public synchronized void close() throws IOException {
        try (Connection open = connection) {
            connection = null;
            if (open != null && !open.getAutoCommit()) {
                open.rollback(); // some drivers would commit, even half of a change that has failed
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private Connection connection() throws IOException {
        if (connection == null) {
            throw new IOException("the store in " + database + " is not open");
        }
        return connection;
    }

    private IOException failure(SQLException cause) {
        return new IOException(database + ": " + cause.getMessage(), cause);
    }
}
