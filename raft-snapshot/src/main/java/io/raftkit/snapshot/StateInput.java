package io.raftkit.snapshot;

import static io.raftkit.snapshot.SnapshotFormat.CHUNK_BYTES;
import static java.nio.file.StandardOpenOption.READ;

import io.raftkit.libraries.Pieces;
import io.raftkit.spi.FileLinks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a state from the chunks of a snapshot file and its {@link LinkedFiles}. A linked file that is read from its
 * start is verified before its last byte is returned. A read ends where a linked file begins. The stream closes itself
 * after a failure, so that no unverified bytes are read.
 */
final class StateInput extends InputStream implements FileLinks.Input, LinkedFiles.User {
    private final Path file;
    private final @Nullable LinkedFiles linked;
    private final List<LinkedFiles.Part> parts;
    private final ChunkInput chunks;
    private final Listener listener;
    private final CRC32C partCrc = new CRC32C();
    private final byte[] single = new byte[1];
    private final long start;
    private long position;

    /** The index in {@link #parts} of the first linked file that ends after {@link #position}. */
    private int nextPart;

    private volatile @Nullable FileChannel partChannel;
    private boolean isLinking = true;
    private boolean linksUnread;
    private volatile boolean isClosed;

    /** Notified of damage and when the stream is closed. */
    interface Listener {
        void damaged(Path file, DamagedSnapshotException damage);

        void closed(StateInput input);
    }

    StateInput(FileChannel channel, Path file, SnapshotFormat.Contents contents, long offset, Listener listener)
            throws IOException {
        this.file = file;
        this.linked = contents.linked();
        this.parts = linked == null ? List.of() : linked.parts();
        this.listener = listener;
        this.start = offset;
        this.position = offset;
        long inChunks = offset;
        for (LinkedFiles.Part part : parts) {
            inChunks -= Math.max(0, Math.min(offset, part.end()) - part.offset());
            nextPart += part.end() <= offset ? 1 : 0;
        }
        try {
            this.chunks = new ChunkInput(channel, file, contents, inChunks);
        } catch (DamagedSnapshotException e) {
            listener.damaged(file, e);
            throw e;
        }
    }

    Path file() {
        return file;
    }

    boolean hasLinkedFiles() {
        return linked != null;
    }

    /** Lets {@link #link} skip reading the {@link LinkedFiles}, because they were just verified. */
    void linkUnread() {
        linksUnread = true;
    }

    @Override
    public boolean uses(Path directory) {
        return linked != null && linked.directory().equals(directory);
    }

    @Override
    public int read() throws IOException {
        return read(single, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(single[0]);
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        try {
            long beforePart = beforePart();
            int count = beforePart > 0
                    ? chunks.read(target, from, (int) Math.min(length, beforePart))
                    : readPart(target, from, length);
            position += Math.max(0, count);
            return count;
        } catch (IOException e) {
            throw giveUp(e);
        }
    }

    /** The bytes before the next linked file begins; not positive within one, {@code Long.MAX_VALUE} after the last. */
    private long beforePart() {
        return nextPart < parts.size() ? parts.get(nextPart).offset() - position : Long.MAX_VALUE;
    }

    private int readPart(byte[] target, int from, int length) throws IOException {
        LinkedFiles.Part part = parts.get(nextPart);
        int count = (int) Math.min(length, part.end() - position);
        count = Pieces.read(openPart(), ByteBuffer.wrap(target, from, count), position - part.offset());
        if (count <= 0) {
            throw new DamagedSnapshotException(file, partFile() + " ends too early");
        }
        partCrc.update(target, from, count);
        if (position + count == part.end()) {
            if (start <= part.offset()
                    && (int) partCrc.getValue() != part.content().crc32c()) {
                throw new DamagedSnapshotException(file, "wrong checksum of " + partFile());
            }
            endPart();
        }
        return count;
    }

    private Path partFile() {
        return LinkedFiles.file(Objects.requireNonNull(linked).directory(), nextPart);
    }

    private FileChannel openPart() throws IOException {
        FileChannel channel = partChannel;
        if (channel == null) {
            if (isClosed) {
                throw new ClosedChannelException();
            }
            try {
                channel = FileChannel.open(partFile(), READ);
            } catch (NoSuchFileException e) {
                throw new DamagedSnapshotException(file, partFile() + " is missing");
            }
            partChannel = channel;
        }
        return channel;
    }

    private void endPart() throws IOException {
        closePart();
        partCrc.reset();
        nextPart++;
    }

    private void closePart() throws IOException {
        FileChannel channel = partChannel;
        partChannel = null;
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public boolean link(Path target, FileLinks.Content content) throws IOException {
        if (!isLinking || beforePart() != 0 || !parts.get(nextPart).content().equals(content)) {
            return false;
        }
        isLinking = LinkedFiles.tryToLink(target, partFile());
        if (isLinking && linksUnread) {
            position += content.length();
            endPart();
        } else if (isLinking) {
            byte[] buffer = new byte[CHUNK_BYTES];
            for (long left = content.length(); left > 0; ) {
                left -= read(buffer, 0, buffer.length);
            }
        }
        return isLinking;
    }

    @Override
    public int available() {
        return (int) Math.max(0, Math.min(chunks.available(), beforePart()));
    }

    private IOException giveUp(IOException cause) {
        if (cause instanceof DamagedSnapshotException damage) {
            listener.damaged(file, damage);
        }
        try {
            close();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return cause;
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        try (chunks) {
            closePart();
        } finally {
            listener.closed(this);
        }
    }
}
