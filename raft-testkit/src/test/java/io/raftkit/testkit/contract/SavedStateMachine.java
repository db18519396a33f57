package io.raftkit.testkit.contract;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Saves the whole state of another state machine in a file, which each commit replaces. */
public class SavedStateMachine implements DurableStateMachine {
    private static final int COMMANDS_PER_COMMIT = 10;

    final Path directory;
    private final StateMachine machine;
    private Bytes position = Bytes.EMPTY;
    private int uncommitted;

    public SavedStateMachine(StateMachine machine, Path directory) throws IOException {
        this.machine = machine;
        this.directory = directory;
        Path file = directory.resolve("state");
        if (Files.exists(file)) {
            DataInputStream source = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
            position = Bytes.wrap(source.readNBytes(source.readInt()));
            machine.restore(source);
        }
    }

    @Override
    public List<?> wrappedStateMachines() {
        return List.of(); // the other state machine only holds the data
    }

    @Override
    public Bytes position() {
        return position;
    }

    @Override
    public Commit commit(Bytes next) {
        uncommitted = 0;
        Capture state = capture();
        return () -> save(next, state);
    }

    static byte[] content(Bytes next, Capture state) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        DataOutputStream target = new DataOutputStream(content);
        target.writeInt(next.length());
        next.writeTo(target);
        state.writeTo(target);
        return content.toByteArray();
    }

    void save(Bytes next, Capture state) throws IOException {
        Path written = directory.resolve("state.tmp");
        try (FileChannel channel = FileChannel.open(written, CREATE, TRUNCATE_EXISTING, WRITE)) {
            ByteBuffer left = ByteBuffer.wrap(content(next, state));
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
        }
        Files.move(written, directory.resolve("state"), ATOMIC_MOVE);
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        }
    }

    @Override
    public boolean isCommitDue() {
        return uncommitted >= COMMANDS_PER_COMMIT;
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        uncommitted++;
        return machine.apply(context, command);
    }

    @Override
    public Bytes query(Bytes query) {
        return machine.query(query);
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
