package io.raftkit.bench;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Creates your log store, snapshot store, transport or state machine for the benchmarks. Override the methods for what
 * you have, and give the name of your class where a benchmark takes the name of an adapter:
 *
 * <pre>{@code
 * java -cp CLASS_PATH io.raftkit.bench.Main ClusterBenchmark -p log=com.example.PostgresLog,mapdb
 * }</pre>
 *
 * <p>The class must be public, with a public constructor without parameters. One instance serves all nodes of a cluster
 * that run in one process, so they can share a network or a pool of connections in its fields.
 *
 * <p>Each adapter gets a directory of its own, which is empty at first, and is deleted after the measurement. A
 * benchmark that restarts a node passes the same directory again, and expects the same content. An adapter that keeps
 * its data elsewhere should therefore derive that location from the directory. The benchmark closes the adapters,
 * including a state machine that is {@link AutoCloseable}.
 */
public interface AdapterFactory {
    /** Opens the log of a node. The benchmark calls {@link LogStore#recover} on it. */
    default LogStore log(NodeId node, Path directory) throws Exception {
        throw new UnsupportedOperationException(getClass().getName() + " has no log store");
    }

    /** Opens the snapshot store of a node. The benchmark calls {@link SnapshotStore#claim} on it. */
    default SnapshotStore snapshots(NodeId node, Path directory) throws Exception {
        throw new UnsupportedOperationException(getClass().getName() + " has no snapshot store");
    }

    /** Creates the transport of a node. The members' addresses are {@code host:port}, with free ports on loopback. */
    default Transport transport(NodeId node, Path directory) throws Exception {
        throw new UnsupportedOperationException(getClass().getName() + " has no transport");
    }

    /** Opens the state machine of a node. It gets what {@link #command} and {@link #query} return. */
    default StateMachine stateMachine(NodeId node, Path directory) throws Exception {
        throw new UnsupportedOperationException(getClass().getName() + " has no state machine");
    }

    /**
     * Encodes a write for {@link #stateMachine}. The same command may be applied many times, and any thread may call
     * this method. By default, the command is the key in 8 bytes, big-endian, followed by the value.
     *
     * @param key one of the benchmark's keys, which count from 0
     * @param value random bytes of the size that the benchmark was given
     */
    default Bytes command(long key, Bytes value) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES + value.length())
                .putLong(key)
                .put(value.asByteBuffer())
                .array());
    }

    /** Encodes a read of a key for {@link #stateMachine}. By default, the query is the key in 8 bytes, big-endian. */
    default Bytes query(long key) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(key).array());
    }
}
