package io.raftkit.runtime.startup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.RecoveredLog;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.LogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Ties a directory to a log, wherever that is stored, by a file with the log's incarnation. With any other log, a node
 * would serve other data, or begin an empty cluster.
 *
 * @param isOfDefaultLog whether the node is about to use the default log, in the subdirectory {@code log}
 */
public record LogBinding(Path directory, boolean isOfDefaultLog) implements MarkedLog.Check {
    private static final Log LOG = Log.of(LogBinding.class);

    private static final String DEFAULT = " default";

    public LogBinding(Path directory) {
        this(directory, false);
    }

    /** The binding file. */
    public Path file() {
        return directory.resolve(".log-incarnation");
    }

    /** The incarnation in the file; empty before the first start. */
    public Optional<String> recorded() {
        return read(file()).map(text -> text.replace(DEFAULT, ""));
    }

    /** Whether the binding file exists, and names a log other than the default one in the subdirectory {@code log}. */
    public boolean namesCustomLog() {
        return read(file()).filter(text -> !text.endsWith(DEFAULT)).isPresent();
    }

    /**
     * The text of the file in which the default log (subdirectory {@code log}) records its incarnation; empty if the
     * directory has no such log.
     */
    public Optional<String> identityOfDefaultLog() {
        Path log = directory.resolve("log");
        return read(log.resolve("identity")).or(() -> read(log.resolve("setting-aside")));
    }

    /** Wraps {@code log} with this check. A log in memory is checked at once, since its incarnation is always new. */
    public LogStore guard(LogStore log) {
        if (log.isDurable()) {
            return new MarkedLog(log, this);
        }
        if (recorded().isPresent() || identityOfDefaultLog().isPresent()) {
            throw mismatch("the node has a log in memory");
        }
        return log;
    }

    /**
     * Refuses to create the default log in a directory that has had a log. The exception is a member whose default log
     * was deleted: the other members know that it has lost its data.
     *
     * @param hasOthers whether the server names other members, so that it bootstraps no cluster alone
     */
    public LogBinding ofDefaultLog(boolean hasOthers) {
        if (recorded().isPresent() && identityOfDefaultLog().isEmpty()) {
            if (!hasOthers || namesCustomLog()) {
                throw mismatch("there is no log in " + directory.resolve("log"));
            }
            try {
                DurableFiles.delete(file());
            } catch (IOException e) {
                throw new StorageException("cannot delete " + file() + ": " + e, e);
            }
        }
        return new LogBinding(directory, true);
    }

    @Override
    public Incarnation incarnationFor(RecoveredLog log) {
        requireFits(log);
        record(log.incarnation());
        return log.incarnation();
    }

    /** Throws {@link StorageException} if the directory belongs to another log. Changes no file. */
    public void requireFits(RecoveredLog log) {
        String found = log.incarnation().toString();
        Optional<String> recorded = recorded();

        // A store that has replaced a corrupt log reports the former incarnation. There is no binding file after a
        // restore, or in a directory of an earlier release.
        boolean fits = recorded.isPresent()
                ? log.former() != null
                        && (log.lastIndex() == 0
                                || recorded.get().equals(log.former().toString()))
                : log.lastIndex() > 0 || identityOfDefaultLog().orElse(found).contains(found);
        if (!fits && !recorded.equals(Optional.of(found))) {
            // The file may be outdated: releases before 0.4.0 do not update it when they restore, recover or join.
            String ifReplaced =
                    log.lastIndex() > 0 ? " (if it is meant to replace that log, delete " + file() + ")" : "";
            throw mismatch(
                    "the node's log " + (log.isEmpty() ? "is empty" : "has the incarnation " + found + ifReplaced));
        }
    }

    /**
     * Writes the binding file, unless it is up to date. So a full disk can prevent only the first start with a log.
     *
     * @throws StorageException if the file does not name the log, and cannot be written
     */
    public void record(Incarnation incarnation) {
        String text = incarnation + (isOfDefaultLog ? DEFAULT : "");
        if (read(file()).equals(Optional.of(text))) {
            return;
        }
        try {
            DurableFiles.createDirectories(directory);
            DurableFiles.write(file(), Bytes.utf8(text + "\n"));
        } catch (IOException e) {
            if (!recorded().equals(Optional.of(incarnation.toString()))) {
                throw new StorageException(
                        "cannot write " + file() + ", which ties the directory to its log: " + e
                                + ". Free disk space or correct the permissions, and start again",
                        e);
            }
            LOG.warn("cannot record the kind of the log in {}: {}", file(), e.toString());
        }
    }

    private StorageException mismatch(String found) {
        String own = recorded()
                .map(id -> "with the incarnation " + Endpoint.printable(id))
                .orElse("in " + directory.resolve("log"));
        return new StorageException(directory + " belongs to the log " + own + ", but " + found
                + ". Nothing was changed: start with that log, or move it to the new store with Stores.moveTo."
                + (identityOfDefaultLog().isEmpty()
                        ? " If it is lost, delete " + file()
                        : " If it is lost, empty the directory, and re-add the node as a learner"));
    }

    /** The text of a small file, if that exists. */
    public static Optional<String> read(Path file) {
        try {
            return Files.exists(file)
                    ? Optional.of(new String(Files.readAllBytes(file), UTF_8).strip())
                    : Optional.empty();
        } catch (IOException e) {
            throw new StorageException("cannot read " + file + ": " + e, e);
        }
    }
}
