package io.raftkit.damage;

import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.Verifier;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The damage that a store has found in its directory, and the files that it has set aside there. Thread-safe. */
public abstract class DamageRecord implements Verifier {
    /**
     * The maximum number of repairs per directory. Each repair keeps a copy of the corrupt files, which is never
     * deleted automatically.
     */
    public static final int MAX_SET_ASIDE = 5;

    private static final Log LOG = Log.of(DamageRecord.class);
    private static final String PREFIX = "damaged-";
    private static final String DRAFT = "damaged.tmp";

    protected final Path directory;
    private final AtomicReference<@Nullable String> damage = new AtomicReference<>();
    private volatile @Nullable Runnable watcher;

    protected DamageRecord(Path directory) {
        this.directory = directory;
    }

    /** The directory of the store. */
    public final Path directory() {
        return directory;
    }

    /** Records corruption, unless some is already recorded. Returns whether this is the first report. */
    public final boolean report(String description) {
        boolean isFirst = damage.compareAndSet(null, description);
        Runnable task = watcher;
        if (isFirst && task != null) {
            task.run();
        }
        return isFirst;
    }

    /** Clears the recorded corruption, once the corrupt files are no longer in use. */
    public void repaired() {
        damage.set(null);
    }

    @Override
    public final Optional<String> damage() {
        return Optional.ofNullable(damage.get());
    }

    @Override
    public final void onDamage(Runnable task) {
        watcher = task;
    }

    /** Whether {@link #onDamage} was called, which shows that a node uses the store and repairs its corruption. */
    public final boolean isWatched() {
        return watcher != null;
    }

    @Override
    public final List<Path> setAside() throws IOException {
        return setAsideIn(directory);
    }

    /** The {@code damaged-N} subdirectories of a store's directory; empty if that directory does not exist. */
    public static List<Path> setAsideIn(Path directory) throws IOException {
        return entriesOf(directory).stream()
                .filter(entry -> String.valueOf(entry.getFileName()).startsWith(PREFIX))
                .toList();
    }

    private static List<Path> entriesOf(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /**
     * Keeps files and directories in a new directory {@code damaged-N}, durably, before the store deletes or replaces
     * them. They are linked if possible, and not moved, so that a crash leaves the store as it was.
     *
     * @throws IOException also if there are {@link #MAX_SET_ASIDE} such directories
     */
    public final void keepAside(Collection<Path> files) throws IOException {
        List<Path> earlier = setAside();
        if (earlier.size() >= MAX_SET_ASIDE) {
            throw new IOException("files in " + directory + " were damaged " + earlier.size() + " times before:"
                    + " replace the disk, or remove the directories " + PREFIX + "* there");
        }
        Path aside = directory.resolve(PREFIX + 1);
        for (int number = 2; earlier.contains(aside); number++) {
            aside = directory.resolve(PREFIX + number);
        }
        keepIn(aside, files);
        LOG.warn("Damaged files are set aside in {}", aside);
    }

    /**
     * Links or copies the files into a new directory atomically, so that a crash or a full disk leaves no partial copy.
     */
    public static void keepIn(Path target, Collection<Path> files) throws IOException {
        Path draft = target.resolveSibling(DRAFT);
        FileTree.delete(draft);
        Closeable cleanup = () -> FileTree.delete(draft);
        try (cleanup) {
            linkInto(draft, files);
            DurableFiles.rename(draft, target);
        }
    }

    private static void linkInto(Path target, Collection<Path> files) throws IOException {
        DurableFiles.createDirectories(target);
        for (Path file : files) {
            Path kept = target.resolve(String.valueOf(file.getFileName()));
            if (Files.isDirectory(file)) {
                linkInto(kept, entriesOf(file));
            } else {
                linkOrCopy(file, kept);
            }
        }
        DurableFiles.syncDirectory(target);
    }

    private static void linkOrCopy(Path file, Path kept) throws IOException {
        try {
            Files.createLink(kept, file);
        } catch (FileSystemException | UnsupportedOperationException e) {
            if (Files.exists(file)) { // the file may be missing altogether
                try (FileChannel copy =
                        PrivateFiles.open(kept, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                    Files.copy(file, Channels.newOutputStream(copy));
                    copy.force(true);
                }
            }
        }
    }
}
