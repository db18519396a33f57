package io.raftkit.damage;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.libraries.Pieces;
import io.raftkit.phrases.Log;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Keeps a checkpoint in one file. Creates nothing, not even the directory, until a checkpoint is saved. */
public record CheckpointFile(Path directory, String name) implements CheckpointStore {
    private static final Log LOG = Log.of(CheckpointFile.class);

    public Path path() {
        return directory.resolve(name);
    }

    private Path temporary() {
        return directory.resolve(name + ".tmp");
    }

    /** Deletes the file that a process leaves if it is killed during a save. A failure does not prevent the start. */
    public void deleteUnfinished() {
        try {
            if (Files.exists(temporary())) {
                Files.deleteIfExists(temporary());
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the unfinished checkpoint {}: {}", temporary(), e.toString());
        }
    }

    @Override
    public void saveCheckpoint(Capture content) throws IOException {
        save(content, channel -> Pieces.of(Channels.newOutputStream(channel)));
    }

    /** Like {@link #saveCheckpoint}, through the caller's unbuffered stream. */
    public void save(Capture content, Function<FileChannel, OutputStream> stream) throws IOException {
        DurableFiles.createDirectories(directory);
        try {
            try (FileChannel channel = PrivateFiles.open(temporary(), CREATE, TRUNCATE_EXISTING, WRITE)) {
                content.writeTo(stream.apply(channel));
                channel.force(true);
            }
            DurableFiles.rename(temporary(), path());
        } finally {
            Files.deleteIfExists(temporary());
        }
    }

    @Override
    public Optional<InputStream> openCheckpoint() throws IOException {
        return Files.notExists(path()) ? Optional.empty() : Optional.of(Pieces.of(Files.newInputStream(path())));
    }

    @Override
    public void deleteCheckpoint() throws IOException {
        Files.deleteIfExists(path());
    }

    @Override
    public void setCheckpointAside() throws IOException {
        Files.move(path(), directory.resolve(name + ".unreadable"), ATOMIC_MOVE);
    }
}
