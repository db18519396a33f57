package io.raftkit.damage;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Quoting;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.Verifiable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The empty file by which {@code raftkit init --data DIR} lets a new cluster begin. It needs neither a port nor the
 * directory's lock, so it works whether the node runs or not. The node deletes it once it belongs to a cluster.
 *
 * @param directory the node's data directory
 */
public record InitFile(Path directory) {
    /** Hidden, so that a new data directory with this file still counts as empty. */
    public static final String NAME = ".init";

    /** A wrapper of a log store that may know a data directory which the store does not. */
    public interface Source {
        Optional<InitFile> initFile();
    }

    public InitFile {
        directory = directory.toAbsolutePath();
    }

    /** The file of the node with this recovered log; empty if the store has no directory. */
    public static Optional<InitFile> of(LogStore log) {
        if (log instanceof Source source) {
            return source.initFile();
        }
        return Verifiable.of(log) instanceof DamageRecord files
                ? Optional.of(forLogIn(files.directory))
                : Optional.empty();
    }

    /** The file for a log in {@code log}. As for all commands, the data directory of {@code DIR/log} is {@code DIR}. */
    public static InitFile forLogIn(Path log) {
        Path parent = log.toAbsolutePath().getParent();
        return new InitFile(parent != null && log.endsWith("log") ? parent : log);
    }

    public Path path() {
        return directory.resolve(NAME);
    }

    public boolean exists() {
        return Files.exists(path());
    }

    /** Creates the file in the existing directory. */
    public void create() throws IOException {
        DurableFiles.write(path(), Bytes.EMPTY);
    }

    public void delete() throws IOException {
        if (exists()) {
            DurableFiles.delete(path());
        }
    }

    /** The command that creates the file, as a shell takes it. */
    public String command() {
        return "raftkit init --data " + Quoting.argument(directory);
    }
}
