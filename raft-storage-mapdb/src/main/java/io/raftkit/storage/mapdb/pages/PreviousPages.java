package io.raftkit.storage.mapdb.pages;

import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps the files of the last commit under other names while the pages are being replaced, so that a crash returns to
 * that commit. A node whose snapshots are in memory has nothing else to start from.
 */
final class PreviousPages {
    private static final String SUFFIX = ".previous";

    private PreviousPages() {}

    /** Renames the files, which must be closed. */
    static void setAside(Path directory) throws IOException {
        for (String name : PageFile.NAMES) {
            DurableFiles.rename(directory.resolve(name), directory.resolve(name + SUFFIX));
        }
    }

    /**
     * Brings back each file that has no successor, and deletes the others. Incomplete pages must have been deleted
     * before.
     */
    static void settle(Path directory) throws IOException {
        for (String name : PageFile.NAMES) {
            Path previous = directory.resolve(name + SUFFIX);
            if (!Files.exists(previous)) {
                continue;
            }
            if (Files.exists(directory.resolve(name))) {
                DurableFiles.delete(previous);
            } else {
                DurableFiles.rename(previous, directory.resolve(name));
            }
        }
    }
}
