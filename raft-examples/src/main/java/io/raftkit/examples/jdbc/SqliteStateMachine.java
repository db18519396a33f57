package io.raftkit.examples.jdbc;

import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.RiskSource;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A state in the SQLite database {@code state.db}. Copy this class, and extend it like {@link SqliteAccounts}. Needs
 * the driver {@code org.xerial:sqlite-jdbc} at run time.
 *
 * <p>One transaction lasts from each commit of the node to the next, and also stores the node's position in the log.
 * Each command is a savepoint in that transaction. The connection is a field, so any thread may make the next call.
 *
 * <ul>
 *   <li>Read only in {@link #query(Connection, Bytes)}. Other connections lack the commands since the last commit.
 *   <li>Do not commit, roll back, or catch {@link SQLException}. Use neither {@code ON CONFLICT ROLLBACK} nor deferred
 *       constraints, which would stop all nodes.
 *   <li>Be deterministic: use {@code ORDER BY}, and neither {@code random()} nor SQLite's clock.
 *   <li>After an error such as a full disk, the node stops. Remove the cause and restart it; nothing is lost.
 * </ul>
 *
 * <p>To import a database, open it as {@code state.db}, and pass the state machine to {@code Backups.create}.
 */
public abstract class SqliteStateMachine
        implements DurableStateMachine, DurableStateMachine.AnyThread, RiskSource, AutoCloseable {
    /** The result of a command that violates a constraint, and therefore changes nothing. */
    public static final Bytes REFUSED = Bytes.utf8("refused");

    private static final int SQLITE_CONSTRAINT = 19;

    private static final Predicate<String> SETS_FOREIGN_KEYS = beginsWith("PRAGMA\\s+(\\w+\\.)?foreign_keys");

    /** Matches a statement whose effect ends with the connection. The two excluded pragmas write to the database. */
    private static final Predicate<String> IS_OF_CONNECTION =
            beginsWith("PRAGMA(?!\\s+(\\w+\\.)?(user_version|application_id))|ATTACH"
                    + "|CREATE\\s+TEMP(ORARY)?|CREATE[^(.]*\\stemp(?=\\.)");

    /** A comment, a quoted text or name, a word, or any other character. */
    private static final Pattern TOKEN =
            Pattern.compile("(?s)(?<blank>\\s+|--[^\\n]*|/\\*.*?\\*/)|'[^']*'|\"[^\"]*\"|`[^`]*`|\\[[^]]*]|\\w+|.");

    private static final Predicate<String> IS_TRIGGER = beginsWith("CREATE\\s+(TEMP(ORARY)?\\s+)?TRIGGER");

    private final Path file;
    private final Path scratch;
    private final Connection connection;

    /** The database that replaces the state at the next commit; null unless {@link #restore} was called. */
    private @Nullable Path received;

    /** Why the transaction may lack applied commands; null while it has them all. */
    private volatile @Nullable Exception failure;

    /** A function that uses the database. */
    protected interface Work<T> {
        T run(Connection db) throws SQLException, IOException;
    }

    /**
     * Opens the database in a directory. Creates both if necessary, and keeps existing data.
     *
     * @param schema statements that create the tables of the application's first version unless they exist. They run
     *     only when a new or imported database is first opened, so that they cannot undo a migration. Make later changes
     *     in {@code apply}, once {@code ApplyContext.applicationVersion} allows them. Statements that set up the
     *     connection run at every start, and must be equal on all servers: pragmas such as {@code PRAGMA foreign_keys =
     *     ON}, {@code ATTACH}, and {@code CREATE TEMP}. A restart empties a temporary table
     */
    protected SqliteStateMachine(Path directory, String... schema) {
        file = directory.resolve("state.db");
        scratch = directory.resolve("scratch");
        try {
            DurableFiles.createDirectories(scratch);
            connection = connect(file);
        } catch (SQLException | IOException e) {
            throw new IllegalStateException("cannot open " + file + ": " + e, e);
        }
        try {
            run(connection, only(SETS_FOREIGN_KEYS, schema)); // SQLite ignores this pragma inside a transaction
            run(connection, "PRAGMA journal_mode = WAL", "PRAGMA journal_size_limit = 33554432");
            run(connection, "PRAGMA synchronous = FULL", "PRAGMA fullfsync = ON", "BEGIN IMMEDIATE");
            if (wasOpened(connection)) {
                run(connection, only(IS_OF_CONNECTION, schema));
            } else {
                run(connection, "CREATE TABLE raft_position (id INTEGER PRIMARY KEY, position BLOB)");
                run(connection, schema);
            }
            run(connection, "COMMIT", "BEGIN IMMEDIATE"); // keeps other writers out
            deleteFilesIn(scratch);
        } catch (SQLException | IOException e) {
            disconnect(connection);
            throw new IllegalStateException("cannot open " + file + ": " + e, e);
        }
    }

    /** Matches a statement that begins with these words, after any comments. */
    private static Predicate<String> beginsWith(String words) {
        return Pattern.compile("(?is)(?>\\s+|--[^\\n]*|/\\*.*?\\*/)*+(" + words + ")\\b.*")
                .asMatchPredicate();
    }

    private static String[] only(Predicate<String> condition, String[] texts) {
        return Stream.of(texts)
                .flatMap(text -> statements(text).stream())
                .filter(condition)
                .toArray(String[]::new);
    }

    /** Splits a text at its semicolons, as SQLite does: a trigger ends only after "; END". */
    private static List<String> statements(String text) {
        List<String> statements = new ArrayList<>();
        String last = "";
        boolean isAfterEnd = false;
        int from = 0;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            if (token.group("blank") == null) {
                if (token.group().equals(";")
                        && (isAfterEnd || !IS_TRIGGER.test(text.substring(from, token.start())))) {
                    statements.add(text.substring(from, token.start()));
                    from = token.end();
                }
                isAfterEnd = last.equals(";") && token.group().equalsIgnoreCase("END");
                last = token.group();
            }
        }
        statements.add(text.substring(from));
        return statements;
    }

    private static boolean wasOpened(Connection db) throws SQLException {
        try (Statement select = db.createStatement();
                ResultSet row = select.executeQuery("SELECT 1 FROM sqlite_master WHERE name = 'raft_position'")) {
            return row.next();
        }
    }

    /** Applies a command to the tables. If that violates a constraint, the result is {@link #REFUSED}. */
    protected abstract Bytes apply(Connection db, ApplyContext context, Bytes command) throws SQLException;

    @Override
    public final Bytes apply(ApplyContext context, Bytes command) {
        return write(db -> {
            run(db, "SAVEPOINT command");
            Bytes result;
            try {
                result = apply(db, context, command);
            } catch (SQLException e) {
                if (e.getErrorCode() != SQLITE_CONSTRAINT) {
                    throw e; // other servers may succeed, so this one must stop instead of skipping the command
                }
                run(db, "ROLLBACK TO command");
                result = REFUSED;
            }
            run(db, "RELEASE command");
            return result;
        });
    }

    /** Releases what an ended session held in the tables; nothing by default. An exception stops the node. */
    protected void sessionEnded(Connection db, ApplyContext context, long session) throws SQLException {}

    @Override
    public final void sessionEnded(ApplyContext context, long session) {
        write(db -> {
            sessionEnded(db, context, session);
            return true;
        });
    }

    /** Answers a query from the tables. An exception fails the query. Its changes are rolled back. */
    protected abstract Bytes query(Connection db, Bytes query) throws SQLException;

    @Override
    public final Bytes query(Bytes query) {
        return read(db -> query(db, query));
    }

    /** Private, so that only the node's calls change the tables. After an exception, all further calls fail. */
    private <T> T write(Work<T> work) {
        if (failure != null) {
            throw new IllegalStateException(problem(), failure);
        }
        try {
            return work.run(connection);
        } catch (SQLException | IOException | RuntimeException e) {
            failure = e;
            throw new IllegalStateException(problem(), e);
        }
    }

    /**
     * Reads the tables, as in {@code nextTimer}. After some errors of a query, SQLite rolls back the whole transaction.
     * The savepoint is then gone, so all further calls fail.
     */
    protected final <T> T read(Work<T> work) {
        execute("SAVEPOINT query");
        try {
            return work.run(connection);
        } catch (SQLException | IOException e) {
            throw new IllegalStateException("the query has failed: " + e, e);
        } finally {
            execute("ROLLBACK TO query", "RELEASE query");
        }
    }

    private void execute(String... statements) {
        write(db -> {
            run(db, statements);
            return true;
        });
    }

    private String problem() {
        return file + " may lack applied commands, which a restart applies again: " + failure;
    }

    @Override
    public List<Risk> risks() {
        return failure == null ? List.of() : List.of(new Risk(Risk.Kind.OTHER, problem()));
    }

    @Override
    public final Bytes position() {
        return read(SqliteStateMachine::positionIn);
    }

    private static Bytes positionIn(Connection db) throws SQLException {
        try (Statement select = db.createStatement();
                ResultSet row = select.executeQuery("SELECT position FROM raft_position WHERE length(position) > 0")) {
            return row.next() ? Bytes.wrap(row.getBytes(1)) : Bytes.EMPTY;
        }
    }

    private static void store(Connection db, Bytes position) throws SQLException {
        try (PreparedStatement put = db.prepareStatement("REPLACE INTO raft_position VALUES (1, ?)")) {
            put.setBytes(1, position.toByteArray());
            put.executeUpdate();
        }
    }

    /** Also syncs, because SQLite cannot do that while the next transaction begins. */
    @Override
    public final Commit commit(Bytes position) {
        return write(db -> {
            if (received == null) {
                store(db, position);
                run(db, "COMMIT");
            } else {
                replaceBy(received, position);
                received = null;
            }
            run(db, "BEGIN IMMEDIATE");
            return Commit.DONE;
        });
    }

    /** Replaces the whole database in one transaction. */
    private void replaceBy(Path copy, Bytes position) throws SQLException, IOException {
        try (Connection other = connect(copy)) {
            store(other, position); // in place of the sender's
            int pageSize = pageSizeOf(connection);
            if (pageSizeOf(other) != pageSize) { // as in an imported database; SQLite would refuse the copy
                run(other, "PRAGMA journal_mode = DELETE", "PRAGMA page_size = " + pageSize, "VACUUM");
            }
        }
        run(connection, "ROLLBACK", "restore from \"" + copy.toUri() + "\"");
        if (!positionIn(connection).equals(position)) { // older drivers do not report every failure
            throw new IOException("SQLite could not copy the snapshot; check the free disk space");
        }
        Files.delete(copy);
    }

    private static int pageSizeOf(Connection db) throws SQLException {
        try (Statement select = db.createStatement();
                ResultSet row = select.executeQuery("SELECT page_size FROM pragma_page_size")) {
            row.next();
            return row.getInt(1);
        }
    }

    @Override
    public long sizeBytes() {
        return file.toFile().length();
    }

    /** A read transaction on a second connection keeps the last commit visible. */
    @Override
    public final Capture capture() {
        Connection reader = read(db -> {
            Connection opened = connect(file);
            try {
                run(opened, "BEGIN", "SELECT count(*) FROM raft_position"); // the first read begins the transaction
                return opened;
            } catch (SQLException e) {
                opened.close();
                throw e;
            }
        });
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                Path copy = Files.createTempFile(scratch, "capture", "");
                try {
                    run(reader, "backup to \"" + copy.toUri() + "\"");
                    new DataOutputStream(target).writeLong(Files.size(copy));
                    Files.copy(copy, target);
                } catch (SQLException e) {
                    throw new IOException("cannot copy " + file + ": " + e, e);
                } finally {
                    Files.delete(copy);
                }
            }

            @Override
            public void close() {
                disconnect(reader);
            }
        };
    }

    /** Only receives the database, so that a crash before the next commit leaves the previous state. */
    @Override
    public final void restore(InputStream source) throws IOException {
        Path copy = scratch.resolve("received");
        received = null;
        Files.deleteIfExists(copy);
        if (new DataInputStream(source).readLong() != Files.copy(source, copy)) {
            throw new EOFException("the database in the snapshot is incomplete");
        }
        received = copy;
    }

    /** Rolls back the commands since the last commit. The node applies them again at its next start. */
    @Override
    public void close() {
        disconnect(connection);
    }

    /** Executes statements without parameters. A text may have several. */
    protected static void run(Connection db, String... statements) throws SQLException {
        for (String sql : statements) {
            try (Statement statement = db.createStatement()) {
                statement.executeUpdate(sql); // execute(..) would ignore all statements after the first
            }
        }
    }

    private static Connection connect(Path database) throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + database.toUri());
    }

    private static void disconnect(Connection db) {
        try {
            db.close();
        } catch (SQLException e) {
            throw new IllegalStateException("cannot close the database: " + e, e);
        }
    }

    private static void deleteFilesIn(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path each : files) {
                Files.delete(each);
            }
        }
    }
}
