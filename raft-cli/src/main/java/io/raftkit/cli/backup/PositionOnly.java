package io.raftkit.cli.backup;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.rocksdb.RocksDbState;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * A state on disk, opened without the application's state machine. A recovery can only verify it, and read the
 * {@link #position} that the node has stored in it.
 */
final class PositionOnly implements DurableStateMachine, Verifiable, AutoCloseable {
    private final Supplier<Bytes> position;
    private final Verifier verifier;
    private final Runnable release;

    private PositionOnly(Supplier<Bytes> position, Verifier verifier, Runnable release) {
        this.verifier = verifier;
        this.position = position;
        this.release = release;
    }

    /** Whether the directory holds a state. Check this first, because opening would otherwise create files there. */
    static boolean existsIn(Path directory) {
        return RocksDbStates.isIn(directory)
                || Files.exists(directory.resolve("pages"))
                || Files.exists(directory.resolve("state.lock"));
    }

    static PositionOnly open(Path directory) {
        if (RocksDbStates.isIn(directory)) {
            RocksDbStates.requireLibrary("the state in " + directory);
            RocksDbState state = RocksDbState.open(directory);
            return new PositionOnly(state::position, state.verifier(), state::close);
        }
        MapDbState state = MapDbState.open(directory);
        return new PositionOnly(state::position, state.verifier(), state::close);
    }

    @Override
    public Verifier verifier() {
        return verifier;
    }

    @Override
    public Bytes position() {
        return position.get();
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        throw unsupported();
    }

    @Override
    public Bytes query(Bytes query) {
        throw unsupported();
    }

    @Override
    public Commit commit(Bytes next) {
        throw unsupported();
    }

    @Override
    public Capture capture() {
        throw unsupported();
    }

    @Override
    public void restore(InputStream source) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException(
                "internal error: this state was opened only to read its last applied index");
    }

    @Override
    public void close() {
        release.run();
    }
}
