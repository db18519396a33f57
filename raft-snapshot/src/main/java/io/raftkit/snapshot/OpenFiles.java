package io.raftkit.snapshot;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.raftkit.phrases.Log;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The open writers and streams of a {@link FileSnapshotStore}. */
final class OpenFiles {
    private static final Log LOG = Log.of(FileSnapshotStore.class);

    private final Set<AutoCloseable> inUse = ConcurrentHashMap.newKeySet();

    void add(AutoCloseable file) {
        inUse.add(file);
    }

    boolean remove(AutoCloseable file) {
        return inUse.remove(file);
    }

    List<AutoCloseable> all() {
        return List.copyOf(inUse);
    }

    void closeAll() {
        closeAll(all());
    }

    private static void closeAll(List<AutoCloseable> opened) {
        for (AutoCloseable each : opened) {
            try {
                each.close();
            } catch (Exception e) {
                LOG.warn("Closing {} failed", each, e);
            }
        }
    }

    Set<Path> temporary() {
        return inUse.stream()
                .flatMap(each -> each instanceof SnapshotFileWriter writer ? Stream.of(writer.path()) : Stream.empty())
                .collect(Collectors.toSet());
    }

    /** Renames a file. Windows cannot replace an open file, so on failure this closes its streams and retries. */
    void rename(Path temporary, Path file) throws IOException {
        try {
            Files.move(temporary, file, ATOMIC_MOVE);
        } catch (FileSystemException e) {
            List<AutoCloseable> streams = inUse.stream()
                    .filter(each ->
                            each instanceof StateInput input && input.file().equals(file))
                    .toList();
            if (streams.isEmpty()) {
                throw e;
            }
            closeAll(streams);
            Files.move(temporary, file, ATOMIC_MOVE);
        }
    }
}
