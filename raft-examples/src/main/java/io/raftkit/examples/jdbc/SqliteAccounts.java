package io.raftkit.examples.jdbc;

import io.raftkit.model.Bytes;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Accounts in SQLite. The command {@code ada bob 7} transfers 7 from ada to bob, and returns bob's new balance. Only
 * the account {@code bank} can be overdrawn. The query {@code ada} returns her balance.
 */
public class SqliteAccounts extends SqliteStateMachine {
    private static final Pattern TRANSFER = Pattern.compile("(\\S+) (\\S+) (\\d{1,9})");

    private static final String SCHEMA = """
            CREATE TABLE IF NOT EXISTS account (
                name TEXT PRIMARY KEY,
                balance INTEGER NOT NULL CHECK (balance >= 0 OR name = 'bank'))
            """;

    /** Opens the accounts in a directory, which is created if necessary. */
    public SqliteAccounts(Path directory) {
        super(directory, SCHEMA);
    }

    @Override
    protected Bytes apply(Connection db, ApplyContext context, Bytes command) throws SQLException {
        Matcher transfer = TRANSFER.matcher(command.toUtf8());
        if (!transfer.matches()) {
            return Bytes.utf8("expected two names and an amount"); // an exception would stop all nodes
        }
        long amount = Long.parseLong(transfer.group(3));
        add(db, transfer.group(2), amount);
        add(db, transfer.group(1), -amount); // an overdraft undoes both changes
        return Bytes.utf8(String.valueOf(balance(db, transfer.group(2))));
    }

    @Override
    protected Bytes query(Connection db, Bytes query) throws SQLException {
        return Bytes.utf8(String.valueOf(balance(db, query.toUtf8())));
    }

    private static void add(Connection db, String name, long amount) throws SQLException {
        try (PreparedStatement put = db.prepareStatement("REPLACE INTO account VALUES (?, ?)")) {
            put.setString(1, name);
            put.setLong(2, balance(db, name) + amount);
            put.executeUpdate();
        }
    }

    private static long balance(Connection db, String name) throws SQLException {
        try (PreparedStatement select = db.prepareStatement("SELECT balance FROM account WHERE name = ?")) {
            select.setString(1, name);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }
}
