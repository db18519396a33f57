package io.raftkit.storage.mapdb.pages;

import io.raftkit.damage.StateDamage;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps the files of the last commit under other names while the pages are being replaced, so that a crash returns to
 * that commit. A node whose snapshots are in memory has nothing else to start from.
 */
final class PreviousPages {
    private static final String SUFFIX = ".previous";

    /** Exists while the pages are being replaced by others: after a crash, they are incomplete. */
    private static final String INCOMPLETE = "incomplete";

    /** The journal is kept only with files that cannot be opened, which may need it. */
    private static final List<String> ALL =
            Stream.concat(PageFile.NAMES.stream(), Stream.of(Journal.NAME)).toList();

    private PreviousPages() {}

    /**
     * Makes room for new files. The present ones must be closed.
     *
     * @param areIncomplete whether they are those of an earlier call that was not followed by {@link #complete}
     */
    static void setAside(Path directory, boolean areIncomplete) throws IOException {
        if (!areIncomplete) {
            for (String name : PageFile.NAMES) {
                DurableFiles.rename(directory.resolve(name), directory.resolve(name + SUFFIX));
            }
        }
        PrivateFiles.open(directory.resolve(INCOMPLETE), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                .close();
        DurableFiles.syncDirectory(directory);
        deleteFiles(directory);
    }

    private static void deleteFiles(Path directory) throws IOException {
        PageFile.delete(directory);
        Files.deleteIfExists(directory.resolve(Journal.NAME));
        DurableFiles.syncDirectory(directory);
    }

    /** Declares that the new files have a commit. */
    static void complete(Path directory, StateDamage damage) throws IOException {
        if (damage.damage().isPresent()) {
            damage.keepAside(
                    ALL.stream().map(name -> directory.resolve(name + SUFFIX)).toList());
        }
        Files.delete(directory.resolve(INCOMPLETE));
        DurableFiles.syncDirectory(directory);
        settle(directory);
        damage.mended();
    }

    /** Recovers, and returns whether it has made room for a stand-in: see {@link StateDamage}. */
    static boolean open(Path directory, StateDamage damage) throws IOException {
        recover(directory);
        boolean standsIn = damage.takeRequestForStandIn();
        if (standsIn) {
            DurableFiles.rename(directory.resolve(Journal.NAME), directory.resolve(Journal.NAME + SUFFIX));
            setAside(directory, false);
        }
        return standsIn;
    }

    /** Returns to the last commit if a crash has left incomplete files. */
    static void recover(Path directory) throws IOException {
        if (Files.exists(directory.resolve(INCOMPLETE))) {
            deleteFiles(directory);
            DurableFiles.delete(directory.resolve(INCOMPLETE));
        }
        settle(directory);
    }

    /** Brings back each file that has no successor, and deletes the others. */
    private static void settle(Path directory) throws IOException {
        for (String name : ALL) {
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
