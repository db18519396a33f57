package io.raftkit.server.setup;

import io.raftkit.error.StorageException;
import io.raftkit.runtime.startup.LogMark;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Deletes the files that a failed import has left in a {@link ServerDirectory}. A node that is combined from modules
 * reads neither that directory's owner file nor its lock, so only the log shows whether such a node uses the files.
 */
final class FailedImport {
    private FailedImport() {}

    /**
     * Empties these subdirectories.
     *
     * @throws IOException also if a node has the log open, or has written to it
     */
    static void delete(ServerDirectory directory, List<String> stores) throws IOException {
        Path lockFile = directory.log().resolve("raft.lock");
        boolean hasLog = stores.contains("log") && Files.isDirectory(directory.log());
        try (DirectoryLock lock = hasLog ? DirectoryLock.take(lockFile) : null) {
            if (lock != null && hasEntriesOfANode(directory.log())) {
                throw new IOException("a node has run there since, and its log has entries: name a new directory");
            }
            DurableFiles.delete(directory.binding().file());
            for (String name : stores) {
                for (Path file : ServerDirectory.contentOf(directory.path().resolve(name))) {
                    if (!file.equals(lockFile)) {
                        ServerDirectory.delete(file);
                    }
                }
            }
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static boolean hasEntriesOfANode(Path log) {
        if (!Files.exists(log.resolve("identity"))) {
            return false;
        }
        return LogInspection.groups(log).values().stream()
                .map(LogReport::shape)
                .anyMatch(shape -> shape.last().index() > shape.base().index()
                        && !shape.hardState().equals(LogMark.RESTORING.encode()));
    }
}
