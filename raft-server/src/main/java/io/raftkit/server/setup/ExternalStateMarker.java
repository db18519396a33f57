package io.raftkit.server.setup;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An empty file that tells {@code storage verify} that the application keeps a server's snapshots or state itself.
 * Without it, an unused default snapshot store looks like one that has lost its snapshots.
 */
public record ExternalStateMarker(Path directory) {
    private static final Log LOG = Log.of(ExternalStateMarker.class);

    private Path file() {
        return directory.resolve(".external-state");
    }

    public boolean exists() {
        return Files.exists(file());
    }

    /** Creates or deletes the file. A failure is only logged, so that a full disk does not prevent the start. */
    public void update(boolean isExternal) {
        try {
            if (!isExternal) {
                DurableFiles.delete(file());
            } else if (!exists()) {
                DurableFiles.write(file(), Bytes.EMPTY);
            }
        } catch (IOException e) {
            LOG.warn("cannot update {}, which only 'storage verify' reads: {}", file(), e.toString());
        }
    }
}
