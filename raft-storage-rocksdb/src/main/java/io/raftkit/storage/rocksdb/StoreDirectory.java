package io.raftkit.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.damage.DamageRecord;
import io.raftkit.damage.FileTree;
import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locked directory of a state.
 *
 * <pre>
 *   state.lock      empty; locked while the state is open
 *   current         the name of the database that has the last commit
 *   db-N/           a RocksDB. A restore fills the next one, and its first commit changes "current"
 *   checkpoint-N/   links to the files of a capture
 *   damaged-N/      databases that were damaged, and are replaced
 *   before-open/    see {@link #keepUnlistedTables}
 * </pre>
 *
 * <p>Opening deletes all checkpoints, and all databases but the current one.
 */
final class StoreDirectory implements Closeable {
    private static final Log LOG = Log.of(StoreDirectory.class);
    private static final String LOCK = "state.lock";
    private static final String CURRENT = "current";
    private static final String DATABASE = "db-";
    private static final String BEFORE_OPEN = "before-open";

    /** The name of the first database. The file "current" names it before any data is written to it. */
    private static final String FIRST = DATABASE + 1;

    private static final Pattern DATABASE_NAME = Pattern.compile("db-[0-9]{1,18}");
    private static final Pattern CHECKPOINT_NAME = Pattern.compile("checkpoint-[0-9]+(\\.tmp)?");

    private final Path directory;
    private final DirectoryLock lock;
    private final StateDamage damage;
    private @Nullable Path current;
    private long lastNumber;

    /** Corrupt databases, kept while an empty placeholder (stand-in) is open instead. See {@link StateDamage}. */
    private List<Path> unusable = List.of();

    private StoreDirectory(Path directory, DirectoryLock lock, StateDamage damage) {
        this.damage = damage;
        this.directory = directory;
        this.lock = lock;
    }

    /** Locks a directory, which is created if necessary, and deletes what a crash has left in it. */
    static StoreDirectory open(Path directory, StateDamage damage) throws IOException {
        DurableFiles.createDirectories(directory);
        if (!Files.exists(directory.resolve(LOCK))) {
            refuseOtherContent(directory); // before a file is added to it
        }
        StoreDirectory files = new StoreDirectory(directory.toAbsolutePath(), lock(directory), damage);
        try {
            if (damage.takeRequestForStandIn()) {
                files.leaveAsItIs();
            } else {
                files.recover();
            }
            return files;
        } catch (IOException | RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private static void refuseOtherContent(Path directory) throws IOException {
        List<String> names = namesIn(directory);
        if (names.contains(CURRENT)) {
            return;
        }
        for (String name : names) {
            if (name.startsWith("damage") || name.equals(BEFORE_OPEN)) {
                continue;
            }
            boolean isEmptyDatabase = name.equals(FIRST)
                    && namesIn(directory.resolve(name)).stream().noneMatch(file -> file.endsWith(".sst"));
            if (!isEmptyDatabase && DATABASE_NAME.matcher(name).matches()) {
                throw damaged(directory, "it has " + name + " but no file '" + CURRENT + "'");
            }
            if (!isEmptyDatabase
                    && !List.of(LOCK, CURRENT + ".tmp", "lost+found").contains(name)) {
                throw new StorageException(directory + " is not empty and holds no RocksDbState (but '" + name
                        + "'): give the state an empty directory of its own");
            }
        }
    }

    private void leaveAsItIs() throws IOException {
        List<String> names = namesIn(directory).stream()
                .filter(DATABASE_NAME.asMatchPredicate())
                .toList();
        unusable = names.stream().map(directory::resolve).toList();
        // Also skip the number in the file "current". If that database is missing, the placeholder must not get its
        // name.
        lastNumber = Stream.concat(names.stream(), Stream.of(FIRST, nameOfCurrent(directory)))
                .filter(DATABASE_NAME.asMatchPredicate())
                .mapToLong(name -> Long.parseLong(name.substring(DATABASE.length())))
                .max()
                .orElseThrow();
    }

    private static String nameOfCurrent(Path directory) throws IOException {
        Path file = directory.resolve(CURRENT);
        return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8).strip() : "";
    }

    /** The database with the last commit; empty if the state is new. Changes nothing. */
    static Optional<Path> currentIn(Path directory) throws IOException {
        refuseOtherContent(directory);
        if (!Files.exists(directory.resolve(CURRENT))) {
            return Optional.empty();
        }
        String name = nameOfCurrent(directory);
        if (!DATABASE_NAME.matcher(name).matches() || !Files.isDirectory(directory.resolve(name))) {
            throw damaged(directory, "the file '" + CURRENT + "' names no database in it");
        }
        return Optional.of(directory.resolve(name));
    }

    /** Locks the directory of a state without opening it. */
    static DirectoryLock lock(Path directory) throws IOException {
        return DirectoryLock.take(directory.resolve(LOCK));
    }

    private void recover() throws IOException {
        String name = nameOfCurrent(directory);
        if (currentIn(directory).isPresent()) {
            DurableFiles.syncDirectory(directory); // "current" must be durable before other databases are deleted
            current = directory.resolve(name);
            lastNumber = Long.parseLong(name.substring(DATABASE.length()));
        }
        for (String other : namesIn(directory)) {
            if (!other.equals(name)
                    && (DATABASE_NAME.matcher(other).matches()
                            || CHECKPOINT_NAME.matcher(other).matches())) {
                FileTree.delete(directory.resolve(other));
            }
        }
    }

    static DamagedStateException damaged(Path directory, String how) {
        return new DamagedStateException("the state in " + directory + " is damaged (" + how + ")", null);
    }

    StateDamage damage() {
        return damage;
    }

    /** The database with the last commit; empty if the state is new. */
    Optional<Path> current() {
        return Optional.ofNullable(current);
    }

    /** Creates an empty directory for another database. */
    Path newDatabase() throws IOException {
        Path database = directory.resolve(DATABASE + ++lastNumber);
        DurableFiles.createDirectories(database);
        return database;
    }

    /** An unused path for a RocksDB checkpoint. RocksDB creates the directory. */
    Path newCheckpoint() {
        return directory.resolve("checkpoint-" + ++lastNumber);
    }

    /**
     * Preserves the database's files before RocksDB opens it and deletes tables that the manifest does not list.
     * Without a recorded length, a manifest truncated between two records looks like an interrupted flush. So the files
     * are kept until the next commit, which shows that the node could resume from this state.
     */
    void keepUnlistedTables(Path database, Tuning tuning) throws IOException {
        Manifest manifest = Manifest.in(database);
        if (manifest.isRecorded()) {
            return;
        }
        if (manifest.flaw().isPresent() && damage.setAside().isEmpty()) {
            damage.keepAside(List.of(database));
        } else if (!Files.exists(directory.resolve(BEFORE_OPEN))) {
            try (Database unchanged = Database.openToRead(database, tuning)) {
                Set<String> listed = unchanged.tableChecksums().keySet();
                if (namesIn(database).stream().anyMatch(name -> name.endsWith(".sst") && !listed.contains(name))) {
                    DamageRecord.keepIn(directory.resolve(BEFORE_OPEN), List.of(database));
                }
            }
        }
    }

    /**
     * Calls {@link #publish} after a commit, and deletes the files that {@link #keepUnlistedTables} preserved. If the
     * database was replaced, first keeps those files in a {@code damaged-N} directory.
     */
    void committed(Path database) throws IOException {
        Path kept = directory.resolve(BEFORE_OPEN);
        if (!database.equals(current) && Files.exists(kept)) { // the node had to replace the old database
            damage.keepAside(List.of(kept));
        }
        publish(database);
        discard(kept);
    }

    /** Durably writes a database's name to the file "current". First sets the previous database aside if corrupt. */
    void publish(Path database) throws IOException {
        if (!database.equals(current)) {
            if (damage.damage().isPresent()) {
                damage.keepAside(current == null ? unusable : List.of(current));
            }
            DurableFiles.write(directory.resolve(CURRENT), Bytes.utf8(database.getFileName() + "\n"));
            current = database;
            unusable.forEach(StoreDirectory::discard);
            unusable = List.of();
            damage.repaired();
        }
    }

    /**
     * Deletes the empty database that was opened in place of a corrupt one, if it was never committed, so that a failed
     * startup leaves the directory unchanged.
     */
    void discardIfStandIn(Path closed) throws IOException {
        if (current == null && !closed.equals(directory.resolve(nameOfCurrent(directory)))) {
            discard(closed);
        }
    }

    /** Fails if another process has taken the directory. See {@link DirectoryLock#renew}. */
    void renewLock() throws IOException {
        lock.renew();
    }

    /** The sorted names in a directory. */
    static List<String> namesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes a directory that is no longer needed, if possible. */
    static void discard(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            LOG.debug("{} cannot be deleted now", directory, e);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
