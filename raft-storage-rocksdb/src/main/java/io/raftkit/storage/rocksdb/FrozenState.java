package io.raftkit.storage.rocksdb;

import java.util.concurrent.atomic.AtomicBoolean;

/** A read-only, point-in-time view of the column families of a {@link RocksDbState}. Any thread may read it. */
public final class FrozenState implements AutoCloseable {
    private final View view;
    private final Runnable release;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    FrozenState(View view, Runnable release) {
        this.view = view;
        this.release = release;
    }

    /** The column family with this name, for reading only. */
    public ColumnFamily family(String name) {
        return new ColumnFamily(name, () -> {
            if (isClosed.get()) {
                throw new IllegalStateException("the frozen state is closed");
            }
            return view;
        });
    }

    /** Releases this view, so that RocksDB can drop the old values that only this view needed. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            release.run();
        }
    }
}
