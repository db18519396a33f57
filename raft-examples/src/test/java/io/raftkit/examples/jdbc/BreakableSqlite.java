package io.raftkit.examples.jdbc;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** SQLite with the failures of a database server. */
final class BreakableSqlite implements Database {
    /** What happens to the next commit. */
    enum Commit {
        WORKS,
        REQUEST_IS_LOST,
        ANSWER_IS_LOST
    }

    private final Database database;
    private final List<Connection> connections = new ArrayList<>();

    boolean isDown;
    Commit nextCommit = Commit.WORKS;
    boolean isInTransaction;

    BreakableSqlite(Path directory) {
        database = new Sqlite(directory, "test.db");
    }

    void breakConnections() throws SQLException {
        for (Connection each : connections) {
            each.close();
        }
    }

    @Override
    public Connection connect() throws SQLException, IOException {
        if (isDown) {
            throw new SQLException("connection refused");
        }
        Connection real = database.connect();
        connections.add(real);
        InvocationHandler handler = (proxy, method, arguments) -> {
            before(method.getName(), real);
            try {
                return method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return (Connection)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Connection.class}, handler);
    }

    private void before(String method, Connection real) throws SQLException {
        isInTransaction = switch (method) {
            case "prepareStatement" -> !real.getAutoCommit();
            case "commit", "rollback" -> false;
            default -> isInTransaction;
        };
        if (method.equals("commit") && nextCommit != Commit.WORKS) {
            if (nextCommit == Commit.ANSWER_IS_LOST) {
                real.commit();
            }
            nextCommit = Commit.WORKS;
            real.close();
        }
    }

    @Override
    public String bytesType() {
        return database.bytesType();
    }

    @Override
    public String toString() {
        return "test.db";
    }
}
