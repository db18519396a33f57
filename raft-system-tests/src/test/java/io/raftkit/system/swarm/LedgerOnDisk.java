package io.raftkit.system.swarm;

import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import io.raftkit.typed.DurableTypedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The {@link Ledger} with its state in a file, which each commit replaces, and which may be corrupt. */
final class LedgerOnDisk<C extends Release.Command> extends PlainLedger<C>
        implements DurableTypedStateMachine<C, String, String>, StateRows, Verifiable {
    private static final int COMMANDS_PER_COMMIT = 20;

    /** One of so many commands reads the corrupt part of a state. A snapshot always does. */
    private static final int COMMANDS_PER_CORRUPT_READ = 64;

    private final Path directory;
    private final Corruption corruption;
    private Bytes position = Bytes.EMPTY;
    private int uncommitted;

    /** Whether a snapshot has replaced the state, and no commit has finished since. */
    private boolean isRestored;

    LedgerOnDisk(Release<C, ?> release, Ledger ledger, Path directory) {
        super(release, ledger);
        this.directory = directory;
        this.corruption = ledger.replica().ofState;
        corruption.opened(true);
        ledger.replica().stateFile = file();
        if (Files.exists(file())) {
            try (var source = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file())))) {
                position = Bytes.wrap(source.readNBytes(source.readInt()));
                ledger.replica().opened = StateOrigin.OWN;
                books = ledger.restored(Books.readFrom(source));
            } catch (IOException e) {
                throw new StorageException("cannot read " + file() + ": " + e, e);
            }
        }
    }

    private Path file() {
        return directory.resolve("state");
    }

    private void readAll() {
        if (!isRestored && corruption.read()) {
            throw new DamagedStateException("the state is corrupt", null);
        }
    }

    @Override
    public Verifier verifier() {
        return corruption;
    }

    @Override
    public String apply(ApplyContext context, C command) {
        if (context.index() % COMMANDS_PER_CORRUPT_READ == 0) {
            readAll();
        }
        uncommitted++;
        return super.apply(context, command);
    }

    @Override
    public Capture capture() {
        Capture capture = super.capture();
        return target -> {
            readAll();
            capture.writeTo(target);
        };
    }

    @Override
    public boolean listRows(BiConsumer<Bytes, Bytes> rows) {
        return false;
    }

    @Override
    public Optional<Frozen> freezeRows() {
        if (!ledger.application.hasRows) {
            return Optional.empty();
        }
        Books frozen = books;
        return Optional.of(new Frozen() {
            @Override
            public boolean list(BiConsumer<Bytes, Bytes> rows) {
                rows.accept(Bytes.utf8("books"), Bytes.utf8(frozen.toString()));
                return true;
            }

            @Override
            public void close() {}
        });
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
        isRestored = true;
    }

    @Override
    public Bytes position() {
        return position;
    }

    @Override
    public boolean isCommitDue() {
        return uncommitted >= COMMANDS_PER_COMMIT;
    }

    @Override
    public Commit commit(Bytes next) {
        uncommitted = 0;
        Books committed = books;
        ledger.replica().shows(committed, "commits");
        boolean followsRestore = isRestored;
        return () -> {
            ledger.beforeCommit();
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            DataOutputStream target = new DataOutputStream(content);
            target.writeInt(next.length());
            next.writeTo(target);
            committed.writeTo(target);
            DurableFiles.createDirectories(directory);
            DurableFiles.write(file(), Bytes.wrap(content.toByteArray()));
            ledger.replica().hasStateFile = true;
            if (followsRestore) {
                isRestored = false;
                corruption.replaced();
            }
        };
    }
}
