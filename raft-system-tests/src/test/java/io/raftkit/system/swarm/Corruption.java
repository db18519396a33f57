package io.raftkit.system.swarm;

import io.raftkit.spi.Verifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Wrong bytes in the files of one store. A process learns of them when it reads or verifies the files. */
final class Corruption implements Verifier {
    private final String description;
    private boolean isPresent;
    private boolean wasPresent;
    private boolean isFound;
    private boolean isSetAside;
    private Runnable onDamage = () -> {};

    Corruption(String subject) {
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
        isFound &= remembersFinding;
        onDamage = () -> {};
    }

    /** Reads the files, and returns whether they are corrupt. */
    boolean read() {
        if (isPresent && !isFound) {
            isFound = true;
            onDamage.run();
        }
        return isPresent;
    }

    /** The store no longer uses the corrupt files. */
    void replaced() {
        isSetAside |= isFound;
        isPresent = false;
        isFound = false;
    }

    void removeFilesSetAside() {
        isSetAside = false;
    }

    @Override
    public Pass begin() {
        return () -> {
            read();
            return -1;
        };
    }

    @Override
    public Optional<String> damage() {
        return isFound ? Optional.of(description) : Optional.empty();
    }

    @Override
    public void onDamage(Runnable task) {
        onDamage = task;
    }

    @Override
    public List<Path> setAside() {
        return isSetAside ? List.of(Path.of("damaged-1")) : List.of();
    }
}
