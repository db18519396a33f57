package io.raftkit.client;

import io.raftkit.spi.SnapshotStream;
import java.io.IOException;

/** The backup of a group, for {@link RemoteHosts#restoreGroups}. */
@FunctionalInterface
public interface BackupSource {
    /** Opens the same backup at each call, from any thread. The caller closes the stream. */
    SnapshotStream open() throws IOException;
}
