package io.raftkit.examples.jdbc;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.RiskSource;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * An example of a log in a database. All changes between two syncs are one transaction.
 *
 * <pre>
 *   raft_log_owner   one row: group, node, and a counter that reveals outside changes (see {@link Sql})
 *   raft_log_head    one row: incarnation, term and vote, and the base, which is the entry before the first
 *   raft_log_entry   a row for each entry, as {@link LogEntry#record}, which includes a checksum
 * </pre>
 *
 * <p>A connection that is lost between transactions is replaced, see {@link Sql}. Any failure within a transaction
 * stops the node, also a full disk.
 */
public final class JdbcLog implements BlockingLog, RiskSource {
    private static final String RANGE =
            " FROM raft_log_entry WHERE log_index > ? AND log_index <= ? ORDER BY log_index";
    private static final int RECOVERY_BYTES = 4 << 20;

    private final Database database;
    private final Sql sql;

    /** A log that connects when it is recovered. Wrap it in a {@link io.raftkit.spi.BlockingLogStore}. */
    public JdbcLog(Database database) {
        this.database = database;
        this.sql = new Sql(database, "raft_log_owner");
    }

    @Override
    public RecoveredLog recover(GroupId group, NodeId self) throws IOException {
        sql.claim(group, self);
        createIfNew();
        RecoveredLog.Scan log =
                sql.list("SELECT * FROM raft_log_head", JdbcLog::head).getFirst();
        long after = 0;
        for (long upTo; (upTo = lastWithin(after, Long.MAX_VALUE, RECOVERY_BYTES)) > after; after = upTo) {
            entries(after, upTo, log.lastIndex() + 1).forEach(log::append);
        }
        sql.commit();
        return log.finish();
    }

    private void createIfNew() throws IOException {
        sql.update("""
                CREATE TABLE IF NOT EXISTS raft_log_head (
                    incarnation VARCHAR(36) NOT NULL,
                    term BIGINT NOT NULL,
                    vote VARCHAR(64),
                    base_term BIGINT NOT NULL,
                    base_index BIGINT NOT NULL)""");
        sql.update("""
                CREATE TABLE IF NOT EXISTS raft_log_entry (
                    log_index BIGINT PRIMARY KEY,
                    content %s NOT NULL)""".formatted(database.bytesType()));
        if (sql.list("SELECT * FROM raft_log_head", JdbcLog::head).isEmpty()) {
            Incarnation incarnation = new Incarnation(UUID.randomUUID());
            sql.update("INSERT INTO raft_log_head VALUES (?, 0, NULL, 0, 0)", incarnation.toString());
        }
    }

    private static RecoveredLog.Scan head(ResultSet row) throws SQLException {
        LogId base = new LogId(row.getLong("base_term"), row.getLong("base_index"));
        RecoveredLog.Scan log = new RecoveredLog.Scan(Incarnation.parse(row.getString("incarnation")), base);
        String vote = row.getString("vote");
        log.hardState(new HardState(row.getLong("term"), vote == null ? null : NodeId.of(vote)));
        return log;
    }

    @Override
    public void hardState(HardState state) throws IOException {
        NodeId vote = state.votedFor();
        sql.update("UPDATE raft_log_head SET term = ?, vote = ?", state.term(), vote == null ? null : vote.toString());
    }

    /** Uses a batch: one statement for all rows would exceed the database's limit of parameters. */
    @Override
    public void append(List<LogEntry> entries) throws IOException {
        sql.change("INSERT INTO raft_log_entry VALUES (?, ?)", insert -> {
            for (LogEntry entry : entries) {
                insert.setLong(1, entry.index());
                insert.setBytes(2, entry.record().toByteArray());
                insert.addBatch();
            }
            return insert.executeBatch();
        });
    }

    @Override
    public void truncateAfter(long index) throws IOException {
        sql.update("DELETE FROM raft_log_entry WHERE log_index > ?", index);
    }

    @Override
    public void reset(LogId lastIncluded) throws IOException {
        sql.update("DELETE FROM raft_log_entry");
        moveBase(lastIncluded);
    }

    @Override
    public void compact(LogId upTo) throws IOException {
        if (sql.update("DELETE FROM raft_log_entry WHERE log_index <= ?", upTo.index()) > 0) {
            moveBase(upTo);
        }
    }

    private void moveBase(LogId base) throws IOException {
        sql.update("UPDATE raft_log_head SET base_term = ?, base_index = ?", base.term(), base.index());
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) throws IOException {
        boolean hasFirst = !sql.list("SELECT 1 FROM raft_log_entry WHERE log_index = ?", row -> true, after + 1)
                .isEmpty();
        return hasFirst ? entries(after, lastWithin(after, upTo, maxBytes), after + 1) : List.of();
    }

    /**
     * The last index up to which the entries after {@code after} fit into {@code maxBytes}; the first one always does.
     * A driver holds many rows in the heap at once, so no query may select more content than its caller wants.
     */
    private long lastWithin(long after, long upTo, long maxBytes) throws IOException {
        Sql.Call<ResultSet, Long> sum = rows -> {
            long last = after;
            for (long bytes = 0; rows.next() && ((bytes += rows.getLong(2)) <= maxBytes || last == after); ) {
                last = rows.getLong(1);
            }
            return last;
        };
        return sql.query("SELECT log_index, length(content)" + RANGE, sum, after, upTo);
    }

    private List<LogEntry> entries(long after, long upTo, long first) throws IOException {
        Sql.Call<ResultSet, List<LogEntry>> parse = rows -> {
            List<LogEntry> entries = new ArrayList<>();
            while (rows.next()) {
                entries.add(entry(rows, first + entries.size()));
            }
            return entries;
        };
        return sql.query("SELECT content" + RANGE, parse, after, upTo);
    }

    /** Parses the row's entry. Fails if it is corrupt or does not have the given {@code index}. */
    private LogEntry entry(ResultSet row, long index) throws SQLException {
        try {
            LogEntry entry = LogEntry.parse(Bytes.wrap(row.getBytes("content")));
            if (entry.index() != index) {
                throw new CorruptRecordException("found entry " + entry.index() + " instead");
            }
            return entry;
        } catch (CorruptRecordException e) {
            throw new StorageException(
                    "entry " + index + " in " + database + " is damaged (" + e.getMessage()
                            + "): give the node empty stores, and add it to the cluster again",
                    e);
        }
    }

    @Override
    public void sync() throws IOException {
        sql.commit();
    }

    @Override
    public List<Risk> risks() {
        return sql.risks();
    }

    @Override
    public void close() throws IOException {
        sql.close();
    }
}
