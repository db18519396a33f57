package io.raftkit.examples.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks errors, imports and migrations, which the contract does not cause. */
class SqliteStateMachineTest {
    private static final Bytes FIRST = Bytes.utf8("first");
    private static final Bytes SECOND = Bytes.utf8("second");

    /** Violates the constraint, and makes SQLite roll back as it may after an I/O error. */
    private static final String ROLLS_BACK = "INSERT OR ROLLBACK INTO account VALUES ('eve', -1)";

    private static final String KEYS = "PRAGMA foreign_keys = ON";
    private static final String FIRST_VERSION = "PRAGMA user_version = 1";
    private static final String ORPHAN = "INSERT INTO purchase VALUES (99)";

    private final Path directory;

    SqliteStateMachineTest(@TempDir Path parent) {
        directory = parent.resolve("100% #1");
    }

    /** Also executes commands and queries that begin with {@code sql:}. */
    private static final class WithSql extends SqliteAccounts {
        WithSql(Path directory) {
            super(directory);
        }

        @Override
        protected Bytes apply(Connection db, ApplyContext context, Bytes command) throws SQLException {
            return executed(db, command) ? Bytes.EMPTY : super.apply(db, context, command);
        }

        @Override
        protected Bytes query(Connection db, Bytes query) throws SQLException {
            return executed(db, query) ? Bytes.EMPTY : super.query(db, query);
        }

        private static boolean executed(Connection db, Bytes request) throws SQLException {
            boolean isSql = request.toUtf8().startsWith("sql:");
            if (isSql) {
                run(db, request.slice(4).toUtf8());
            }
            return isSql;
        }
    }

    /** Executes each command as SQL, and answers a query with the first value that it selects. */
    private static final class Shop extends SqliteStateMachine {
        Shop(Path directory, String lastStatement) {
            super(
                    directory,
                    "CREATE TABLE IF NOT EXISTS customer (id INTEGER PRIMARY KEY, fax TEXT)",
                    "CREATE INDEX IF NOT EXISTS by_fax ON customer (fax)",
                    "CREATE TABLE IF NOT EXISTS purchase (customer INTEGER REFERENCES customer ON DELETE CASCADE)",
                    lastStatement);
        }

        @Override
        protected Bytes apply(Connection db, ApplyContext context, Bytes command) throws SQLException {
            run(db, command.toUtf8());
            return Bytes.utf8("ok");
        }

        @Override
        protected Bytes query(Connection db, Bytes query) throws SQLException {
            try (Statement select = db.createStatement();
                    ResultSet row = select.executeQuery(query.toUtf8())) {
                row.next();
                return Bytes.utf8(row.getString(1));
            }
        }
    }

    private static String apply(SqliteStateMachine state, String command) {
        return state.apply(new ApplyContext(1, 1, 0), Bytes.utf8(command)).toUtf8();
    }

    private static String query(SqliteStateMachine state, String query) {
        return state.query(Bytes.utf8(query)).toUtf8();
    }

    private static ByteArrayInputStream snapshotOf(SqliteStateMachine state) throws IOException {
        state.commit(state.position()).finish();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (Capture capture = state.capture()) {
            capture.writeTo(snapshot);
        }
        return new ByteArrayInputStream(snapshot.toByteArray());
    }

    @Test
    void violatedConstraintUndoesOnlyItsCommand() {
        try (SqliteAccounts state = new SqliteAccounts(directory)) {
            assertThat(apply(state, "bank ada 5")).isEqualTo("5");
            assertThat(apply(state, "ada bob 6")).isEqualTo("refused");

            assertThat(query(state, "ada")).isEqualTo("5");
            assertThat(query(state, "bob")).isEqualTo("0");
        }
    }

    @Test
    void errorThatOtherServersMayNotGetIsThrown() {
        try (WithSql state = new WithSql(directory)) {
            apply(state, "sql:PRAGMA max_page_count = 1");

            assertThatThrownBy(() -> apply(state, "bank " + "a".repeat(100_000) + " 1"))
                    .hasMessageContaining("SQLITE_FULL");
            assertThatThrownBy(() -> state.commit(FIRST)).hasMessageContaining("SQLITE_FULL");
        }
    }

    @Test
    void queryChangesNothingAndItsErrorFailsOnlyThatQuery() {
        try (WithSql state = new WithSql(directory)) {
            apply(state, "bank ada 5");

            query(state, "sql:DELETE FROM account");
            assertThatThrownBy(() -> query(state, "sql:SELECT * FROM missing")).hasMessageContaining("no such table");

            assertThat(query(state, "ada")).isEqualTo("5");
            assertThat(state.risks()).isEmpty();
        }
    }

    @Test
    void queryThatRollsBackTheTransactionFailsAllLaterCalls() throws IOException {
        try (WithSql state = new WithSql(directory)) {
            apply(state, "bank ada 5");
            state.commit(FIRST).finish();
            apply(state, "bank ada 2");

            assertThatThrownBy(() -> query(state, "sql:" + ROLLS_BACK)).hasMessageContaining("a restart");
            assertThatThrownBy(() -> query(state, "ada")).hasMessageContaining("a restart");
            assertThatThrownBy(() -> apply(state, "bank ada 1")).hasMessageContaining("a restart");
            assertThatThrownBy(() -> state.commit(SECOND)).hasMessageContaining("a restart");
            assertThat(state.risks()).hasSize(1);
        }

        try (SqliteAccounts state = new SqliteAccounts(directory)) {
            assertThat(state.position()).isEqualTo(FIRST);
            assertThat(query(state, "ada")).isEqualTo("5");
        }
    }

    @Test
    void existingDatabaseWithAnotherPageSizeCanBeImported() throws Exception {
        Path old = Files.createDirectories(directory.resolve("old"));
        try (Connection db = DriverManager.getConnection(
                "jdbc:sqlite:" + old.resolve("state.db").toUri())) {
            SqliteStateMachine.run(
                    db,
                    "PRAGMA page_size = 1024",
                    "CREATE TABLE account (name TEXT PRIMARY KEY, balance INTEGER)",
                    "INSERT INTO account VALUES ('ada', 5)");
        }

        try (SqliteAccounts imported = new SqliteAccounts(old);
                SqliteAccounts state = new SqliteAccounts(directory)) {
            state.restore(snapshotOf(imported));
            state.commit(FIRST).finish();

            assertThat(imported.position()).isEqualTo(Bytes.EMPTY);
            assertThat(query(state, "ada")).isEqualTo("5");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartDoesNotUndoAMigration(boolean dropsColumn) throws IOException {
        try (Shop state = new Shop(directory, FIRST_VERSION)) {
            assertThat(query(state, "PRAGMA user_version")).isEqualTo("1");
            apply(state, "DROP INDEX by_fax");
            if (dropsColumn) {
                apply(state, "ALTER TABLE customer DROP COLUMN fax");
            }
            apply(state, "PRAGMA user_version = 2");
            state.commit(FIRST).finish();
        }

        try (Shop state = new Shop(directory, FIRST_VERSION)) {
            assertThat(query(state, "SELECT count(*) FROM pragma_index_list('customer')"))
                    .isEqualTo("0");
            assertThat(query(state, "PRAGMA user_version")).isEqualTo("2");
        }
    }

    @Test
    void foreignKeysAreEnforcedAlsoAfterARestoreAndARestart() throws IOException {
        try (Shop source = new Shop(directory.resolve("source"), KEYS);
                Shop state = new Shop(directory, KEYS)) {
            apply(source, "INSERT INTO customer (id) VALUES (1)");
            apply(source, "INSERT INTO purchase VALUES (1)");
            assertThat(apply(source, ORPHAN)).isEqualTo("refused");

            state.restore(snapshotOf(source));
            state.commit(FIRST).finish();
            assertThat(apply(state, ORPHAN)).isEqualTo("refused");
        }

        try (Shop state = new Shop(directory, KEYS)) {
            assertThat(query(state, "SELECT count(*) FROM purchase")).isEqualTo("1");
            apply(state, "DROP TABLE customer");
            assertThat(query(state, "SELECT count(*) FROM purchase")).isEqualTo("0");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            /* keys */ pragma main.foreign_keys(1)                | PRAGMA foreign_keys                       | 1
            "-- exact\nPRAGMA case_sensitive_like = ON"           | SELECT 'a' LIKE 'A'                       | 0
            PRAGMA quick_check(customer)                          | SELECT count(*) FROM customer             | 0
            CREATE TEMP VIEW total AS SELECT count(*) FROM customer | SELECT * FROM total                     | 0
            CREATE VIEW temp.total AS SELECT count(*) FROM customer | SELECT * FROM total                     | 0
            ATTACH ':memory:' AS other                            | SELECT count(*) FROM other.sqlite_master  | 0
            """)
    void statementsThatSetUpTheConnectionRunAtEveryStart(String statement, String question, String answer) {
        for (int start = 0; start < 2; start++) {
            try (Shop state = new Shop(directory, statement)) {
                assertThat(query(state, question)).isEqualTo(answer);
            }
        }
    }

    @Test
    void foreignKeysAreNotEnforcedWithoutTheirPragma() {
        try (Shop state = new Shop(directory, FIRST_VERSION)) {
            assertThat(apply(state, ORPHAN)).isEqualTo("ok");
        }
    }

    @Test
    void importedDatabaseKeepsItsOrphansAndGetsTheMissingTables() throws Exception {
        Path file = Files.createDirectories(directory).resolve("state.db");
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file.toUri())) {
            SqliteStateMachine.run(db, "CREATE TABLE purchase (customer INTEGER REFERENCES customer)", ORPHAN);
        }

        try (Shop state = new Shop(directory, KEYS)) {
            assertThat(query(state, "SELECT count(*) FROM purchase")).isEqualTo("1");
            assertThat(query(state, "SELECT count(*) FROM customer")).isEqualTo("0");
        }
    }

    @Test
    void snapshotThatDoesNotFitFailsTheCommit() throws IOException {
        try (SqliteAccounts large = new SqliteAccounts(directory.resolve("large"));
                WithSql state = new WithSql(directory)) {
            apply(large, "bank " + "a".repeat(100_000) + " 1");
            apply(state, "sql:PRAGMA max_page_count = 1");
            state.restore(snapshotOf(large));

            assertThatThrownBy(() -> state.commit(FIRST)).hasMessageContaining("database is full");
        }
    }

    @Test
    void allStatementsOfATextRunAndOnlyThoseOfTheConnectionRunAgain() {
        String script = """
                PRAGMA foreign_keys = ON; INSERT INTO customer VALUES (1, 'a;b'); -- once;
                CREATE TEMP TRIGGER mark AFTER INSERT ON purchase BEGIN UPDATE customer SET fax = 'end;'; END;
                """;
        new Shop(directory, script).close();

        try (Shop shop = new Shop(directory, script)) {
            apply(shop, "INSERT INTO purchase VALUES (1); INSERT INTO purchase VALUES (1)");

            assertThat(query(shop, "SELECT count(*) FROM purchase")).isEqualTo("2");
            assertThat(query(shop, "SELECT group_concat(fax) FROM customer")).isEqualTo("end;");
            assertThat(apply(shop, "INSERT INTO purchase VALUES (7)")).isEqualTo("refused");
        }
    }
}
