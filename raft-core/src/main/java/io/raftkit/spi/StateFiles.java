package io.raftkit.spi;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.spi.FileLinks.Content;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A state that consists of files, as part of a snapshot. {@code FileSnapshotStore} keeps the immutable ones as hard
 * links, and {@link #restore} links them again, so a new member gets them with one read and one write.
 *
 * <pre>{@code
 * public Capture capture() {
 *     return target -> new StateFiles().link(table1).link(table2).copy(manifest).writeTo(target);
 * }
 *
 * public void restore(InputStream source) throws IOException {
 *     StateFiles.restore(source, emptyDirectory);
 * }
 * }</pre>
 *
 * <p>Pass the streams that the node provides, without wrapping them. You may write and read other bytes before and
 * after the files. With a wrapped stream, with another snapshot store or across file systems, the files are copied,
 * with the same result.
 *
 * <p>Only the names of the files are kept, without directories. A name has up to 200 ASCII letters, digits, dots,
 * hyphens and underscores, does not end with a dot, and is not that of a Windows device. Not thread-safe.
 *
 * <p>Linked files are neither compressed nor throttled. Linking needs feature level 2 and a single file system, and is
 * not used on Windows. Never write to a linked file.
 */
public final class StateFiles {
    /** "RAFTFIL" in ASCII, then one byte for the format version. */
    private static final long MAGIC = 0x52_41_46_54_46_49_4c_01L;

    private static final Pattern NAME =
            Pattern.compile("(?!(?i:con|prn|aux|nul|com\\d|lpt\\d)(?:\\.|$))[\\w.-]{0,199}[\\w-]");
    private static final int BUFFER_BYTES = 1 << 16;

    /**
     * A restored file is synced after each this many bytes, because one large sync would delay the log on the same
     * disk.
     */
    private static final int SYNC_BYTES = 8 << 20;

    private final SortedMap<String, Source> files = new TreeMap<>();

    private record Source(
            Path path, boolean isImmutable, @Nullable Integer crc32c) {
        Content content() throws IOException {
            long length = Files.size(path);
            if (crc32c != null) {
                return new Content(length, crc32c);
            }
            try (InputStream source = Files.newInputStream(path)) {
                return new Content(length, transfer(source, length, OutputStream.nullOutputStream()));
            }
        }
    }

    /** Creates an empty set of files. */
    public StateFiles() {}

    /**
     * Adds a file that is always copied. It must not change until {@link #writeTo} has returned.
     *
     * @throws IllegalArgumentException if its name is not allowed, or was added before
     */
    public StateFiles copy(Path file) {
        return add(new Source(file, false, null));
    }

    /**
     * Adds a file that is never written to again, not even after {@link #restore}, so that it can be hard-linked.
     * {@link #writeTo} reads the file for its checksum; afterwards the file may be renamed or deleted.
     *
     * @throws IllegalArgumentException if its name is not allowed, or was added before
     */
    public StateFiles link(Path file) {
        return add(new Source(file, true, null));
    }

    /**
     * Like {@link #link(Path)}, for a file whose {@link CRC32C} is known, so that {@link #writeTo} reads the file only
     * if it has to copy it.
     */
    public StateFiles link(Path file, int crc32c) {
        return add(new Source(file, true, crc32c));
    }

    private StateFiles add(Source file) {
        String name = String.valueOf(file.path().getFileName());
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(file.path() + " cannot be part of a snapshot: name it with up to 200"
                    + " letters, digits, '.', '-' and '_', without a dot at the end, and not like a Windows device");
        }
        if (files.putIfAbsent(name, file) != null) {
            throw new IllegalArgumentException(
                    "a snapshot keeps only file names, without directories, but two files have the name " + name);
        }
        return this;
    }

    /**
     * Writes or links the files, and leaves {@code target} open.
     *
     * <pre>
     *   magic  count  for each copied file: name, length, checksum, bytes
     *   for each group of linked files: count, names, length of the padding, padding, index, the bytes of each
     *   0
     * </pre>
     *
     * @throws IOException also if a file that is copied does not match its checksum
     */
    public void writeTo(OutputStream target) throws IOException {
        List<Source> copied = new ArrayList<>();
        List<Source> linked = new ArrayList<>();
        for (Source file : files.values()) {
            boolean isWorthALink = file.isImmutable() && Files.size(file.path()) >= FileLinks.INDEX_BYTES;
            (isWorthALink ? linked : copied).add(file);
        }
        DataOutputStream data = new DataOutputStream(target);
        data.writeLong(MAGIC);
        data.writeInt(copied.size());
        for (Source file : copied) {
            Content content = file.content();
            data.writeUTF(String.valueOf(file.path().getFileName()));
            data.writeLong(content.length());
            data.writeInt(content.crc32c());
            writeBytes(file.path(), content, target);
        }
        for (int from = 0; from < linked.size(); from += FileLinks.FILES_PER_INDEX) {
            writeGroup(linked.subList(from, Math.min(linked.size(), from + FileLinks.FILES_PER_INDEX)), target);
        }
        data.writeInt(0);
    }

    private static void writeGroup(List<Source> group, OutputStream target) throws IOException {
        DataOutputStream data = new DataOutputStream(target);
        data.writeInt(group.size());
        List<Content> contents = new ArrayList<>();
        for (Source file : group) {
            data.writeUTF(String.valueOf(file.path().getFileName()));
            contents.add(file.content());
        }
        int padding = target instanceof FileLinks.Output links
                ? Math.floorMod(-(links.position() + Character.BYTES), FileLinks.INDEX_BYTES)
                : 0;
        data.writeShort(padding);
        target.write(new byte[padding]);
        target.write(FileLinks.index(contents));
        for (int i = 0; i < group.size(); i++) {
            Path file = group.get(i).path();
            if (!(target instanceof FileLinks.Output links && links.link(file, contents.get(i)))) {
                writeBytes(file, contents.get(i), target);
            }
        }
    }

    private static void writeBytes(Path file, Content content, OutputStream target) throws IOException {
        try (InputStream source = Files.newInputStream(file)) {
            if (transfer(source, content.length(), target) != content.crc32c()) {
                throw new IOException(file + " does not match its checksum: it is damaged, or was changed");
            }
        }
    }

    /**
     * Creates the files that {@link #writeTo} wrote, verified and durable. Reads nothing after them, and leaves
     * {@code source} open. After a failure or a crash, the directory has some of the files: delete it.
     *
     * @param directory is created if it is missing; must not contain any of the files
     * @throws IOException also if the stream is corrupt, or names a file outside the directory
     */
    public static void restore(InputStream source, Path directory) throws IOException {
        DataInputStream data = new DataInputStream(source);
        require(data.readLong() == MAGIC, "they were written by another state machine, or by a newer version");
        DurableFiles.createDirectories(directory);
        int copied = data.readInt();
        require(copied >= 0, "their number is negative");
        for (int i = 0; i < copied; i++) {
            create(readName(data, directory), new Content(data.readLong(), data.readInt()), source);
        }
        for (int count = data.readInt(); count != 0; count = data.readInt()) {
            require(count > 0 && count <= FileLinks.FILES_PER_INDEX, "a group has " + count + " files");
            restoreGroup(source, count, directory);
        }
        DurableFiles.syncDirectory(directory);
    }

    private static void restoreGroup(InputStream source, int count, Path directory) throws IOException {
        DataInputStream data = new DataInputStream(source);
        List<Path> targets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            targets.add(readName(data, directory));
        }
        data.readFully(new byte[data.readUnsignedShort()]);
        List<Content> contents = FileLinks.listedIn(ByteBuffer.wrap(source.readNBytes(FileLinks.INDEX_BYTES)));
        require(contents.size() == count, "their index is damaged");
        for (int i = 0; i < count; i++) {
            if (!(source instanceof FileLinks.Input links && links.link(targets.get(i), contents.get(i)))) {
                create(targets.get(i), contents.get(i), source);
            }
        }
    }

    private static Path readName(DataInputStream data, Path directory) throws IOException {
        String name = data.readUTF();
        if (!NAME.matcher(name).matches()) {
            String shown = name.substring(0, Math.min(name.length(), 80)).replaceAll("\\P{Print}", "?");
            throw unreadable("the name \"" + shown + "\" is not allowed");
        }
        return directory.resolve(name);
    }

    private static void create(Path file, Content content, InputStream source) throws IOException {
        require(content.length() >= 0, file.getFileName() + " has a negative length");
        CRC32C crc = new CRC32C();
        try (FileChannel channel = PrivateFiles.open(file, CREATE_NEW, WRITE)) {
            long left = content.length();
            do {
                long step = Math.min(left, SYNC_BYTES);
                transfer(source, step, Channels.newOutputStream(channel), crc);
                channel.force(true);
                left -= step;
            } while (left > 0);
        }
        require((int) crc.getValue() == content.crc32c(), file.getFileName() + " does not match its checksum");
    }

    /** Copies exactly {@code length} bytes, and returns their checksum. */
    private static int transfer(InputStream source, long length, OutputStream target) throws IOException {
        CRC32C crc = new CRC32C();
        transfer(source, length, target, crc);
        return (int) crc.getValue();
    }

    private static void transfer(InputStream source, long length, OutputStream target, CRC32C crc) throws IOException {
        byte[] buffer = new byte[(int) Math.min(length, BUFFER_BYTES)];
        for (long left = length; left > 0; ) {
            int count = source.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (count < 0) {
                throw new EOFException("a file of the state ends " + left + " bytes too early");
            }
            crc.update(buffer, 0, count);
            target.write(buffer, 0, count);
            left -= count;
        }
    }

    private static void require(boolean holds, String otherwise) throws IOException {
        if (!holds) {
            throw unreadable(otherwise);
        }
    }

    private static IOException unreadable(String reason) {
        return new IOException("the files in the snapshot cannot be restored: " + reason);
    }
}
