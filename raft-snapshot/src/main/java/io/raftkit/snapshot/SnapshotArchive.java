package io.raftkit.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.model.Incarnation;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Verifies, copies and reads snapshot files, also while a server is writing others. A saved answer of
 * {@code POST /backup} is accepted in place of a snapshot file.
 */
public final class SnapshotArchive {
    private static final int BUFFER_BYTES = 1 << 20;

    private SnapshotArchive() {}

    /**
     * The newest snapshot file with an intact header and trailer in the directory of a {@link FileSnapshotStore}. Its
     * chunks are not verified. Does not change the directory.
     */
    public static Optional<Path> newest(Path directory) throws IOException {
        for (Path file : new SnapshotFiles(directory).newestFirst()) {
            if (isIntact(file)) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /** The files of all snapshots in the directory of a {@link FileSnapshotStore}, intact or not, the newest first. */
    public static List<Path> list(Path directory) throws IOException {
        return new SnapshotFiles(directory).newestFirst();
    }

    private static boolean isIntact(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, READ)) {
            SnapshotFormat.read(channel, file);
            return true;
        } catch (DamagedSnapshotException e) {
            return false; // an older snapshot may be intact
        }
    }

    /**
     * Reads the description of a snapshot from the header and trailer of its file.
     *
     * @throws IOException if they are damaged, or the file is not a snapshot
     */
    public static Snapshot describe(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory, not a snapshot file");
        }
        if (HttpBackupFile.matches(file)) {
            try (SnapshotStream backup = HttpBackupFile.open(file)) {
                return backup.snapshot();
            }
        }

        try (FileChannel channel = FileChannel.open(file, READ)) {
            return SnapshotFormat.read(channel, file).snapshot();
        }
    }

    /**
     * The group of a backup, or of the server that wrote a snapshot; empty if the file names none.
     *
     * @throws IOException if the header is damaged, or the file is not a snapshot
     */
    public static Optional<SnapshotStream.Origin> origin(Path file) throws IOException {
        if (HttpBackupFile.matches(file)) {
            try (SnapshotStream backup = HttpBackupFile.open(file)) {
                return backup.origin();
            }
        }

        try (FileChannel channel = FileChannel.open(file, READ)) {
            SnapshotHeader header = SnapshotHeader.read(channel, file);
            return Optional.ofNullable(header.origin())
                    .or(() -> Optional.ofNullable(header.owner())
                            .map(owner -> new SnapshotStream.Origin(owner.group(), false)));
        }
    }

    /**
     * Opens the state in a snapshot file. The stream verifies each chunk before it returns any of its bytes, and each
     * hard-linked state file before it returns the last byte. A saved HTTP answer has only one checksum, which is
     * verified before the last byte.
     *
     * @throws IOException if the file is damaged or not a snapshot; the stream throws it, too
     */
    public static InputStream open(Path file) throws IOException {
        if (HttpBackupFile.matches(file)) {
            return HttpBackupFile.open(file).state();
        }
        FileChannel channel = FileChannel.open(file, READ);
        try {
            return new StateInput(channel, file, SnapshotFormat.read(channel, file), 0, new StateInput.Listener() {
                @Override
                public void damaged(Path damagedFile, DamagedSnapshotException damage) {}

                @Override
                public void closed(StateInput input) {}
            });
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Verifies a whole file.
     *
     * @param read called repeatedly with the number of verified state bytes
     * @throws IOException if the file is damaged; the message describes the damage
     */
    public static Snapshot verify(Path file, LongConsumer read) throws IOException {
        Snapshot snapshot = describe(file);
        byte[] buffer = new byte[BUFFER_BYTES];
        long done = 0;
        try (InputStream state = open(file)) {
            for (int count = state.read(buffer); count >= 0; count = state.read(buffer)) {
                done += count;
                read.accept(done);
            }
        }
        return snapshot;
    }

    /**
     * Copies a file durably and verifies the copy. The copy has a temporary name until it is verified, and is deleted
     * if that fails. It is a single file, even if the snapshot keeps parts of its state in separate, hard-linked files.
     *
     * @param to the new file, which must not exist
     * @param copied called repeatedly with the number of verified state bytes in the copy
     * @throws FileAlreadyExistsException if {@code to} exists
     * @throws IOException if the file is damaged, or the copy cannot be written
     */
    public static Snapshot copy(Path from, Path to, LongConsumer copied) throws IOException {
        requireNew(to);
        if (HttpBackupFile.matches(from) || hasLinkedFiles(from)) {
            try (SnapshotStream source = new SnapshotStream(describe(from), open(from))) {
                return save(origin(from).map(source::from).orElse(source), to, copied);
            }
        }
        Path draft = to.resolveSibling(to.getFileName() + ".new");
        try {
            copyBytes(from, draft);
            Snapshot snapshot = verify(draft, copied);
            DurableFiles.rename(draft, to);
            return snapshot;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /**
     * Writes a snapshot to a new file, durably, and verifies the file. It has a temporary name until it is verified,
     * and is deleted if that fails. Does not close {@code source}.
     *
     * @param written called repeatedly with the number of state bytes written so far
     * @throws FileAlreadyExistsException if {@code to} exists
     * @throws IOException if the source is damaged or incomplete, or the file cannot be written
     */
    public static Snapshot save(SnapshotStream source, Path to, LongConsumer written) throws IOException {
        requireNew(to);
        Path draft = to.resolveSibling(to.getFileName() + ".new");
        Files.deleteIfExists(draft);
        SnapshotFileWriter.Completion completion = new SnapshotFileWriter.Completion() {
            @Override
            public void publish(Path file, Snapshot snapshot) throws IOException {
                if (!verify(file, read -> {}).equals(source.snapshot())) {
                    throw new IOException(file + " does not contain the snapshot that was written to it");
                }
                requireNew(to);
                DurableFiles.rename(file, to);
            }

            @Override
            public void ended(AutoCloseable file) {}
        };
        ByteBuffer plain = SnapshotHeader.encode(
                source.snapshot().metadata(), SnapshotCompression.NONE.codec(), null, null, Incarnation.UNKNOWN);
        ByteBuffer header = source.origin()
                .map(origin -> SnapshotHeader.withOrigin(plain, origin))
                .orElse(plain);
        try (SnapshotFileWriter writer =
                new SnapshotFileWriter(draft, source.snapshot().metadata().lastIncluded(), header, completion)) {
            return source.copyTo(writer, written);
        }
    }

    private static boolean hasLinkedFiles(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, READ)) {
            return SnapshotFormat.read(channel, file).linked() != null;
        }
    }

    private static void requireNew(Path file) throws FileAlreadyExistsException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
    }

    private static void copyBytes(Path from, Path to) throws IOException {
        Files.deleteIfExists(to);
        try (FileChannel source = FileChannel.open(from, READ);
                FileChannel target = PrivateFiles.open(to, CREATE_NEW, WRITE)) {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (source.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    target.write(buffer);
                }
            }
            target.force(true);
        }
    }
}
