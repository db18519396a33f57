package io.raftkit.testkit.simulation.host;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Keeps the state of another state machine in a file, which is rewritten whenever the state is committed to disk. */
public final class StateInFile implements DurableStateMachine {
    private static final int COMMANDS_PER_COMMIT = 20;

    private final StateMachine machine;
    private final Path directory;
    private final int commandsPerCommit;
    private Bytes position = Bytes.EMPTY;
    private int uncommitted;

    /** Restores {@code machine} from the state file in {@code directory}, if there is one. */
    public StateInFile(StateMachine machine, Path directory) {
        this(machine, directory, COMMANDS_PER_COMMIT);
    }

    /** A state that asks for a commit after this many commands. */
    public StateInFile(StateMachine machine, Path directory, int commandsPerCommit) {
        this.commandsPerCommit = commandsPerCommit;
        this.machine = machine;
        this.directory = directory;
        if (Files.exists(file())) {
            try (var source = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file())))) {
                position = Bytes.wrap(source.readNBytes(source.readInt()));
                machine.restore(source);
            } catch (IOException e) {
                throw new StorageException("cannot read " + file() + ": " + e, e);
            }
        }
    }

    private Path file() {
        return directory.resolve("state");
    }

    @Override
    public Bytes position() {
        return position;
    }

    @Override
    public boolean isCommitDue() {
        return uncommitted >= commandsPerCommit;
    }

    @Override
    public Commit commit(Bytes next) {
        uncommitted = 0;
        Capture state = capture();
        return () -> {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            DataOutputStream target = new DataOutputStream(content);
            target.writeInt(next.length());
            next.writeTo(target);
            state.writeTo(target);
            DurableFiles.createDirectories(directory);
            DurableFiles.write(file(), Bytes.wrap(content.toByteArray()));
        };
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        uncommitted++;
        return machine.apply(context, command);
    }

    @Override
    public OptionalInt check(Bytes command) {
        return machine.check(command);
    }

    @Override
    public void sessionEnded(ApplyContext context, long session) {
        machine.sessionEnded(context, session);
    }

    @Override
    public Bytes comparedPart(Bytes command, Bytes result) {
        return machine.comparedPart(command, result);
    }

    @Override
    public List<?> wrappedStateMachines() {
        return List.of(machine);
    }

    @Override
    public Optional<TimedCommand<Bytes>> nextTimer() {
        return machine.nextTimer();
    }

    @Override
    public Bytes query(Bytes query) {
        return machine.query(query);
    }

    @Override
    public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
        return machine.captureQuery(query);
    }

    @Override
    public Capture capture() {
        return machine.capture();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        machine.restore(source);
    }
}
