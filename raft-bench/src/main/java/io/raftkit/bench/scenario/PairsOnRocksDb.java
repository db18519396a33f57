package io.raftkit.bench.scenario;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A state machine with key-value pairs of about 1 KiB, whose keys are the numbers from 0 on. A command consists of a
 * first key, and the values for that key and the following ones.
 */
final class PairsOnRocksDb extends RocksDbStateMachine {
    static final int PAIRS_PER_MIB = 1024;
    private static final int VALUE_BYTES = 1000;

    private final ColumnFamily pairs = state().family("pairs");

    private PairsOnRocksDb(Path directory) {
        super(RocksDbState.open(directory));
    }

    /** Opens the state. The return type is the interface, so that calling classes can be loaded without RocksDB. */
    static StateMachine open(Path directory) {
        return new PairsOnRocksDb(directory);
    }

    /** The command that writes random values to MiB number {@code part} of the state. */
    static Bytes put(int part) {
        byte[] command = new byte[Long.BYTES + PAIRS_PER_MIB * VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(command);
        return Bytes.wrap(
                ByteBuffer.wrap(command).putLong((long) part * PAIRS_PER_MIB).array());
    }

    static Bytes key(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        for (int i = 0; i < PAIRS_PER_MIB; i++) {
            pairs.put(key(command.longAt(0) + i), command.slice(Long.BYTES + i * VALUE_BYTES, VALUE_BYTES));
        }
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes key) {
        return pairs.get(key).orElse(Bytes.EMPTY);
    }

    /**
     * Reports a size of 0. Otherwise the log would have to grow as large as the state before a new node needs a
     * snapshot.
     */
    @Override
    public long sizeBytes() {
        return 0;
    }
}
