package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A log store under test in a {@link CrashFileSystem} of its own. */
final class CrashableLogStore {
    private final LogStoreContract contract;
    private final CrashFileSystem files;
    private final Path directory;
    private final LogStoreUnderTest log;
    private boolean isNew = true;

    /** Creates an empty directory for the store. */
    CrashableLogStore(LogStoreContract contract) {
        this.contract = contract;
        this.files = contract.emptyDisk();
        this.directory = files.directory("store");
        this.log = new LogStoreUnderTest(() -> contract.open(directory));
    }

    CrashFileSystem files() {
        return files;
    }

    Path directory() {
        return directory;
    }

    LogStoreUnderTest log() {
        return log;
    }

    /** Opens the store; returns false if opening threw because the simulated power failed. */
    boolean open(String when) {
        try {
            var _ = log.open(when);
            return true;
        } catch (RuntimeException e) {
            if (files.isPoweredOff()) {
                return false;
            }
            throw new AssertionError(
                    isNew
                            ? "a new store does not open: " + e + ". " + LogStoreContract.REAL_FILES
                            : when + ": a store must open without help after a crash, but this one throws " + e,
                    e);
        } finally {
            isNew = false;
        }
    }

    /** Opens the store, which must succeed. */
    void reopen(String when) {
        assertThat(open(when)).as(when + ": the store opens").isTrue();
    }

    /** Simulates a power failure and closes the store; {@code how} decides which unsynced changes survive. */
    void crash(Consumer<CrashFileSystem> how) {
        files.powerOff();
        log.closeQuietly();
        how.accept(files);
    }

    /** An unopened store on a new simulated disk, with a copy of this store's files. */
    CrashableLogStore copy() {
        CrashableLogStore copy = new CrashableLogStore(contract);
        try {
            for (Path file : paths()) {
                Files.write(copy.directory.resolve(file.getFileName().toString()), Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy;
    }

    /** The files in the directory. */
    List<Path> paths() {
        try (Stream<Path> found = Files.list(directory)) {
            return found.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a write was reported durable. */
    static boolean isDurable(CompletionStage<Void> write) {
        var stage = write.toCompletableFuture();
        return stage.isDone() && !stage.isCompletedExceptionally();
    }

    static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Closes a store that may have failed, so that it releases the locks and threads that it holds in this process.
     */
    static void closeQuietly(LogStore store) {
        try {
            store.close();
        } catch (RuntimeException e) {
            // Expected if the disk has failed or the store was rejected.
        }
    }
}
