package io.raftkit.spi;

import java.nio.file.Path;

/** Creates the log of a host that is given a directory. A service for {@link java.util.ServiceLoader}. */
public interface SharedLogProvider {
    /** A log in this directory, which may not exist yet. */
    SharedLog open(Path directory);

    /** A log that reserves little space, for the copy of a replica that is set aside. {@link #open} must read it. */
    default SharedLog openForCopy(Path directory) {
        return open(directory);
    }
}
