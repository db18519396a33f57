package io.raftkit.bench.cluster;

import io.raftkit.damage.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A new directory for the data of a benchmark. Closing it deletes it.
 *
 * <p>It is not in the system's temporary directory, which may be in memory, where syncs cost nothing.
 */
public final class ScratchDirectory implements AutoCloseable {
    /** The default parent, relative to the working directory. */
    public static final String PARENT = "target/bench-data";

    private final Path path;

    private ScratchDirectory(Path path) {
        this.path = path;
    }

    /** Creates a directory in {@code parent}, and {@code parent} if it does not exist. */
    public static ScratchDirectory in(String parent) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of(parent)), "run-");
        return new ScratchDirectory(directory);
    }

    /** Path of the directory. */
    public Path path() {
        return path;
    }

    /** Deletes the directory with its content. */
    @Override
    public void close() {
        delete(path);
    }

    /** Deletes a directory with its content. */
    public static void delete(Path path) {
        try {
            FileTree.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + path, e);
        }
    }
}
