package io.raftkit.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine.Capture;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Writes a state as a file of {@link BackupPiece}s, which {@code raftkit restore} reads like any other backup. */
public final class BackupFile {
    private static final int PIECE_BYTES = 1 << 16;

    /** Called before each piece of the state is written. It may pause the writing, or end it by an exception. */
    @FunctionalInterface
    public interface Pace {
        void beforeWriting(int bytes) throws IOException;
    }

    private BackupFile() {}

    /** Creates or replaces the file, atomically and durably. Does not close {@code state}. */
    public static void write(
            Path file, SnapshotStream.Origin origin, SnapshotMetadata metadata, Capture state, Pace pace)
            throws IOException {
        Path draft = draftOf(file);
        try {
            try (FileChannel channel = PrivateFiles.open(draft, CREATE, TRUNCATE_EXISTING, WRITE)) {
                writePiece(channel, BackupPiece.WAITING, origin.encode());
                long description = channel.position();
                writePiece(channel, BackupPiece.DESCRIPTION, new Snapshot(metadata, 0, 0).encode());
                StatePieces pieces = new StatePieces(channel, pace);
                try (OutputStream buffered = new BufferedOutputStream(pieces, PIECE_BYTES)) {
                    state.writeTo(buffered);
                }
                // The length of a description does not depend on the size and checksum in it.
                Snapshot written = new Snapshot(metadata, pieces.sizeBytes, (int) pieces.crc.getValue());
                writePiece(channel.position(description), BackupPiece.DESCRIPTION, written.encode());
                channel.force(true);
            }
            DurableFiles.rename(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** The unfinished file that a crash during {@link #write} leaves behind. */
    public static Path draftOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static void writePiece(FileChannel channel, byte type, Bytes content) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(Integer.BYTES + 1 + content.length());
        piece.putInt(1 + content.length()).put(type).put(content.asByteBuffer()).flip();
        while (piece.hasRemaining()) {
            channel.write(piece);
        }
    }

    private static final class StatePieces extends OutputStream {
        private final FileChannel channel;
        private final Pace pace;
        private final CRC32C crc = new CRC32C();
        private long sizeBytes;

        StatePieces(FileChannel channel, Pace pace) {
            this.channel = channel;
            this.pace = pace;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int from, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(PIECE_BYTES, length - done);
                pace.beforeWriting(count);
                writePiece(channel, BackupPiece.STATE, Bytes.wrap(source).slice(from + done, count));
                done += count;
            }
            crc.update(source, from, length);
            sizeBytes += length;
        }
    }
}
