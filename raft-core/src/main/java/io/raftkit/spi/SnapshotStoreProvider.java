package io.raftkit.spi;

import java.nio.file.Path;

/**
 * Creates the snapshot stores of a host that is configured with a data directory. A service for
 * {@link java.util.ServiceLoader}.
 */
public interface SnapshotStoreProvider {
    /** A store in this directory, which may not exist yet. */
    SnapshotStore open(Path directory);
}
