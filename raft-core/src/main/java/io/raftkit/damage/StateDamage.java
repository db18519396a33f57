package io.raftkit.damage;

import io.raftkit.error.DamagedStateException;
import io.raftkit.machines.MachineStack;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Verifier;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks corruption of a state on disk. A normal start does not read the whole state, so detected corruption is
 * recorded in a marker file, which makes the next start verify everything.
 *
 * <p>If the state cannot even be opened, there is no state machine into which to restore a snapshot. {@link #open} then
 * asks the store for a placeholder (the stand-in): an empty state that reports the damage, and leaves the files as they
 * are until it is restored. The request for a stand-in is passed as a file, because the application's code opens the
 * store.
 */
public final class StateDamage extends DamageRecord {
    private static final Log LOG = Log.of(StateDamage.class);
    private static final String NOTE = "damage.txt";
    private static final String LAST_COMMIT = "last-commit";
    private static final String REQUEST = "stand-in.txt";

    private volatile Verifier passes = Verifier.NONE;
    private volatile Closeable store = () -> {};

    public StateDamage(Path directory) {
        super(directory);
    }

    /** Registers the opened store and its verifier. Verifies the store if a previous run has found corruption. */
    public void opened(Verifier ofStore, Closeable opened) throws IOException {
        passes = ofStore;
        store = opened;
        if (damage().isEmpty() && Files.exists(directory.resolve(NOTE)) && verify().isEmpty()) {
            repaired();
        }
    }

    @Override
    public Pass begin() throws IOException {
        Pass pass = passes.begin();
        return () -> damage().isPresent() ? -1 : pass.next();
    }

    /** Reports damage, and returns the exception for the read that has found it. */
    public DamagedStateException found(DamagedStateException damage) {
        String description = String.valueOf(damage.getMessage());
        // Write the marker file before the report, which may trigger the repair at once.
        if (isWatched() && damage().isEmpty()) {
            try {
                DurableFiles.write(directory.resolve(NOTE), Bytes.utf8(description + "\n"));
            } catch (IOException e) {
                LOG.debug("cannot record the damage in {}: a background scan will find it again", directory, e);
            }
        }
        report(description);
        return damage instanceof Found ? damage : new Found(this, description, damage.getCause());
    }

    @Override
    public void repaired() {
        try {
            DurableFiles.delete(directory.resolve(NOTE));
        } catch (IOException e) {
            LOG.debug("cannot delete the note in {}: the next start verifies the state", directory, e);
        }
        super.repaired();
    }

    /** The description of unrepaired corruption in the marker file of this state directory, if any. Needs no lock. */
    public static Optional<String> notedIn(Path directory) throws IOException {
        return textOf(directory.resolve(NOTE));
    }

    private static Optional<String> textOf(Path file) throws IOException {
        return Files.exists(file)
                ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip())
                : Optional.empty();
    }

    /**
     * Keeps the last entry and the members of a durable commit outside the state: if the state cannot be opened, the
     * node needs them to ask its peers for a replacement. Needs no sync, because an older copy is still true, and a
     * torn one is ignored.
     */
    public void committed(SnapshotMetadata commit) {
        Bytes encoded = new Snapshot(commit, 0, 0).encode();
        try (FileChannel file = PrivateFiles.open(
                directory.resolve(LAST_COMMIT), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(encoded.asByteBuffer(), 0);
            file.truncate(encoded.length());
        } catch (IOException e) {
            LOG.debug("cannot record the last commit in {}; the next commit tries again", directory, e);
        }
    }

    /** The last commit recorded by {@link #committed}; empty if the record is missing or corrupt. */
    public Optional<Snapshot> lastCommit() {
        try {
            return Optional.of(Snapshot.decode(Bytes.wrap(Files.readAllBytes(directory.resolve(LAST_COMMIT)))));
        } catch (IOException | CorruptRecordException e) {
            return Optional.empty();
        }
    }

    /**
     * Whether the store must open an empty placeholder instead of its corrupt state. If so, deletes the request file
     * and reports the corruption. The store calls this once, before it reads its files.
     */
    public boolean takeRequestForStandIn() throws IOException {
        Optional<String> description = textOf(directory.resolve(REQUEST));
        if (description.isPresent()) {
            DurableFiles.delete(directory.resolve(REQUEST));
            report(description.get());
        }
        return description.isPresent();
    }

    /** Opens the state machine of a node. If the state is too corrupt to open, retries with an empty stand-in state. */
    public static StateMachine open(Supplier<? extends StateMachine> opener) {
        try {
            return opener.get();
        } catch (Found damage) {
            Path request = damage.of.directory.resolve(REQUEST);
            Closeable withdrawal = () -> Files.deleteIfExists(request);
            try (withdrawal) {
                damage.of.store.close(); // the application's constructor may have failed after it opened the store
                DurableFiles.write(request, Bytes.utf8(String.valueOf(damage.getMessage())));
                StateMachine standIn = opener.get();
                if (MachineStack.of(standIn).verifier().damage().isPresent()) {
                    return standIn;
                }
                // The result reports no damage, so it is not used: it would be mistaken for a new, empty state.
                if (standIn instanceof AutoCloseable closeable) {
                    closeable.close();
                }
            } catch (Exception e) {
                damage.addSuppressed(e);
            }
            throw damage;
        }
    }

    /** Carries the store's {@link StateDamage} through the application's code to {@link #open}. */
    private static final class Found extends DamagedStateException {
        private static final long serialVersionUID = 1;

        private final transient StateDamage of;

        Found(StateDamage of, String message, @Nullable Throwable cause) {
            super(message, cause);
            this.of = of;
        }
    }
}
