package io.raftkit.snapshot;

import static io.raftkit.snapshot.SnapshotFormat.check;

import io.raftkit.phrases.Log;
import io.raftkit.spi.FileLinks.Content;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a state that are separate files, in a directory beside the snapshot's file. The chunks hold the rest.
 *
 * <pre>
 *   state    aaaa 000000000 1111111 bb
 *   chunks   aaaabb
 *   files    0: 000000000   1: 1111111
 * </pre>
 *
 * @param directory holds the files, each named by its index in {@code parts}
 * @param parts in the order of their offsets
 * @param stateCrc the checksum of the whole state
 */
record LinkedFiles(Path directory, List<Part> parts, int stateCrc) {
    private static final Log LOG = Log.of(LinkedFiles.class);
    private static final int FIXED_BYTES = 16;
    private static final int PART_BYTES = 20;
    private static final int MAX_BYTES = 64 << 20;

    /** A file, and the offset of its first byte in the state. */
    record Part(long offset, Content content) {
        long end() {
            return offset + content.length();
        }
    }

    /** An open snapshot writer or stream. A directory of linked files that it uses must not be deleted. */
    interface User {
        boolean uses(Path directory);
    }

    static Path file(Path directory, int number) {
        return directory.resolve(Integer.toString(number));
    }

    /** The total length of all linked files, in bytes. */
    long bytes() {
        return parts.stream().mapToLong(part -> part.content().length()).sum();
    }

    /** Encodes the table that lists the files; {@code id} is the number in the name of the directory. */
    ByteBuffer table(long id) {
        ByteBuffer table = ByteBuffer.allocate(FIXED_BYTES + parts.size() * PART_BYTES)
                .putLong(id)
                .putInt(stateCrc);
        for (Part part : parts) {
            table.putLong(part.offset()).putLong(part.content().length());
            table.putInt(part.content().crc32c());
        }
        return table.putInt(SnapshotFormat.crcUpTo(table, table.position())).flip();
    }

    /**
     * Reads the table between the last chunk and the trailer, and checks that its files exist and have their lengths.
     *
     * @param length of the table; negative if the file is too short
     */
    static LinkedFiles read(FileChannel channel, Path file, SnapshotFormat.Contents chunked, long length)
            throws IOException {
        String mismatch = "its length does not match its trailer";
        check(length > FIXED_BYTES && length <= MAX_BYTES && (length - FIXED_BYTES) % PART_BYTES == 0, file, mismatch);
        ByteBuffer table = ByteBuffer.allocate((int) length);
        SnapshotFormat.readFully(channel, table, chunked.chunks().end(), file);
        int crcAt = table.limit() - Integer.BYTES;
        check(SnapshotFormat.crcUpTo(table, crcAt) == table.getInt(crcAt), file, "its table of files is damaged");
        Path directory = SnapshotFiles.linked(file, chunked.header().metadata().lastIncluded(), table.getLong());
        int stateCrc = table.getInt();
        List<Part> parts = new ArrayList<>();
        long end = 0;
        long linked = 0;
        while (table.position() < crcAt) {
            Part part = new Part(table.getLong(), new Content(table.getLong(), table.getInt()));
            boolean fits = part.offset() >= end
                    && part.end() > part.offset()
                    && part.offset() - linked <= chunked.inChunks().sizeBytes();
            check(fits, file, "its table of files is inconsistent");
            Path own = file(directory, parts.size());
            check(lengthOf(own) == part.content().length(), file, own + " is missing, or has another length");
            parts.add(part);
            end = part.end();
            linked += part.content().length();
        }
        return new LinkedFiles(directory, parts, stateCrc);
    }

    /** The length of a file; -1 if it does not exist. */
    static long lengthOf(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return -1;
        }
    }

    /**
     * Creates a hard link; returns false if that is not possible. Never on Windows, where a file that is open under one
     * name may not be deleted under the other.
     */
    static boolean tryToLink(Path link, Path existing) throws IOException {
        if (!link.getFileSystem().equals(existing.getFileSystem())
                || link.getFileSystem().getSeparator().equals("\\")) {
            return false;
        }
        try {
            Files.createLink(link, existing);
            return true;
        } catch (FileSystemException | UnsupportedOperationException e) {
            LOG.info("The files of the state are copied, because they cannot be linked: {}", e.toString());
            return false;
        }
    }
}
