package io.raftkit.examples.jdbc;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JDBC connection of a log or snapshot store. Runs one statement at a time, and reports failures by IOException.
 *
 * <p>A lost connection takes the open transaction and the store's lock with it. It is therefore replaced only if no
 * change was waiting for its commit, and the database is as this store left it. A version in the owner table proves the
 * latter: each claim sets it to a random number, and each transaction adds one. The version differs if another process
 * has claimed the store, or if the database has lost commits, as in a failover to a replica that was behind.
 */
final class Sql implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sql.class);

    /** Without a fetch size, some drivers load a whole result into the heap. */
    private static final int FETCHED_ROWS = 64;

    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
    private static final int RETRY_MILLIS = 200;
    private static final int VALIDATION_SECONDS = 5;

    private final Database database;
    private final String ownerTable;
    private final Duration maxOutage;

    private @Nullable Connection connection;

    /** The last committed value of the owner table's column {@code starts}, which each transaction increments. */
    private long version;

    /** Whether a caller relies on changes that are not committed yet. */
    private boolean hasChanges;

    /** Whether a commit was sent and not answered. */
    private boolean isInDoubt;

    private volatile boolean isOpen;

    /** Why a call is waiting to reconnect to the database; null if none is. */
    private volatile @Nullable String outage;

    /** Why all further calls fail; null unless the store has failed permanently. */
    private volatile @Nullable String failure;

    /** A function that calls JDBC. It may be called again on a new connection. */
    interface Call<A, R> {
        R apply(A argument) throws SQLException, IOException;
    }

    private interface Work<R> {
        R run() throws SQLException, IOException;
    }

    Sql(Database database, String ownerTable) {
        this(database, ownerTable, MAX_OUTAGE);
    }

    /** A call waits up to {@code maxOutage} for a new connection. */
    Sql(Database database, String ownerTable, Duration maxOutage) {
        this.database = database;
        this.ownerTable = ownerTable;
        this.maxOutage = maxOutage;
    }

    /** Connects, and refuses a database whose owner table names another node or group. */
    synchronized void claim(GroupId group, NodeId node) throws IOException {
        String self = group + "/" + node;
        try {
            connection = database.connect();
            execute("CREATE TABLE IF NOT EXISTS " + ownerTable
                    + " (node VARCHAR(255) NOT NULL, starts BIGINT NOT NULL)");
            String owner = select("SELECT node FROM " + ownerTable, rows -> rows.next() ? rows.getString(1) : "");
            if (owner.isEmpty()) {
                execute("INSERT INTO " + ownerTable + " VALUES (?, 0)", self);
            } else if (!owner.equals(self)) {
                throw new StorageException(database + " belongs to " + owner + ": give " + self + " its own database");
            }
            // A killed process can leave a commit that is visible but not synced. This commit makes it durable.
            version = new SecureRandom().nextLong(Long.MAX_VALUE / 2);
            execute("UPDATE " + ownerTable + " SET starts = ?", version);
            connection().setAutoCommit(false);
            hasChanges = false;
            isOpen = true;
        } catch (SQLException e) {
            throw new IOException("cannot open " + database + ": " + describe(e), e);
        }
    }

    /** Makes a change that waits for {@link #commit}, and returns the number of changed rows. */
    int update(String text, @Nullable Object... parameters) throws IOException {
        return change(text, PreparedStatement::executeUpdate, parameters);
    }

    /** Like {@link #update}, but lets {@code call} execute the statement. */
    synchronized <T> T change(String text, Call<PreparedStatement, T> call, @Nullable Object... parameters)
            throws IOException {
        T result = attempt(() -> {
            beginChanges();
            return prepare(text, call, parameters);
        });
        hasChanges = true;
        return result;
    }

    synchronized void commit() throws IOException {
        if (hasChanges) {
            version = attempt(this::commitChanges);
            hasChanges = false;
        }
    }

    /** Makes a change in a transaction of its own. After an exception, it may or may not be committed. */
    synchronized int updateAndCommit(String text, @Nullable Object... parameters) throws IOException {
        return attempt(() -> {
            beginChanges();
            int rows = execute(text, parameters);
            version = commitChanges();
            return rows;
        });
    }

    /** Runs a query, and maps each row to a value. */
    <T> List<T> list(String text, Call<ResultSet, T> ofRow, Object... parameters) throws IOException {
        Call<ResultSet, List<T>> ofRows = rows -> {
            List<T> values = new ArrayList<>();
            while (rows.next()) {
                values.add(ofRow.apply(rows));
            }
            return values;
        };
        return query(text, ofRows, parameters);
    }

    /**
     * Runs a query, and maps its result set to one value. Unless changes await a commit, then ends the transaction,
     * because a server may time out an idle one.
     */
    synchronized <T> T query(String text, Call<ResultSet, T> ofRows, Object... parameters) throws IOException {
        try {
            return attempt(() -> select(text, ofRows, parameters));
        } finally {
            if (!hasChanges) {
                rollBack();
            }
        }
    }

    /** Reports a permanent failure or a current outage of the database as a risk. Does not block. */
    List<Risk> risks() {
        String problem = failure != null ? failure : outage;
        return problem == null ? List.of() : List.of(new Risk(Risk.Kind.OTHER, problem));
    }

    /** Discards uncommitted changes, and disconnects, which releases the store's lock in the database. */
    @Override
    public void close() {
        isOpen = false; // makes a call that is reconnecting give up and release the monitor
        synchronized (this) {
            rollBack(); // some drivers would commit, even half of a change that has failed
            disconnect();
        }
    }

    /**
     * Runs {@code work}, and repeats it once on a new connection if the old one was lost with no uncommitted changes
     * and no commit in doubt.
     */
    private <T> T attempt(Work<T> work) throws IOException {
        for (boolean isRepeated = false; ; isRepeated = true) {
            if (failure != null) {
                throw new IOException(failure);
            }
            if (connection == null && isOpen) {
                reconnect();
            }
            try {
                return work.run();
            } catch (SQLException e) {
                // The exception may quote application data, so it is not attached as a cause. See describe().
                rollBack();
                disconnectUnlessValid();
                boolean isLost = connection == null;
                String problem = isLost
                        ? "the connection to " + database + " was lost: " + describe(e)
                        : "a statement failed in " + database + ": " + describe(e);
                if (hasChanges) {
                    throw failPermanently(problem + ". The open transaction may be lost, so the store cannot continue");
                }
                isInDoubt &= isLost;
                if (!isLost || isInDoubt || isRepeated) {
                    throw new IOException(problem);
                }
                LOG.info("{}. Reconnecting", problem);
            }
        }
    }

    private void reconnect() throws IOException {
        long start = System.nanoTime();
        try {
            while (isOpen && !tryToReconnect()) {
                if (System.nanoTime() - start >= maxOutage.toNanos()) {
                    throw new IOException(outage + ". Gave up after " + maxOutage.toSeconds() + " s");
                }
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(outage);
        } finally {
            outage = null;
        }
    }

    private boolean tryToReconnect() throws IOException {
        long found;
        try {
            connection = database.connect();
            found = select("SELECT starts FROM " + ownerTable, rows -> rows.next() ? rows.getLong(1) : -1);
            connection().setAutoCommit(false);
        } catch (SQLException | IOException | RuntimeException e) {
            // This includes the error that the store is in use: the lost connection may still hold the lock.
            disconnect();
            String problem = "the connection to " + database + " was lost, and a new one fails: " + e.getMessage();
            if (outage == null) {
                LOG.warn("{}", problem);
            }
            outage = problem;
            return false;
        }
        if (found != version && !(isInDoubt && found == version + 1)) {
            throw wrongVersion();
        }
        version = found;
        isInDoubt = false;
        LOG.info("reconnected to {}", database);
        return true;
    }

    private void beginChanges() throws SQLException, IOException {
        if (!hasChanges
                && execute("UPDATE " + ownerTable + " SET starts = starts + 1 WHERE starts = ?", version) == 0) {
            throw wrongVersion();
        }
    }

    /** Commits the transaction, and returns the new value for {@link #version}. */
    private long commitChanges() throws SQLException, IOException {
        isInDoubt = true;
        connection().commit();
        isInDoubt = false;
        return version + 1;
    }

    private IOException wrongVersion() {
        return failPermanently(database + " has changed outside this store's connection. If another process has claimed"
                + " it, run only one, and restart that. If the database has lost commits in a restore or a failover,"
                + " give the node empty stores, and add it to the cluster again");
    }

    private IOException failPermanently(String problem) {
        failure = problem;
        close();
        return new IOException(problem);
    }

    private int execute(String text, @Nullable Object... parameters) throws SQLException, IOException {
        return prepare(text, PreparedStatement::executeUpdate, parameters);
    }

    private <T> T select(String text, Call<ResultSet, T> ofRows, Object... parameters)
            throws SQLException, IOException {
        Call<PreparedStatement, T> query = statement -> {
            statement.setFetchSize(FETCHED_ROWS);
            try (ResultSet rows = statement.executeQuery()) {
                return ofRows.apply(rows);
            }
        };
        return prepare(text, query, parameters);
    }

    private <T> T prepare(String text, Call<PreparedStatement, T> call, @Nullable Object... parameters)
            throws SQLException, IOException {
        try (PreparedStatement statement = connection().prepareStatement(text)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return call.apply(statement);
        }
    }

    private Connection connection() throws IOException {
        if (connection == null) {
            throw new IOException("the store in " + database + " is not open");
        }
        return connection;
    }

    private void rollBack() {
        try {
            if (connection != null) {
                connection.rollback();
            }
        } catch (SQLException e) {
            disconnect();
        }
    }

    private void disconnectUnlessValid() {
        try {
            if (connection != null && !connection.isValid(VALIDATION_SECONDS)) {
                disconnect();
            }
        } catch (SQLException e) {
            disconnect();
        }
    }

    private void disconnect() {
        Connection old = connection;
        try (old) {
            connection = null;
        } catch (SQLException e) {
            LOG.warn("cannot close the connection to {}: {}", database, describe(e));
        }
    }

    /**
     * The driver's reason, without the application's data: drivers quote the parameters in the message of a failed
     * batch, and servers quote the row in the lines after the first.
     */
    private static String describe(SQLException error) {
        SQLException reason = error instanceof BatchUpdateException ? error.getNextException() : error;
        String text = reason == null ? "a batch failed" : String.valueOf(reason.getMessage());
        String state = error.getSQLState() == null ? "" : " (SQLSTATE " + error.getSQLState() + ")";
        return text.lines().findFirst().orElse("") + state;
    }
}
