package io.raftkit.storage.mapdb.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a log directory, as in the text file {@code identity}: one {@code key=value} on each line; the last line
 * is the checksum of the others.
 *
 * @param incarnation identifies this log among all that the node has had
 * @param former incarnation of the damaged log that was quarantined and replaced by this log; null if there was none
 * @param format at least the highest format of the segments. A release that does not know the format refuses the log
 *     when it reads this file, instead of reporting the segments as corrupt
 * @param isShared whether this is the log of a host: {@code group} is then its deployment, and the format is 2
 */
public record Identity(
        GroupId group,
        NodeId node,
        Incarnation incarnation,
        @Nullable Incarnation former,
        int format,
        boolean isShared) {
    /** The format of new segments. */
    static final int NEWEST_FORMAT = 2;

    private static final String SHARED = "shared";
    private static final List<String> FORMATS = List.of("1", "2", SHARED);
    private static final String CHECKSUM = "crc32c=";

    /** The same owner, with the format of new segments. */
    Identity withNewestFormat() {
        return new Identity(group, node, incarnation, former, NEWEST_FORMAT, isShared);
    }

    /** Writes the file and syncs it, but not the directory. */
    public void write(Path file) throws IOException {
        String lines = "format=" + (isShared ? SHARED : format) + "\ngroup=" + group + "\nnode=" + node
                + "\nincarnation=" + incarnation + "\n" + (former == null ? "" : "former=" + former + "\n");
        ByteBuffer content = UTF_8.encode(lines + CHECKSUM + checksum(lines) + "\n");
        try (FileChannel channel = PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        }
    }

    /**
     * Reads the file.
     *
     * @throws StorageException if it is damaged or of an unknown format
     */
    public static Identity read(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), UTF_8);
        int end = text.lastIndexOf(CHECKSUM);
        if (end < 0 || !text.substring(end).equals(CHECKSUM + checksum(text.substring(0, end)) + "\n")) {
            throw damaged(file, "its checksum does not match");
        }
        Map<String, String> values = new HashMap<>();
        text.substring(0, end).lines().forEach(line -> {
            int equals = Math.max(line.indexOf('='), 0);
            values.put(line.substring(0, equals), line.substring(Math.min(equals + 1, line.length())));
        });
        String format = values.getOrDefault("format", "");
        if (!FORMATS.contains(format)) {
            throw new StorageException(file + " has format '" + format + "' and this version of RaftKit reads 1 and 2"
                    + ": use the version that wrote it");
        }
        try {
            return new Identity(
                    GroupId.of(values.getOrDefault("group", "")),
                    NodeId.of(values.getOrDefault("node", "")),
                    Incarnation.parse(values.getOrDefault("incarnation", "")),
                    former(values),
                    format.equals(SHARED) ? 2 : Integer.parseInt(format),
                    format.equals(SHARED));
        } catch (IllegalArgumentException e) {
            throw damaged(file, String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable Incarnation former(Map<String, String> values) {
        String former = values.get("former");
        return former == null ? null : Incarnation.parse(former);
    }

    private static StorageException damaged(Path file, String how) {
        return new StorageException(file + " is damaged (" + how
                + "): restore this file from a backup, or give the node an empty directory and re-add it as a learner");
    }

    private static String checksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
