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

    /**
     * A marker file that exists while all pages are being replaced. After a crash, it shows that the new files are
     * incomplete.
     */
    private static final String INCOMPLETE = "incomplete";

    /** The files that may be set aside. The journal is included only for a corrupt state, which may still need it. */
    private static final List<String> ALL =
            Stream.concat(PageFile.NAMES.stream(), Stream.of(Journal.NAME)).toList();

    private PreviousPages() {}

    /**
     * Renames the current files, which must be closed, so that new files can be created.
     *
     * @param areIncomplete whether the current files are from an unfinished replacement; they are then deleted instead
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

    /** Ends the replacement once the new files have a commit. Deletes the previous files, or keeps them if corrupt. */
    static void complete(Path directory, StateDamage damage) throws IOException {
        if (damage.damage().isPresent()) {
            damage.keepAside(
                    ALL.stream().map(name -> directory.resolve(name + SUFFIX)).toList());
        }
        Files.delete(directory.resolve(INCOMPLETE));
        DurableFiles.syncDirectory(directory);
        settle(directory);
        damage.repaired();
    }

    /**
     * Runs {@link #recover}. If {@link StateDamage} requests an empty placeholder state, then renames the corrupt files
     * to make way for it, and returns true.
     */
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

    /** Renames each {@code .previous} file back if no new file has replaced it, and deletes it otherwise. */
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
