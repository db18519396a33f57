package io.raftkit.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One open RocksDB. All native calls begin here, under a lock that {@link #close} takes exclusively: a call on a
 * closed handle would crash the JVM. Any thread may read; one at a time may write.
 */
final class Database implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int SPARE_BYTES = 1 << 20;

    private final Path directory;
    private final Tuning tuning;
    private final RocksDB db;
    private final Map<String, ColumnFamilyHandle> families = new ConcurrentHashMap<>();
    private final Set<Version> versions = ConcurrentHashMap.newKeySet();
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final ReadOptions latest = new ReadOptions();
    private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer valueBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private boolean isClosed;

    /** Where corruption is reported; null unless this is the active database. */
    private volatile @Nullable StateDamage reports;

    private enum Access {
        CREATE,
        WRITE,
        READ
    }

    /** A RocksDB snapshot: a point-in-time view that is valid until it is released. */
    static final class Version {
        private final Snapshot snapshot;
        private final ReadOptions reads;
        private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

        private Version(Snapshot snapshot) {
            this.snapshot = snapshot;
            this.reads = new ReadOptions().setSnapshot(snapshot);
        }
    }

    private interface Call<T extends @Nullable Object> {
        T run() throws RocksDBException;
    }

    private Database(Path directory, Tuning tuning, RocksDB db) {
        this.directory = directory;
        this.tuning = tuning;
        this.db = db;
    }

    /** Creates a database in an empty directory. */
    static Database create(Path directory, Tuning tuning) throws IOException {
        return open(directory, tuning, Access.CREATE);
    }

    /** Opens a database that must exist. */
    static Database open(Path directory, Tuning tuning) throws IOException {
        return open(directory, tuning, Access.WRITE);
    }

    /** Opens a database without changing any of its files. */
    static Database openToRead(Path directory, Tuning tuning) throws IOException {
        return open(directory, tuning, Access.READ);
    }

    private static Database open(Path directory, Tuning tuning, Access access) throws IOException {
        boolean isNew = access == Access.CREATE;
        if (!isNew) {
            Manifest.requireIntact(directory);
        }
        try (Options plain = new Options()) {
            List<byte[]> names = isNew ? List.of() : RocksDB.listColumnFamilies(plain, directory.toString());
            if (names.isEmpty()) {
                // The list is also empty if the files are damaged. Opening the database then reports the reason.
                names = List.of(RocksDB.DEFAULT_COLUMN_FAMILY);
            }
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            List<ColumnFamilyDescriptor> described = names.stream()
                    .map(name -> new ColumnFamilyDescriptor(name, tuning.family()))
                    .toList();
            DBOptions options = tuning.database().setCreateIfMissing(isNew);
            RocksDB db = access == Access.READ
                    ? RocksDB.openReadOnly(options, directory.toString(), described, handles)
                    : RocksDB.open(options, directory.toString(), described, handles);
            Database database = new Database(directory, tuning, db);
            for (int i = 0; i < names.size(); i++) {
                database.families.put(new String(names.get(i), UTF_8), handles.get(i));
            }
            if (access != Access.READ) {
                database.manifest().record();
            }
            return database;
        } catch (RocksDBException e) {
            if (isDamage(e)) {
                throw StoreDirectory.damaged(directory, String.valueOf(e.getMessage()));
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    Path directory() {
        return directory;
    }

    /** The value of a key; null if there is none. */
    @Nullable
    Bytes get(String family, byte[] key, @Nullable Version version) {
        return this.<@Nullable Bytes>read(version, () -> {
            ColumnFamilyHandle handle = families.get(family);
            byte[] value = handle == null ? null : db.get(handle, version == null ? latest : version.reads, key);
            return value == null ? null : Bytes.wrap(value);
        });
    }

    /** Calls {@code reader} with a cursor over a non-empty span. The cursor is valid only during the call. */
    <T> T scan(String family, Span span, @Nullable Version version, Function<View.Cursor, T> reader) {
        return read(version, () -> {
            ColumnFamilyHandle handle = families.get(family);
            if (handle == null) {
                return reader.apply(last -> null);
            }
            // With bounds, RocksDB does not skip deleted keys beyond the span.
            try (Slice first = new Slice(span.first());
                    Slice end = span.end() == null ? null : new Slice(span.end());
                    ReadOptions reads = new ReadOptions()) {
                reads.setIterateLowerBound(first);
                if (end != null) {
                    reads.setIterateUpperBound(end);
                }
                if (version != null) {
                    reads.setSnapshot(version.snapshot);
                }
                try (RocksIterator iterator = db.newIterator(handle, reads)) {
                    return reader.apply(last -> step(iterator, span.isDescending(), last == null));
                }
            }
        });
    }

    private Changes.@Nullable Change step(RocksIterator iterator, boolean isDescending, boolean isFirst) {
        if (isFirst && isDescending) {
            iterator.seekToLast();
        } else if (isFirst) {
            iterator.seekToFirst();
        } else if (isDescending) {
            iterator.prev();
        } else {
            iterator.next();
        }
        if (iterator.isValid()) {
            return new Changes.Change(iterator.key(), Bytes.wrap(iterator.value()));
        }
        try {
            iterator.status(); // throws on corruption, which would otherwise look like the end of the range
            return null;
        } catch (RocksDBException e) {
            throw failure("read", e);
        }
    }

    /** Takes a RocksDB snapshot of the current content, which is valid until {@link #release}. */
    Version keep() {
        return read(null, () -> {
            Version version = new Version(Objects.requireNonNull(db.getSnapshot()));
            versions.add(version);
            return version;
        });
    }

    /** Releases a RocksDB snapshot, after waiting for the reads that use it. Does nothing if the database is closed. */
    void release(Version version) {
        lock.readLock().lock();
        version.lock.writeLock().lock();
        try {
            if (versions.remove(version)) {
                version.reads.close();
                db.releaseSnapshot(version.snapshot);
            }
        } finally {
            version.lock.writeLock().unlock();
            lock.readLock().unlock();
        }
    }

    boolean keepsVersions() {
        return !versions.isEmpty();
    }

    /** The size of the table files. */
    long sizeBytes() {
        return read(null, () -> db.getAggregatedLongProperty("rocksdb.live-sst-files-size"));
    }

    /** Writes a {@link Transaction} to the memtables, atomically and without the write-ahead log. */
    void write(Transaction transaction) throws IOException {
        requireRoom(transaction.bytes() + SPARE_BYTES);
        createMissing(transaction.families().keySet());
        change(() -> {
            try (WriteBatch batch = new WriteBatch((int) Math.min(transaction.bytes(), 1 << 30));
                    WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
                for (Map.Entry<String, Changes> each : transaction.families().entrySet()) {
                    ColumnFamilyHandle handle = Objects.requireNonNull(families.get(each.getKey()));
                    each.getValue().forEach((key, value) -> add(batch, handle, key, value));
                }
                db.write(unlogged, batch);
            }
            return true;
        });
    }

    /**
     * Checks the free disk space before a write, because RocksDB handles a full disk badly: it may stay read-only after
     * a failed flush, or create a column family without returning its handle.
     */
    private void requireRoom(long bytes) throws IOException {
        if (!hasRoom(bytes)) {
            throw new IOException("the disk of " + directory + " is full: a commit needs " + bytes
                    + " bytes, and it has " + directory.toFile().getUsableSpace());
        }
    }

    private boolean hasRoom(long bytes) {
        return directory.toFile().getUsableSpace() >= bytes
                || directory.toFile().getTotalSpace() == 0; // the file system does not report its size
    }

    private void createMissing(Set<String> names) throws IOException {
        List<String> missing =
                names.stream().filter(name -> !families.containsKey(name)).toList();
        if (missing.isEmpty()) {
            return;
        }
        change(() -> {
            List<ColumnFamilyHandle> handles = db.createColumnFamilies(
                    tuning.family(),
                    missing.stream().map(name -> name.getBytes(UTF_8)).toList());
            for (int i = 0; i < handles.size(); i++) {
                families.put(missing.get(i), handles.get(i));
            }
            return true;
        });
    }

    /** Adds a change through direct buffers if possible. With arrays, JNI allocates and copies twice for each entry. */
    private void add(WriteBatch batch, ColumnFamilyHandle family, Bytes key, @Nullable Bytes value)
            throws RocksDBException {
        if (value == null) {
            batch.delete(family, key.toByteArray());
        } else if (key.length() > BUFFER_BYTES || value.length() > BUFFER_BYTES) {
            batch.put(family, key.toByteArray(), value.toByteArray());
        } else {
            key.writeTo(keyBuffer.clear());
            value.writeTo(valueBuffer.clear());
            batch.put(family, keyBuffer.flip(), valueBuffer.flip());
        }
    }

    Set<String> familyNames() {
        return Set.copyOf(families.keySet());
    }

    /** Makes all that was written durable, in all families together. */
    void flush() throws IOException {
        change(() -> {
            try (FlushOptions now = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
                db.flush(now, List.copyOf(families.values()));
            }
            return true;
        });
        manifest().record();
    }

    Manifest manifest() {
        RocksDB.LiveFiles live = read(null, () -> db.getLiveFiles(false));
        String name = live.files.stream()
                .filter(file -> file.contains("MANIFEST"))
                .findFirst()
                .orElseThrow();
        return new Manifest(directory.resolve(name.replace("/", "")), live.manifestFileSize);
    }

    /** See {@link SmallTables}. Does nothing while the disk is nearly full. */
    void mergeSmallTables() {
        read(null, () -> {
            for (ColumnFamilyHandle family : families.values()) {
                if (hasRoom(SmallTables.MAX_BYTES + SPARE_BYTES)) {
                    SmallTables.merge(db, family);
                }
            }
            return true;
        });
    }

    /**
     * Creates a RocksDB checkpoint in {@code target}: links to the table files, and copies of the few other files.
     *
     * @return the CRC32C of table files by name. A very short-lived file may be missing
     */
    Map<String, Integer> checkpoint(Path target) throws IOException {
        Map<String, Integer> checksums = tableChecksums();
        change(() -> {
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(target.toString());
            }
            return true;
        });
        checksums.putAll(tableChecksums());
        // Verify the manifest now. Otherwise the snapshot would give a corrupt manifest a valid checksum.
        Optional<String> flaw = Manifest.in(target).flaw();
        if (flaw.isPresent()) {
            StoreDirectory.discard(target);
            throw damaged(flaw.get());
        }
        return checksums;
    }

    /** The CRC32C of the current table files, by name. */
    Map<String, Integer> tableChecksums() {
        Map<String, Integer> checksums = new HashMap<>();
        return read(null, () -> {
            for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
                byte[] checksum = table.fileChecksum();
                if (checksum != null && checksum.length == Integer.BYTES) {
                    checksums.put(
                            table.fileName().replace("/", ""),
                            ByteBuffer.wrap(checksum).getInt());
                }
            }
            return checksums;
        });
    }

    private <T extends @Nullable Object> T read(@Nullable Version version, Call<T> call) {
        try {
            return whileOpen(version, call);
        } catch (RocksDBException e) {
            throw failure("read", e);
        }
    }

    /**
     * Runs a write. A full disk throws {@link IOException}, and can be retried. Any other failure throws an exception
     * that stops the node, because a later successful sync would not prove that the data is durable.
     */
    private void change(Call<Boolean> call) throws IOException {
        try {
            whileOpen(null, call);
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status != null && status.getSubCode() == Status.SubCode.NoSpace) {
                throw new IOException(
                        "the disk of " + directory + " is full, or was full earlier: " + e.getMessage()
                                + ". If it has room again and this persists, restart the node",
                        e);
            }
            throw failure("written", e);
        }
    }

    private <T extends @Nullable Object> T whileOpen(@Nullable Version version, Call<T> call) throws RocksDBException {
        lock.readLock().lock();
        if (version != null) {
            version.lock.readLock().lock();
        }
        try {
            if (isClosed || (version != null && !versions.contains(version))) {
                throw new IllegalStateException("the state in " + directory + " was closed or replaced");
            }
            return call.run();
        } finally {
            if (version != null) {
                version.lock.readLock().unlock();
            }
            lock.readLock().unlock();
        }
    }

    private StorageException failure(String action, RocksDBException e) {
        return isDamage(e)
                ? damaged(String.valueOf(e.getMessage()))
                : new StorageException("the state in " + directory + " cannot be " + action + ": " + e.getMessage(), e);
    }

    private static boolean isDamage(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption;
    }

    void reportTo(@Nullable StateDamage damage) {
        reports = damage;
    }

    /** Reports damage, and returns the exception for it. */
    DamagedStateException damaged(String how) {
        StateDamage damage = reports;
        DamagedStateException found = StoreDirectory.damaged(directory, how);
        return damage == null ? found : damage.found(found);
    }

    /** Cancels compactions, which also fails any write that is stalled on them. The database must be closed next. */
    void stopWriting() {
        lock.readLock().lock();
        try {
            if (!isClosed) {
                db.cancelAllBackgroundWork(false);
            }
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Closes the database once running calls have returned. Does not flush. */
    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            if (!isClosed) {
                isClosed = true;
                List.copyOf(versions).forEach(this::release);
                db.close(); // also closes the column family handles
                latest.close();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}
