package io.raftkit.system.mistakes;

import io.raftkit.model.Bytes;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.mapdb.Serializer;

/** The code on one server: numbered rows, on the heap or on disk. Its bugs can be switched on. */
final class Application {
    /** Where the rows are. */
    enum State {
        HEAP,
        MAPDB,
        ROCKSDB
    }

    /** The command that deletes all rows, and leaves one with this key. Any other command is the key of a new row. */
    static final String DELETE_ALL = "delete all";

    static final int SNAPSHOT_ENTRIES = 20;

    private final State state;

    /** The size that a state on disk claims, which is how much log it keeps. */
    private final long claimedBytes;

    private final AtomicInteger failedSnapshots = new AtomicInteger();
    private volatile boolean failsSnapshots;
    private volatile boolean miscalculates;
    private boolean hasMiscalculated;

    /** A state on disk commits as often as one on the heap takes snapshots. */
    private final AtomicInteger uncommitted = new AtomicInteger();

    Application(Setup setup) {
        state = setup.state();
        claimedBytes = setup.keepsLog() ? 1 << 20 : 0;
    }

    /** The right value of a row. */
    static String valueOf(String key) {
        return UUID.nameUUIDFromBytes(Bytes.utf8(key).toByteArray()).toString();
    }

    /** Decodes the answer to any query. */
    static Map<String, String> decode(Bytes rows) {
        return rows.toUtf8()
                .lines()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(row -> row[0], row -> row[1]));
    }

    private static Bytes encode(Map<String, String> rows) {
        return Bytes.utf8(rows.entrySet().stream()
                .map(row -> row.getKey() + "=" + row.getValue())
                .collect(Collectors.joining("\n")));
    }

    void failSnapshots() {
        failsSnapshots = true;
    }

    void miscalculate() {
        miscalculates = true;
        hasMiscalculated = true;
    }

    boolean hasMiscalculated() {
        return hasMiscalculated;
    }

    void correct() {
        failsSnapshots = false;
        miscalculates = false;
    }

    /** How many snapshots in a row have failed since the state machine was opened. */
    int failedSnapshots() {
        return failedSnapshots.get();
    }

    RaftServerBuilder addTo(RaftServerBuilder server) {
        failedSnapshots.set(0);
        return state == State.HEAP ? server.stateMachine(new OnHeap()) : server.stateOnDisk(this::open);
    }

    /** A state on the heap ignores the directory. */
    private StateMachine open(Path directory) {
        return switch (state) {
            case HEAP -> new OnHeap();
            case MAPDB -> new InMapDb(MapDbState.open(directory, 1 << 20));
            case ROCKSDB -> new InRocksDb(RocksDbState.open(directory));
        };
    }

    private Bytes execute(Bytes command, BiConsumer<String, String> put, Runnable clear) {
        String key = command.toUtf8();
        if (key.equals(DELETE_ALL)) {
            clear.run();
        }
        String value = miscalculates ? "wrong" : valueOf(key);
        put.accept(key, value);
        uncommitted.incrementAndGet();
        return Bytes.utf8(value);
    }

    private Capture unlessFailing(Supplier<Capture> capture) {
        if (!failsSnapshots) {
            failedSnapshots.set(0);
            return capture.get();
        }
        return target -> {
            failedSnapshots.incrementAndGet();
            throw new IOException("a field cannot be serialized");
        };
    }

    private final class OnHeap implements StateMachine {
        private final Map<String, String> rows = new TreeMap<>();

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return execute(command, rows::put, rows::clear);
        }

        @Override
        public Bytes query(Bytes query) {
            return encode(rows);
        }

        @Override
        public Capture capture() {
            return unlessFailing(() -> encode(rows)::writeTo);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            rows.clear();
            rows.putAll(decode(Bytes.wrap(source.readAllBytes())));
        }
    }

    private final class InMapDb extends MapDbStateMachine {
        InMapDb(MapDbState state) {
            super(state);
        }

        private Map<String, String> rows() {
            return state().map("rows", Serializer.STRING, Serializer.STRING);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return execute(command, rows()::put, rows()::clear);
        }

        @Override
        public Bytes query(Bytes query) {
            return encode(rows());
        }

        @Override
        public Capture capture() {
            return unlessFailing(super::capture);
        }

        @Override
        public boolean isCommitDue() {
            return uncommitted.get() >= SNAPSHOT_ENTRIES;
        }

        @Override
        public Commit commit(Bytes position) {
            uncommitted.set(0);
            return super.commit(position);
        }

        @Override
        public long sizeBytes() {
            return claimedBytes;
        }
    }

    private final class InRocksDb extends RocksDbStateMachine {
        private final ColumnFamily family = state().family("rows");

        InRocksDb(RocksDbState state) {
            super(state);
        }

        private Map<String, String> rows() {
            Map<String, String> rows = new TreeMap<>();
            family.all()
                    .forEach(row ->
                            rows.put(row.getKey().toUtf8(), row.getValue().toUtf8()));
            return rows;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return execute(
                    command,
                    (key, value) -> family.put(Bytes.utf8(key), Bytes.utf8(value)),
                    () -> rows().keySet().forEach(key -> family.delete(Bytes.utf8(key))));
        }

        @Override
        public Bytes query(Bytes query) {
            return encode(rows());
        }

        @Override
        public Capture capture() {
            return unlessFailing(super::capture);
        }

        @Override
        public boolean isCommitDue() {
            return uncommitted.get() >= SNAPSHOT_ENTRIES;
        }

        @Override
        public Commit commit(Bytes position) {
            uncommitted.set(0);
            return super.commit(position);
        }

        @Override
        public long sizeBytes() {
            return claimedBytes;
        }
    }

    /** Makes a backup of a state machine that was filled outside any node. */
    void importRows(Set<String> keys, Path directory, Path file) throws IOException {
        StateMachine machine = open(directory);
        try {
            keys.forEach(key -> machine.apply(new StateMachine.ApplyContext(1, 1, 0), Bytes.utf8(key)));
            Backups.create(machine, file, (done, total) -> {});
        } finally {
            if (machine instanceof MapDbStateMachine inMapDb) {
                inMapDb.close();
            } else if (machine instanceof RocksDbStateMachine inRocksDb) {
                inRocksDb.close();
            }
        }
    }
}
