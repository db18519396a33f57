package io.raftkit.bench.peers;

import io.raftkit.bench.compare.RaftKitLibrary;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.nio.file.Path;

/** RaftKit with its state on RocksDB. It is in this jar so that only those who ask for it download RocksDB. */
public final class RaftKitOnRocksDb extends RaftKitLibrary {
    /** For {@link java.util.ServiceLoader}. */
    public RaftKitOnRocksDb() {
        super("raftkit-rocksdb", "defaults, state on RocksDB");
    }

    @Override
    protected StateMachine stateMachine(Path directory) {
        return Pairs.open(directory);
    }

    private static final class Pairs extends RocksDbStateMachine {
        private final ColumnFamily values = state().family("values");

        private Pairs(Path directory) {
            super(RocksDbState.open(directory));
        }

        /**
         * Opens the state. Unlike a constructor call, this factory keeps the class from being loaded in the JVMs of
         * SOFAJRaft, which have another version of RocksDB.
         */
        static StateMachine open(Path directory) {
            return new Pairs(directory);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            values.put(command.slice(0, Long.BYTES), command.slice(Long.BYTES));
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes key) {
            return values.get(key).orElse(Bytes.EMPTY);
        }
    }
}
