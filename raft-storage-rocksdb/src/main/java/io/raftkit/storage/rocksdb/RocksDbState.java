package io.raftkit.storage.rocksdb;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateFiles;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Column families in RocksDB that survive crashes: for state machines with a large state, or with many random writes.
 * All families of a state are committed together, with the position in the log.
 *
 * <pre>{@code
 * RocksDbState state = RocksDbState.open(directory);
 * ColumnFamily pairs = state.family("pairs");
 * }</pre>
 *
 * <p>Extend {@link RocksDbStateMachine} or {@link RocksDbTypedStateMachine} to use it in a state machine.
 *
 * <p>One thread at a time may change the families; others may read them meanwhile. While a node runs, a change outside
 * its calls of {@code apply}, {@code sessionEnded}, {@code restore} and {@code commit} throws an
 * {@link IllegalStateException}, as does any use after {@link #close}. Changes stay on the heap until a commit writes
 * them on another thread. Damaged files cause a {@link StorageException}.
 *
 * <p>The native library is unpacked to {@code java.io.tmpdir}. If that is mounted {@code noexec}, set
 * {@code ROCKSDB_SHAREDLIB_DIR}.
 *
 * <p>On a full disk, reads go on and commits wait. If the disk fills during a commit, the node may need a restart,
 * which needs free space.
 */
public final class RocksDbState implements AutoCloseable {
    private final Store store;
    private final RocksDbOptions options;

    private RocksDbState(Store store, RocksDbOptions options) {
        this.store = store;
        this.options = options;
    }

    /** Opens the state in a directory, which is created if necessary, with the default options. */
    public static RocksDbState open(Path directory) {
        return open(directory, RocksDbOptions.defaults());
    }

    /**
     * Opens the state in a directory, which is created if necessary. In the directory of a host, it shares a {@link
     * RocksDbMemory} with the host's other states, unless {@code cacheBytes} or {@code commitBytes} is changed.
     *
     * @throws StorageException if the directory is in use or holds something else, or the state is damaged
     */
    public static RocksDbState open(Path directory, RocksDbOptions options) {
        return open(directory, options, HostMemories.of(directory, options));
    }

    /**
     * Like {@link #open(Path, RocksDbOptions)}, but uses the shared {@code memory}. The {@code cacheBytes} of the
     * options are ignored.
     */
    public static RocksDbState open(Path directory, RocksDbOptions options, RocksDbMemory memory) {
        if (!directory.getFileSystem().equals(FileSystems.getDefault())) {
            throw new IllegalArgumentException("RocksDB needs real files, but " + directory
                    + " is in another file system. In a contract, override usesRealFiles();"
                    + " instead of a Simulation, use a TestCluster");
        }
        NativeLibrary.load();
        try {
            return new RocksDbState(Store.open(directory, options, memory), options);
        } catch (IOException e) {
            throw new StorageException("the state in " + directory + " cannot be opened: " + e, e);
        }
    }

    /**
     * The column family with this name; a new name gives a family without entries. The object stays valid after
     * {@link #restore} and {@link #clear}. Each family has files of its own, so use a few, not one for each customer.
     *
     * @param name 1 to 255 characters; must not begin with {@code raftkit.}
     */
    public ColumnFamily family(String name) {
        return new ColumnFamily(name, store);
    }

    /**
     * Reads all files of a state that is not open, and changes none of them.
     *
     * @return its {@link #position}
     * @throws io.raftkit.error.DamagedStateException if it is damaged
     * @throws StorageException if the directory is in use or holds something else
     */
    public static Bytes verify(Path directory) throws IOException {
        NativeLibrary.load();
        return Store.verify(directory);
    }

    /** The verifier to return if your state machine implements {@link Verifiable} without extending a base class. */
    public Verifier verifier() {
        return store.verifier();
    }

    void listRows(BiConsumer<Bytes, Bytes> rows) {
        list(families(this::family), rows);
    }

    /** RocksDB knows no data but the bytes that commands have written and will read, so its rows count as canonical. */
    StateRows.Frozen freezeRows() {
        FrozenState frozen = freeze();
        Map<String, ColumnFamily> families = families(frozen::family);
        return new StateRows.Frozen() {
            @Override
            public boolean list(BiConsumer<Bytes, Bytes> rows) {
                RocksDbState.list(families, rows);
                return true;
            }

            @Override
            public void close() {
                frozen.close();
            }
        };
    }

    private Map<String, ColumnFamily> families(Function<String, ColumnFamily> opener) {
        View view = store.view();
        Set<String> names = new HashSet<>(view.database().familyNames());
        view.transactions().forEach(each -> names.addAll(each.families().keySet()));
        names.removeIf(name -> name.startsWith("raftkit."));
        return names.stream().collect(Collectors.toMap(name -> name, opener));
    }

    private static void list(Map<String, ColumnFamily> families, BiConsumer<Bytes, Bytes> rows) {
        families.forEach((name, family) -> {
            for (Map.Entry<Bytes, Bytes> row : family.all()) {
                rows.accept(
                        Bytes.utf8(name + "/"
                                + HexFormat.of().formatHex(row.getKey().toByteArray())),
                        row.getValue());
            }
        });
    }

    /** See {@link DurableStateMachine#position}. */
    public Bytes position() {
        return store.position();
    }

    /** See {@link DurableStateMachine#commit}. Does not access the disk: {@code finish} does. */
    public Commit commit(Bytes next) {
        return store.commit(next);
    }

    /** See {@link DurableStateMachine#isCommitDue}. */
    public boolean isCommitDue() {
        return store.backlogBytes() >= store.allowedBytes();
    }

    /** See {@link DurableStateMachine#isBacklogFull}. */
    public boolean isBacklogFull() {
        return isCommitDue();
    }

    /** See {@link DurableStateMachine#commitInterval}. */
    public Duration commitInterval() {
        return options.commitInterval();
    }

    /** The size of the table files after the last commit. See {@link DurableStateMachine#sizeBytes}. */
    public long sizeBytes() {
        return store.sizeBytes();
    }

    /**
     * Captures all families as of the last {@link #commit}, without accessing the disk. The format is that of RocksDB's
     * files: only {@link #restore} reads it. To write another format, use {@link #freeze}.
     *
     * @throws IllegalStateException if the state has changed, but was never committed since it was opened or restored
     */
    public Capture capture() {
        return new CheckpointCapture(store.checkpoint());
    }

    /** Replaces all families by those in a {@link #capture}. A failure, or a crash before a commit, undoes this. */
    public void restore(InputStream source) throws IOException {
        store.replace(directory -> StateFiles.restore(source, directory));
    }

    /**
     * Empties all families, to restore a state in another format. Until the next commit, changes are written to disk
     * whenever they reach the size of a commit, so the restored state may be larger than the heap. A crash before that
     * commit brings back the old state.
     */
    public void clear() throws IOException {
        store.clear();
    }

    /**
     * Returns a read-only view of the families as of the last {@link #commit}. The live families can keep changing. The
     * disk keeps the values that are replaced until you close the result.
     *
     * @throws IllegalStateException as {@link #capture} does
     */
    public FrozenState freeze() {
        return store.freeze();
    }

    /**
     * A result for {@link io.raftkit.spi.StateMachine#captureQuery}, made without accessing the disk. Unlike {@link
     * #freeze}, its view includes the changes since the last commit.
     *
     * @param query computes the answer later, on another thread, from the families as they are now
     */
    public <R> QueryCapture<R> captureQuery(Function<FrozenState, R> query) {
        FrozenState frozen = store.freezePresent();
        return new QueryCapture<>() {
            @Override
            public R answer() {
                return query.apply(frozen);
            }

            @Override
            public void close() {
                frozen.close();
            }
        };
    }

    /**
     * Releases the files and the native memory. Changes since the last commit are discarded; the node replays them from
     * the log.
     */
    @Override
    public void close() {
        try {
            store.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the state cannot be closed", e);
        }
    }
}
