package io.raftkit.spi;

import java.nio.file.Path;

/**
 * Creates the {@link SharedLog} of a host that is configured with a data directory. A service for
 * {@link java.util.ServiceLoader}.
 */
public interface SharedLogProvider {
    /** A log in this directory, which may not exist yet. */
    SharedLog open(Path directory);

    /**
     * A log that preallocates little space, to hold a quarantined copy of one group's log. {@link #open} must be able
     * to read that copy.
     */
    default SharedLog openForCopy(Path directory) {
        return open(directory);
    }
}
