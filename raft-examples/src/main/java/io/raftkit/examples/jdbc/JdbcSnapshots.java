package io.raftkit.examples.jdbc;

import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An example of a snapshot store in a database. It keeps the last two snapshots.
 *
 * <pre>
 *   raft_snapshot_owner   one row: group, node, and a counter that reveals outside changes (see {@link Sql})
 *   raft_snapshot_piece   the states, in rows of up to 1 MiB, so that none has to fit into the heap
 *   raft_snapshot         {@link Snapshot#encode} and the node's incarnation, inserted after the last piece:
 *                         this commits the snapshot
 *   raft_snapshot_note    the marker that the node's state has diverged, if any ({@link #saveNote})
 *   raft_snapshot_checkpoint
 *                         the checkpoint in pieces; an empty piece at byte -1, inserted last, commits it
 * </pre>
 *
 * <p>Each statement is a transaction of its own, so writers and readers can share a connection. Each attempt has a new
 * id, so a piece that is being read is never replaced. An interrupted transfer from another node starts again from
 * zero. A lost connection is replaced, see {@link Sql}; it fails at most the call that was committing.
 */
public final class JdbcSnapshots implements SnapshotStore, CheckpointStore, RiskSource {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcSnapshots.class);
    private static final int KEPT = 2;
    private static final int PIECE_BYTES = 1 << 20;
    private static final String SNAPSHOT_PIECES = "raft_snapshot_piece";
    private static final String CHECKPOINT_PIECES = "raft_snapshot_checkpoint";

    private final Database database;
    private final Sql sql;

    /** The ids of the open writers. */
    private final Set<Long> writing = new HashSet<>();

    private Incarnation incarnation = Incarnation.UNKNOWN;
    private long lastId;

    private record Stored(long id, Snapshot snapshot, Incarnation incarnation) {}

    /** A store that connects to the database when the node calls {@link #claim}. */
    public JdbcSnapshots(Database database) {
        this.database = database;
        this.sql = new Sql(database, "raft_snapshot_owner");
    }

    @Override
    public synchronized void claim(GroupId group, NodeId node) throws IOException {
        sql.claim(group, node);
        sql.updateAndCommit("""
                CREATE TABLE IF NOT EXISTS raft_snapshot (
                    id BIGINT PRIMARY KEY,
                    description %s NOT NULL,
                    incarnation VARCHAR(36) NOT NULL)""".formatted(database.bytesType()));
        for (String table : List.of(SNAPSHOT_PIECES, CHECKPOINT_PIECES)) {
            sql.updateAndCommit("""
                    CREATE TABLE IF NOT EXISTS %s (
                        id BIGINT NOT NULL,
                        first_byte BIGINT NOT NULL,
                        content %s NOT NULL,
                        PRIMARY KEY (id, first_byte))""".formatted(table, database.bytesType()));
        }
        sql.updateAndCommit(
                "CREATE TABLE IF NOT EXISTS raft_snapshot_note (content " + database.bytesType() + " NOT NULL)");
        lastId = ids().stream().max(Long::compare).orElse(0L);
        deleteUnusedCheckpoints();
    }

    @Override
    public synchronized void recordIncarnation(Incarnation incarnation) {
        this.incarnation = incarnation;
    }

    @Override
    public Incarnation incarnationOf(Snapshot snapshot) throws IOException {
        return find(snapshot).incarnation();
    }

    @Override
    public synchronized Writer begin(SnapshotMetadata metadata) throws IOException {
        deleteUnused();
        writing.add(++lastId);
        return new Attempt(lastId, metadata);
    }

    @Override
    public Optional<Snapshot> latest() throws IOException {
        return list().stream().findFirst();
    }

    @Override
    public List<Snapshot> list() throws IOException {
        return kept().stream().map(Stored::snapshot).toList();
    }

    @Override
    public InputStream open(Snapshot snapshot) throws IOException {
        return SnapshotStore.verified(
                snapshot, new PieceInput(SNAPSHOT_PIECES, find(snapshot).id()));
    }

    @Override
    public synchronized void deleteBefore(long index) throws IOException {
        // First delete the snapshots beyond the newest two. Otherwise they would count as kept after this call.
        deleteUnused();
        for (Stored each : kept()) {
            if (each.snapshot().index() < index) {
                delete(each.id());
            }
        }
    }

    @Override
    public Bytes note() throws IOException {
        List<byte[]> notes = sql.list("SELECT content FROM raft_snapshot_note", row -> row.getBytes("content"));
        return notes.isEmpty() ? Bytes.EMPTY : Bytes.wrap(notes.getFirst());
    }

    @Override
    public synchronized void saveNote(Bytes note) throws IOException {
        Object content = note.toByteArray();
        if (sql.updateAndCommit("UPDATE raft_snapshot_note SET content = ?", content) == 0) {
            sql.updateAndCommit("INSERT INTO raft_snapshot_note VALUES (?)", content);
        }
    }

    /** Not synchronized, so that a node that gives up on a slow checkpoint can close the store. */
    @Override
    public void saveCheckpoint(Capture content) throws IOException {
        deleteUnusedCheckpoints();
        long id = checkpointId().orElse(0L) + 1;
        PieceOutput output = new PieceOutput(CHECKPOINT_PIECES, id);
        content.writeTo(output);
        output.insertPiece();
        sql.updateAndCommit("INSERT INTO raft_snapshot_checkpoint VALUES (?, -1, ?)", id, new byte[0]);
        deleteUnusedCheckpoints();
    }

    @Override
    public Optional<InputStream> openCheckpoint() throws IOException {
        return checkpointId().map(id -> new PieceInput(CHECKPOINT_PIECES, id));
    }

    @Override
    public void deleteCheckpoint() throws IOException {
        sql.updateAndCommit("DELETE FROM raft_snapshot_checkpoint");
    }

    private Optional<Long> checkpointId() throws IOException {
        String committed = "SELECT id FROM raft_snapshot_checkpoint WHERE first_byte = -1";
        return sql.list(committed, row -> row.getLong(1)).stream().max(Long::compare);
    }

    /** Deletes the rows of replaced and unfinished checkpoints. */
    private void deleteUnusedCheckpoints() throws IOException {
        sql.updateAndCommit(
                "DELETE FROM raft_snapshot_checkpoint WHERE id <> ?",
                checkpointId().orElse(0L));
    }

    /**
     * Closes the store. The rows that open writers have inserted stay, as after a crash, until the next {@link #begin}.
     */
    @Override
    public void close() {
        // Close before synchronizing: this ends a call that holds the monitor while it waits for the database.
        sql.close();
        synchronized (this) {
            writing.clear();
        }
    }

    @Override
    public List<Risk> risks() {
        return sql.risks();
    }

    private Stored find(Snapshot snapshot) throws IOException {
        return kept().stream()
                .filter(each -> each.snapshot().equals(snapshot))
                .findFirst()
                .orElseThrow(() -> new IOException("the snapshot at " + snapshot.lastIncluded() + " was deleted"));
    }

    /**
     * The {@link #KEPT} newest snapshots, the highest index first. Of two snapshots with the same index, the later
     * attempt counts.
     */
    private List<Stored> kept() throws IOException {
        Map<Long, Stored> byIndex = new TreeMap<>(Comparator.reverseOrder());
        for (Stored each : sql.list("SELECT * FROM raft_snapshot ORDER BY id", this::stored)) {
            byIndex.put(each.snapshot().index(), each);
        }
        return byIndex.values().stream().limit(KEPT).toList();
    }

    private Stored stored(ResultSet row) throws SQLException, IOException {
        long id = row.getLong("id");
        try {
            Snapshot snapshot = Snapshot.decode(Bytes.wrap(row.getBytes("description")));
            return new Stored(id, snapshot, Incarnation.parse(row.getString("incarnation")));
        } catch (CorruptRecordException | IllegalArgumentException e) {
            throw new IOException("row " + id + " of raft_snapshot in " + database + " is damaged", e);
        }
    }

    /** Deletes old snapshots, and the rows of snapshot writes that failed or were interrupted by a crash. */
    private void deleteUnused() throws IOException {
        Set<Long> unused = new HashSet<>(ids());
        kept().forEach(each -> unused.remove(each.id()));
        unused.removeAll(writing);
        for (long id : unused) {
            delete(id);
        }
    }

    private void delete(long id) throws IOException {
        sql.updateAndCommit(
                "DELETE FROM raft_snapshot WHERE id = ?", id); // first, so that no snapshot lacks its pieces
        sql.updateAndCommit("DELETE FROM raft_snapshot_piece WHERE id = ?", id);
    }

    private List<Long> ids() throws IOException {
        return sql.list("SELECT id FROM raft_snapshot UNION SELECT id FROM raft_snapshot_piece", row -> row.getLong(1));
    }

    private synchronized void publish(long id, Snapshot snapshot) throws IOException {
        if (!writing.contains(id)) {
            throw new IOException("the writer of the snapshot at " + snapshot.lastIncluded() + " is closed");
        }
        byte[] description = snapshot.encode().toByteArray();
        sql.updateAndCommit("INSERT INTO raft_snapshot VALUES (?, ?, ?)", id, description, incarnation.toString());
        endAttempt(id);
    }

    private synchronized void endAttempt(long id) {
        try {
            if (writing.remove(id)) {
                deleteUnused();
            }
        } catch (IOException e) {
            LOG.info("cannot delete unused rows in {}; the next snapshot tries again: {}", database, e.toString());
        }
    }

    private final class Attempt implements Writer {
        private final long id;
        private final SnapshotMetadata metadata;
        private final PieceOutput output;

        Attempt(long id, SnapshotMetadata metadata) {
            this.id = id;
            this.metadata = metadata;
            this.output = new PieceOutput(SNAPSHOT_PIECES, id);
        }

        @Override
        public OutputStream output() {
            return output;
        }

        @Override
        public Snapshot commit() throws IOException {
            output.insertPiece();
            Snapshot snapshot = new Snapshot(metadata, output.inserted, (int) output.crc.getValue());
            publish(id, snapshot);
            return snapshot;
        }

        @Override
        public void close() {
            endAttempt(id);
        }
    }

    /** Buffers a state, and inserts a row for every {@link #PIECE_BYTES} bytes. */
    private final class PieceOutput extends OutputStream {
        private final String table;
        private final long id;
        private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
        private final CRC32C crc = new CRC32C();
        private long inserted;

        PieceOutput(String table, long id) {
            this.table = table;
            this.id = id;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, PIECE_BYTES - piece.size());
                piece.write(bytes, offset + done, count);
                done += count;
                if (piece.size() == PIECE_BYTES) {
                    insertPiece();
                }
            }
        }

        void insertPiece() throws IOException {
            byte[] content = piece.toByteArray();
            if (content.length > 0) {
                sql.updateAndCommit("INSERT INTO " + table + " VALUES (?, ?, ?)", id, inserted, content);
                crc.update(content);
                inserted += content.length;
                piece.reset();
            }
        }
    }

    /** Reads a state row by row. Ends early if the rows are deleted, which the state's checksum reveals. */
    private final class PieceInput extends InputStream {
        private final String table;
        private final long id;
        private InputStream piece = InputStream.nullInputStream();
        private long fetched;

        PieceInput(String table, long id) {
            this.table = table;
            this.id = id;
        }

        @Override
        public int read() throws IOException {
            return currentPiece().read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return currentPiece().read(bytes, offset, length);
        }

        private InputStream currentPiece() throws IOException {
            if (piece.available() == 0) {
                String next = "SELECT content FROM " + table + " WHERE id = ? AND first_byte = ?";
                for (byte[] content : sql.list(next, row -> row.getBytes("content"), id, fetched)) {
                    piece = new ByteArrayInputStream(content);
                    fetched += content.length;
                }
            }
            return piece;
        }
    }
}
