package io.raftkit.system.swarm;

import io.raftkit.damage.DamageRecord;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Wrong bytes in the files of one store. A process learns of them when it reads or verifies the files. The store's
 * directory holds only what is set aside or saved there, and has no faults.
 */
final class Corruption extends DamageRecord {
    private final String description;
    private boolean isPresent;
    private boolean wasPresent;

    Corruption(String subject) {
        super(CrashFileSystem.create().directory("store"));
        this.description = subject + " is corrupt";
    }

    void inject() {
        isPresent = true;
        wasPresent = true;
    }

    boolean isPresent() {
        return isPresent;
    }

    boolean wasPresent() {
        return wasPresent;
    }

    /** A new process has opened the store. */
    void opened(boolean remembersFinding) {
        if (!remembersFinding) {
            repaired();
        }
        onDamage(() -> {});
    }

    /** Reads the files, and returns whether they are corrupt. */
    boolean read() {
        if (isPresent) {
            report(description);
        }
        return isPresent;
    }

    /** The store no longer uses the corrupt files. */
    void replaced() {
        try {
            if (damage().isPresent()) {
                Files.createDirectories(aside());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isPresent = false;
        repaired();
    }

    void removeFilesSetAside() {
        delete(aside());
    }

    /** Deletes a file of the store's directory, if it exists. */
    void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path aside() {
        return directory.resolve("damaged-1");
    }

    @Override
    public Pass begin() {
        return () -> {
            read();
            return -1;
        };
    }
}
