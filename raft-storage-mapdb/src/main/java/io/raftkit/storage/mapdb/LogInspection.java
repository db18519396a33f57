package io.raftkit.storage.mapdb;

import io.raftkit.error.StorageException;
import io.raftkit.storage.mapdb.files.Identity;
import io.raftkit.storage.mapdb.files.RootCause;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import io.raftkit.storage.mapdb.inspection.Survey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Checks every byte of a log without a lock and without changes. Works on a copy of the directory, and also while a
 * node writes the log: the report then describes the log at one moment during the inspection, without the segments that
 * were deleted meanwhile.
 */
public final class LogInspection {
    private LogInspection() {}

    /**
     * Checks a log.
     *
     * @param directory as given to {@link MapDbLogStore#open(Path)}
     * @throws StorageException if there is no log, or it cannot be read at all
     */
    public static LogReport of(Path directory) {
        return forEachBatch(directory, batch -> {});
    }

    /**
     * Checks a log, and passes every readable batch to {@code visitor}, in order.
     *
     * @deprecated use {@link #forEachBatch}
     */
    @Deprecated(since = "0.1.0")
    public static LogReport of(Path directory, Consumer<StoredGroup> visitor) {
        return forEachBatch(
                directory,
                batch -> visitor.accept(new StoredGroup(
                        batch.file(),
                        batch.offset(),
                        batch.sequence(),
                        batch.after(),
                        batch.reset(),
                        batch.hardState(),
                        batch.entries())));
    }

    /**
     * Checks a log, and passes every readable batch to {@code visitor}, in order.
     *
     * @param directory as given to {@link MapDbLogStore#open(Path)}
     * @throws StorageException if there is no log, or it cannot be read at all
     */
    public static LogReport forEachBatch(Path directory, Consumer<StoredBatch> visitor) {
        StoreDirectory store = new StoreDirectory(directory);
        if (!Files.exists(store.identity())) {
            throw new StorageException(directory + " holds no log: it has no file 'identity'");
        }
        try {
            return new Survey(store, Identity.read(store.identity()), visitor).run();
        } catch (IOException | RuntimeException e) {
            throw e instanceof StorageException known
                    ? known
                    : new StorageException("the log in " + directory + " cannot be read: " + RootCause.of(e), e);
        }
    }
}
